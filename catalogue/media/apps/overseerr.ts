import type { MediaAppDefinition } from "../definition";

export const overseerr = {
  name: "overseerr",
  title: "Overseerr",
  component: "request-manager",
  description: "Takes requests for films and series and hands them to Radarr and Sonarr",
  website: "https://overseerr.dev",
  image: {
    // Archived upstream, so there will be no new releases. `seerr` is its successor.
    // renovate: datasource=docker depName=lscr.io/linuxserver/overseerr
    repository: "lscr.io/linuxserver/overseerr",
    tag: "v1.35.0-ls159",
  },
  wave: 3,
  ports: [{ name: "http", number: 5055 }],
  access: { authentication: "own" },
  // `/api/v1/status` asks GitHub for updates, and hangs without the Internet.
  health: { path: "/api/v1/settings/public" },
  firstVisitor: { port: 5056, key: "overseerr-api-key" },
  configPath: "/config",
  media: "none",
  user: "rootFirst",
  // Overseerr only reads its API key from settings.json. Seerr reads the variable.
  secrets: [
    {
      key: "overseerr-api-key",
      configKey: "overseerrApiKey",
      generated: "apiKey",
      variable: "API_KEY",
      appliedBy: "file",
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

/**
 * Overseerr's successor. It is deployed under the name `overseerr`, so that its address, API key
 * and all links remain valid. It migrates Overseerr's configuration automatically.
 *
 * @see https://docs.seerr.dev/migration-guide
 */
export const seerr = {
  ...overseerr,
  website: "https://seerr.dev",
  image: {
    // renovate: datasource=docker depName=ghcr.io/seerr-team/seerr
    repository: "ghcr.io/seerr-team/seerr",
    tag: "v3.5.2",
  },
  configPath: "/app/config",
  user: "unprivileged",
  secrets: [{ ...overseerr.secrets[0], appliedBy: "environment" }],
} as const satisfies MediaAppDefinition;
