import { exportarr, type MediaAppDefinition } from "./definition";

type Own<Name> = Pick<MediaAppDefinition<Name>, "name" | "title" | "description" | "image"> & {
  readonly port: number;
  readonly exporterPort: number;
};

type Role = Pick<MediaAppDefinition, "component" | "wave" | "media" | "limits" | "links">;

/**
 * An app of the Servarr code base. It reads its API key from `<NAME>__AUTH__APIKEY`, which
 * overrides the key in its config.xml.
 *
 * @see https://wiki.servarr.com/radarr/environment-variables
 */
export function servarr<Name extends string>({
  port,
  exporterPort,
  ...fields
}: Own<Name> & Role): MediaAppDefinition<Name, `${Name}ApiKey`> {
  const { name } = fields;
  return {
    ...fields,
    servarr: true,
    website: `https://wiki.servarr.com/${name}`,
    ports: [{ name: "http", number: port }],
    // Without a configured login, it is open to everyone. These paths always require the API key.
    access: {
      authentication: "gate",
      keyedPaths: [
        { path: "/api/", type: "Prefix" },
        { path: "/feed/", type: "Prefix" },
      ],
    },
    health: { path: "/ping" },
    configPath: "/config",
    user: "either",
    secrets: [
      {
        key: `${name}-api-key`,
        configKey: `${name}ApiKey`,
        generated: "apiKey",
        variable: `${name.toUpperCase()}__AUTH__APIKEY`,
        appliedBy: "environment",
        stored: { files: ["/config/config.xml"], pattern: /<ApiKey>\s*([^<\s]+)\s*<\/ApiKey>/ },
      },
    ],
    requests: { cpu: "50m", memory: "256Mi" },
    notBackedUp: ["logs", "MediaCover", "Sentry", "Backups/scheduled", "*.pid"],
    exporter: exportarr(name, exporterPort),
  };
}

/** A Servarr app that requests downloads and files them in a library. */
export function libraryManager<Name extends string>(
  own: Own<Name> & Required<Pick<MediaAppDefinition, "library" | "missing">>,
) {
  return servarr({
    ...own,
    component: "library-manager",
    wave: 2,
    media: "write",
    limits: { cpu: "2", memory: "1Gi" },
    links: [
      { to: "download-client", as: "downloadClient", category: own.library.category },
      { to: "media-server", as: "notification" },
    ],
  });
}
