import { secretForms } from "../../../catalogue/secretForms";
import { isInventoryName } from "../../../config/secrets/inventory";
import { configKeys } from "../../../config/read/parse";
import type { Fields } from "../model";
import { textOf } from "../mounts/source";

/** The words of a name: `DB_PASS`, `db.pass` and `dbPass` have the same. */
const wordsIn = (name: string): string[] =>
  name
    .replaceAll(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .match(/[a-z]+/g) ?? [];

/** If a name ends in one of these, its value is a secret, even if it is a number. */
const sureWord =
  /((?<!by|com)pass|passw(or)?d|pass(phrase|code)|pwd|pw|secret|token|credential|(?<!mon|hot|val|tur)key|psk|^pin)s?$/;

const likelyWord =
  /(auth|authorization|salt|pepper|dsn|hash|cookie|licen[cs]e|seed|jwt|otp|signature|^(pat|sig|sk|creds?|code|claim|private|community))s?$|password|secret/;

/** If a name ends in one of these, it is a setting about a secret, as `TOKEN_LIFETIME` is. */
const settingWord =
  /^(file(name)?|path|dir(ectory)?|folder|(en|dis)abled?|required|length|size|ttl|age|expir\w+|timeout|lifetime|interval|type|method|mode|provider|backend|header|name|algorithm|ur[il]|endpoint|host|domain|port|user(name)?|scopes?|policy)$/;

/** Names of URLs that are secrets themselves, such as webhooks. */
const hookName = /hook|notif|apprise|shoutrrr|heartbeat|healthchecks|secret|(\b|_)(ping|push)/i;

const isSwitch = (value: string): boolean =>
  /^(true|false|yes|no|on|off|none|null|(en|dis)abled|[01])$/i.test(value);

/** Random text in base64 may begin with a slash too. */
const isPath = (value: string): boolean =>
  /^(\/(run|etc|var|config|data|certs?|ssl|app|opt|srv|home|usr)\/[\w./-]+|\.{0,2}\/[\w./-]+\.[a-z]{2,5})$/.test(
    value,
  );

function isSecretByName(name: string, value: string): boolean {
  const words = wordsIn(name);
  const last = words.at(-1) ?? "";
  if (/^(true|false|)$/i.test(value) || isPath(value)) return false;
  // The policy pack takes `USE_TOKEN=yes` for a secret as well.
  if (sureWord.test(last)) return !/^[01]$/.test(value) || last.includes("pass");
  if (isSwitch(value)) return false;
  if (words.slice(-2).join() === "header,value") return true;
  if (hookName.test(name) && /(?<!https?):\/\/|:\/\/[^/?]*(\?|\/.)/.test(value)) return true;
  if (settingWord.test(last)) return false;
  if (/^[\d.]+[a-z]?$/.test(value)) return likelyWord.test(last);
  return words.some((word) => sureWord.test(word) || likelyWord.test(word));
}

const secretTexts = [
  ...Object.values(secretForms).flatMap(({ form, what }) => (what.includes("URL") ? [] : form)),
  /[?&]u=[^&\s]+&p=[^&$\s]/,
  // A login in a URL, unless the password is a variable.
  /:\/\/(?![^\s/@]{0,200}(?:\$\(\w+\)|\$\{\w+\})@)[^\s/@]{1,2000}@/,
  // The stack file's own check accepts only `$(NAME)` as a variable, so hide whatever it would
  // refuse.
  secretForms["url-password"].form,
  secretForms["heartbeat-url"].form,
  /:\/\/[^\s/:@]{0,200}:(?!\d+\/|\$\(\w+\)@)[^\s@]{1,200}@/,
  /:(?!\$\(\w+\)@)[^\s:@]{1,200}@(tcp|unix)\(/,
  /:\/\/\S{1,200}\/(web)?hooks?\/\w/i,
  /\$(apr1|[1567y]|2[abxy]?|argon2\w*|pbkdf2[\w-]*|scrypt)\$[\w./=]|\{S?SHA\d*\}/,
  /\b(bearer|identified by) +[^\s$]/i,
  /\b(mysql\w*|mariadb[\w-]*) .{0,200}(?<= )-p[^\s$]|-cli .{0,200}(?<= )-a +[^\s$]/,
  /\bcurl .{0,200}(?<= )(-u|--user) *[^\s:]{1,200}:[^\s$]/,
  /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b|(?<!sha256:)\b[\da-f]{24,}\b/i,
];

/** Words and names seldom change between digits, small letters and capitals. */
function looksRandom(word: string): boolean {
  const changes = word.match(/[a-z](?=[A-Z])|[A-Za-z](?=\d)|\d(?=[A-Za-z])/g) ?? [];
  return changes.length >= word.length / 4;
}

/** `name=value`, `"name": "value"`, `'name' => 'value'`, `<name>value`, `('name', 'value')`, `name value`. */
const assignment =
  /(?<![\w.-])([\w.-]+)["'\]]{0,2}(?=([ \t]{0,80}(?:=>?[ \t]*|:(?!\/\/)\s*)|>|(?<=["']), *|[ \t]+)["']?([^\s"']{1,200}))/g;

/** A reference to a value, as a shell, Kubernetes or Frigate writes it. */
const reference = /^(\$\{\w+\}|\$\(\w+\)|\$[A-Z_]+\b|\{[A-Z_]+\})/;

/**
 * Texts that only look like secrets: a digest, a variable without a default, Home Assistant's
 * `!secret`, and nginx's `proxy_pass`.
 */
const lookAlikes =
  /sha256:[\da-f]{64}|\$\{\w+:?[-?+]\}|!secret \w+|\b(proxy|fastcgi|uwsgi|grpc)_pass (?=[\w$])/g;

/**
 * Whether a file, a value or a command line may have a secret in it.
 *
 * @param hidden see {@link hiddenValues}.
 */
export function holdsSecret(text: string, hidden: readonly string[] = []): boolean {
  const rest = text.replaceAll(lookAlikes, "$X ");
  return (
    secretTexts.some((form) => form.test(text)) ||
    hidden.some((value) => text.includes(value)) ||
    [/[A-Za-z\d]{14,}/g, /[\w+/-]{20,}/g].some((word) => rest.match(word)?.some(looksRandom)) ||
    [...rest.matchAll(assignment)].some(([, name = "", between = "", value = ""]) => {
      // A space alone does not make a pair, or every sentence would be one. It does after an option
      // or a word such as `password`.
      const isPair =
        between.trim() !== "" || name.startsWith("-") || sureWord.test(wordsIn(name).at(-1) ?? "");
      const bare = value.replace(/[,;]$/, "");
      return isPair && !reference.test(bare) && !isSwitch(bare) && isSecretByName(name, bare);
    })
  );
}

/**
 * Whether a variable may be a secret, by its name or its value. `$(NAME)` is none: Kubernetes resolves
 * it in plain variables only.
 */
export function isSecret(name: string, value: string, hidden: readonly string[] = []): boolean {
  if (/^\$\(\w+\)$/.test(value)) return false;
  const isTemplate = /\$\([A-Z_]+\)/.test(value) && !sureWord.test(wordsIn(name).at(-1) ?? "");
  return holdsSecret(value, hidden) || (!isTemplate && isSecretByName(name, value));
}

const keyName = /(SECRET(_?KEY(_BASE)?)?|(APP|ENCRYPTION|JWT|MASTER|SESSION|SIGNING)_KEY|SALT)$/i;

/** Words that may be in the name of an app's own key. Any other word may name another service. */
const keyWord =
  /^(app|auth|base|cookie|django|encryption|flask|jwt|key|master|nextauth|rails|salt|secret(key)?|security|server|session|signing|token|web)$/;

/** Whether a variable is a key with which an app signs or encrypts, as `NOTES_SECRET_KEY` in Notes. */
export function isOwnKey(name: string, image: string): boolean {
  const program = image.replaceAll(/^[^/]*\.[^/]*\/|[-_]/g, "");
  // Two letters may abbreviate the program's name, as `GF_` does for Grafana.
  const isOfApp = (word: string) =>
    new RegExp(word.replace(/^(.)(.)$/, "\\b$1\\w*$2")).test(program);
  const words = name.toLowerCase().match(/[a-z\d]+/g) ?? [];
  return keyName.test(name) && words.every((word) => keyWord.test(word) || isOfApp(word));
}

export const inventedKey = "a key that the app invents is lost at each restart";

/** Whether a file is a secret by its name, whatever is in it. */
export const isSecretFile = (path: string): boolean =>
  /\/\.?(secrets?|private|ssh)\/|(\.(env|key|ovpn)|\/(\.env\.[^/]*|\.netrc|id_\w+))$/.test(path) ||
  wordsIn(path.slice(path.lastIndexOf("/"))).some(
    (word) => sureWord.test(word) || likelyWord.test(word),
  );

/**
 * The values of the variables that are secrets by name, to recognise the same values in other
 * settings.
 */
export function hiddenValues(all: readonly Fields[]): string[] {
  const values = all
    .flatMap((variables) => Object.entries(variables))
    .flatMap(([name, value]) => (isSecretByName(name, textOf(value)) ? textOf(value) : []))
    .filter((value) => !reference.test(value));
  // Skip short, plain values: the password `postgres` would turn every mention of PostgreSQL into a
  // secret.
  return [...new Set(values)].filter((value) => value.length >= 6 && !/^[a-z]{1,10}$/.test(value));
}

/**
 * A new key of the encrypted config: `paperless` and `PAPERLESS_SECRET_KEY` give `paperlessSecretKey`.
 *
 * @param taken the keys in use; the new one is added.
 */
export function newConfigKey(app: string, name: string, taken: Set<string>): string {
  const words = `${app}_${name}`.toLowerCase().match(/[a-z\d]+/g);
  const full = [...new Set(words)].join("_");
  const camel = full.replaceAll(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase());
  const first = isInventoryName(camel) || configKeys.includes(camel) ? `${camel}OfApp` : camel;
  let key = first;
  for (let count = 2; taken.has(key); count++) key = `${first}${count}`;
  taken.add(key);
  return key;
}
