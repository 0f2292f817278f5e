/** The check that rejects a text with a secret: config validation or the policy pack. */
type SecretFormReader = "configuration" | "policy";

/** A pattern that identifies a secret by its format, regardless of the name of the setting. */
interface SecretForm {
  /** Description with an article; completes the sentence "it holds …". */
  readonly what: string;
  readonly form: RegExp;
  /**
   * Config validation only rejects unambiguous secrets, because it has no exemptions. Patterns that
   * may match harmless text, or that depend on the context, are only checked by the policy pack,
   * whose rules have enforcement levels and exemptions.
   */
  readonly refusedIn: readonly SecretFormReader[];
}

const everywhere: readonly SecretFormReader[] = ["configuration", "policy"];

const rows = {
  "private-key": {
    what: "a private key",
    form: /-----BEGIN [A-Z0-9 ]*PRIVATE KEY(?: BLOCK)?-----/,
    refusedIn: everywhere,
  },
  "encoded-private-key": {
    what: "a private key in base64",
    form: /LS0tLS1CRUdJTi(?:BQUklWQVRF|BFQyBQUklWQVRF|BSU0EgUFJJVkFURS|BPUEVOU1NIIFBSSVZBVE)/,
    refusedIn: everywhere,
  },
  "age-key": {
    what: "a private key of age",
    form: /AGE-SECRET-KEY-(?:PQ-)?1/,
    refusedIn: everywhere,
  },
  "k3s-token": {
    what: "a token of k3s",
    form: /\bK10[0-9a-f]{64}::/,
    refusedIn: everywhere,
  },
  "url-password": {
    what: "a password in a URL",
    // Settings are not read by a shell, so `$` and `{` are part of the password here. Only
    // `$(NAME)` is exempt, because Kubernetes replaces it with a variable.
    form: /\b[a-z][a-z0-9+.-]{0,30}:\/\/[^\s/@:]*:(?!\$\(\w+\)@)[^\s/@]+@/i,
    refusedIn: ["configuration"],
  },
  "url-password-in-a-script": {
    what: "a password in a URL",
    // A script may contain a variable instead of the password.
    form: /\b[a-z][a-z0-9+.-]{0,30}:\/\/[^\s/:@"'<>$]*:[^\s/@"'<>${}]+@/i,
    refusedIn: ["policy"],
  },
  "github-token": {
    what: "a token of GitHub",
    form: /\bgh[pousr]_[A-Za-z0-9]{36}|\bgithub_pat_\w{22,}/,
    refusedIn: everywhere,
  },
  "gitlab-token": {
    what: "a token of GitLab",
    form: /\bglpat-[\w-]{20}/,
    refusedIn: everywhere,
  },
  "grafana-token": {
    what: "a token of Grafana",
    form: /\bgl(?:sa_[A-Za-z0-9]{32}_[0-9a-f]{8}|c_[A-Za-z0-9+/]{32,}={0,2})/,
    refusedIn: everywhere,
  },
  "pulumi-token": {
    what: "an access token of Pulumi Cloud",
    form: /\bpul-[0-9a-f]{40}\b/,
    refusedIn: everywhere,
  },
  "telegram-token": {
    what: "the token of a Telegram bot",
    // No word boundary at the start: in URLs, `bot` directly precedes the token.
    form: /(?<!\d)\d{8,10}:AA[\w-]{33}(?!\w)/,
    refusedIn: everywhere,
  },
  "chat-hook": {
    what: "a hook of Slack or Discord",
    form: /hooks\.slack\.com\/services\/\w|discord(?:app)?\.com\/api\/webhooks\/\d/,
    refusedIn: everywhere,
  },
  "heartbeat-url": {
    what: "the URL of a heartbeat",
    form: /hc-ping\.com\/[0-9a-f]{8}-[0-9a-f-]{27}/,
    refusedIn: everywhere,
  },
  // Some are public by design, such as licenses and read-only tokens.
  "web-token": {
    what: "a JSON web token",
    form: /\beyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]{10,}/,
    refusedIn: ["policy"],
  },
  // The key ID alone grants no access.
  "aws-key": {
    what: "a key of AWS",
    form: /\b(?:AKIA|ASIA)[A-Z0-9]{16}\b/,
    refusedIn: ["policy"],
  },
  // A hash alone grants no access, and charts contain examples.
  "bcrypt-hash": {
    what: "a bcrypt hash",
    form: /\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}/,
    refusedIn: ["policy"],
  },
} as const satisfies Readonly<Record<string, SecretForm>>;

export type SecretFormId = keyof typeof rows;

/** All patterns, in the order in which they are checked. */
export const secretForms: Readonly<Record<SecretFormId, SecretForm>> = rows;

/**
 * Describes the secret that a text contains; undefined if there is none. The text itself is not
 * repeated.
 *
 * @param reader the check that rejects the text.
 */
export function secretForm(text: string, reader: SecretFormReader): string | undefined {
  return Object.values(secretForms).find(
    ({ form, refusedIn }) => refusedIn.includes(reader) && form.test(text),
  )?.what;
}
