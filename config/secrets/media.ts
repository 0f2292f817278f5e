import { titlesOf } from "../../catalogue/media/definition";
import {
  type MediaAppName,
  mediaApps,
  mediaLinks,
  type MediaSecretConfigKey,
  mediaSecrets,
} from "../../catalogue/media/mediaApps";
import type { SecretRow } from "./row";

/**
 * Defaults for secrets of the media stack, which are generated unless the stack's config sets them.
 */
const generatedDefaults = {
  kind: "generated",
  required: () => false,
  rotation: { by: "date" },
  rotationDays: 365,
  namespace: ({ media }) => media.namespace,
} as const satisfies Partial<SecretRow>;

/**
 * The inventory entry of an app's API key or password. It is used by the app itself and by all apps
 * that connect to it.
 */
function keyOf(app: MediaAppName, what: "API key" | "password"): SecretRow {
  const { title } = mediaApps[app];
  const callers = mediaLinks
    .filter(({ to }) => to === app)
    .map(({ from }) => mediaApps[from].title);
  return {
    ...generatedDefaults,
    description: `The ${what} of ${title}. Generated unless set.`,
    source: `the ${what} of the running ${title}, to keep it`,
    consumers: [...new Set([title, ...callers, "media wiring", "media exporters"])],
    used: ({ media }) => media.enabled && media.apps[app].enabled,
  };
}

/** Plex's claim token is never generated, and has an entry of its own. */
const generated = Object.fromEntries(
  mediaSecrets
    .filter((secret) => secret.generated !== "never")
    .map(({ app, configKey, generated: form }) => [
      configKey,
      keyOf(app, form === "apiKey" ? "API key" : "password"),
    ]),
) as Record<Exclude<MediaSecretConfigKey, "plexClaimToken">, SecretRow>;

/** The apps that have no login until the wiring sets one. */
const withLogin = [...new Set(mediaSecrets.map(({ app }) => mediaApps[app]))].filter(
  ({ access }) => access.authentication === "gate",
);

/** API keys and passwords of the media stack that can be set instead of generated. */
export const mediaSecretRows = {
  ...generated,
  mediaLoginPassword: {
    ...generatedDefaults,
    description: `The password of \`media.login.user\` in ${titlesOf(withLogin)}. Generated unless set.`,
    source: "a password of your own",
    consumers: ["media wiring", "people"],
    used: ({ media }) => media.enabled && media.wiring.enabled && media.login.method === "forms",
  },
} as const satisfies Record<string, SecretRow>;
