import type { MediaAppDefinition } from "../definition";

/**
 * Overseerr's successor. It has the name `overseerr`, so that a stack which changes from one to the
 * other keeps its address, its API key and all links.
 *
 * @see https://docs.seerr.dev/migration-guide
 */
export const seerr = {
  name: "overseerr",
  title: "Seerr",
  component: "request-manager",
  description: "Takes requests for films and series and hands them to Radarr and Sonarr",
  website: "https://seerr.dev",
  image: {
    // renovate: datasource=docker depName=ghcr.io/seerr-team/seerr
    repository: "ghcr.io/seerr-team/seerr",
    tag: "v3.5.2",
  },
  wave: 3,
  ports: [{ name: "http", number: 5055 }],
  access: { authentication: "own" },
  // `/api/v1/status` asks GitHub for updates, and hangs without the Internet.
  health: { path: "/api/v1/settings/public" },
  firstVisitor: { port: 5056, key: "overseerr-api-key" },
  beforeStart: "keepOverseerr.ts",
  configPath: "/app/config",
  media: "none",
  // Overseerr's image has given all its files to `media.puid`, which is this user too.
  user: "unprivileged",
  secrets: [
    {
      key: "overseerr-api-key",
      configKey: "overseerrApiKey",
      generated: "apiKey",
      variable: "API_KEY",
      appliedBy: "environment",
      stored: {
        files: ["/app/config/settings.json", "/config/settings.json"],
        pattern: /"main":\s*\{[^{}]*?"apiKey":\s*"([^"]+)"/,
      },
    },
  ],
  requests: { cpu: "50m", memory: "256Mi" },
  limits: { cpu: "1", memory: "1Gi" },
  notBackedUp: ["logs", "cache"],
  links: [
    { to: "plex", as: "mediaServer" },
    { to: "radarr", as: "server", profile: "HD-1080p" },
    { to: "sonarr", as: "server", profile: "HD-1080p" },
  ],
} as const satisfies MediaAppDefinition;

/** For a stack that asks for Overseerr, or has adopted one. */
export const overseerr = {
  ...seerr,
  title: "Overseerr",
  website: "https://overseerr.dev",
  image: {
    // Its last release: the project is archived.
    // renovate: datasource=docker depName=lscr.io/linuxserver/overseerr
    repository: "lscr.io/linuxserver/overseerr",
    tag: "v1.35.0-ls159",
  },
  beforeStart: undefined,
  configPath: "/config",
  user: "rootFirst",
  // Overseerr only reads its API key from settings.json.
  secrets: [{ ...seerr.secrets[0], appliedBy: "file" }],
} as const satisfies MediaAppDefinition;

/** Whether an image is Seerr's. Other forks of Overseerr have other names, and its folders. */
export const isSeerr = (image: string): boolean => /(^|\/)seerr([:@][^/]*)?$/.test(image);

/** Whether an image is Overseerr's, by the last part of its name. */
export const isOverseerr = (image: string): boolean => /overseerr[^/]*$/.test(image);
