import { wiringSpec } from "../../../components/media/renderWiring";
import { type AppResult, wire } from "../../../components/media/wiring/wire.ts";
import type { WiringSpec } from "../../../components/media/wiring/spec.ts";
import { mediaConfig } from "../media";
import { startOverseerr, startPlex } from "../../../lab/images/apps/others.ts";
import type { World } from "../../../lab/images/apps/server.ts";
import { type ServarrName, startServarr } from "../../../lab/images/apps/servarr.ts";

const folders = ["movies", "tv", "music"].map((name) => `/data/media/${name}`);

/** Small servers for the apps but the download clients, which run in the tier `media`. */
export async function startStack(
  options: { claimed?: boolean; radarrUser?: string; seerr?: boolean } = {},
) {
  const secrets: Record<string, string> = Object.fromEntries(
    ["prowlarr", "radarr", "sonarr", "lidarr", "sabnzbd", "overseerr", "qbittorrent"]
      .map((name): [string, string] => [name, `secret-of-${name}`])
      .concat([
        ["web", "secret-of-web-pages"],
        ["plex", "secret-token-of-plex"],
      ]),
  );
  const world: World = {
    accepts: (app, secret) => secret === secrets[app],
    hasFolder: (path) => folders.includes(path),
  };
  const servarr = (name: ServarrName) => {
    const user = name === "radarr" ? (options.radarrUser ?? "") : "";
    return startServarr({ name, world, user });
  };
  const apps = {
    prowlarr: await servarr("prowlarr"),
    radarr: await servarr("radarr"),
    sonarr: await servarr("sonarr"),
    lidarr: await servarr("lidarr"),
    plex: await startPlex(world, options.claimed ?? true),
    overseerr: await startOverseerr(world, options.seerr ?? false),
  };
  const declared = wiringSpec(mediaConfig());
  const spec: WiringSpec = {
    ...declared,
    apps: {
      ...declared.apps,
      ...Object.fromEntries(
        Object.entries(apps).map(([name, { url }]) => {
          const aliases = declared.apps[name]?.aliases ?? [];
          return [name, { url, aliases }] as const;
        }),
      ),
    },
  };
  const lines: string[] = [];
  return {
    apps,
    world,
    /** Secrets by app: a connection works when it has the one of its target. */
    secrets,
    spec,
    lines,
    /** Wires the apps with what their Secret holds. */
    run: (changes: Partial<Parameters<typeof wire>[0]> = {}): Promise<AppResult[]> =>
      wire({
        spec,
        apps: Object.keys(apps),
        keys: { ...secrets, plex: undefined },
        plexToken: () => Promise.resolve(apps.plex.state.claimed ? secrets["plex"] : undefined),
        print: (line) => lines.push(line),
        patienceSeconds: 0,
        pauseSeconds: 0.05,
        ...changes,
      }),
    /** Requests that changed something, in all apps. */
    writes: () =>
      Object.entries(apps).flatMap(([name, { writes }]) => writes.map((one) => `${name} ${one}`)),
    forget: () => {
      for (const { writes } of Object.values(apps)) writes.length = 0;
      lines.length = 0;
    },
    stop: () => Promise.all(Object.values(apps).map(({ close }) => close())),
  };
}
