import { pbkdf2Sync, randomBytes, timingSafeEqual } from "node:crypto";
import { posix } from "node:path";
import { fieldsOf, readJson } from "./http.ts";
import { iniValue, setIniValues } from "./ini.ts";
import { qbittorrentUser } from "./spec.ts";

/** What an app's settings file is given. */
export interface SettingsInput {
  /** The file's text; undefined where there is none yet. */
  readonly text: string | undefined;
  /** Key or password. */
  readonly secret: string;
  /** User of SABnzbd's web page. Unset: its login is left alone. */
  readonly login: { readonly user: string; readonly password: string } | undefined;
  /** Names under which SABnzbd is reached. */
  readonly hosts: readonly string[];
  /** Where the media volume is mounted. */
  readonly mediaPath: string;
  /** The owner's folder for downloads. Default: `mediaPath`. */
  readonly downloadsPath?: string | undefined;
  readonly complete: string;
  readonly incomplete: string;
}

const iterations = 100_000;
const saltBytes = 16;
const hashBytes = 64;

function hashOf(password: string, salt: Buffer): Buffer {
  return pbkdf2Sync(password, salt, iterations, hashBytes, "sha512");
}

/**
 * A password as qBittorrent stores it: `@ByteArray(<salt>:<hash>)` in quotes, both base64.
 *
 * @see https://github.com/qbittorrent/qBittorrent/blob/master/src/base/utils/password.cpp
 */
export function qbittorrentHash(password: string, salt: Buffer = randomBytes(saltBytes)): string {
  const hash = hashOf(password, salt).toString("base64");
  return `"@ByteArray(${salt.toString("base64")}:${hash})"`;
}

/** Whether a stored hash is that of a password. */
export function isQbittorrentHash(stored: string, password: string): boolean {
  const [, salt = "", hash = ""] = /^"?@ByteArray\(([^:]+):([^)]+)\)"?$/.exec(stored) ?? [];
  const found = Buffer.from(hash, "base64");
  return (
    found.length === hashBytes &&
    timingSafeEqual(found, hashOf(password, Buffer.from(salt, "base64")))
  );
}

/** What a first start has: nobody is there to accept the notice. */
const freshQbittorrent = (complete: string): string =>
  [
    ...["[BitTorrent]", `Session\\DefaultSavePath=${complete}`, ""],
    ...["[LegalNotice]", "Accepted=true", ""],
    ...[
      "[Preferences]",
      "Connection\\UPnP=false",
      "WebUI\\Address=*",
      "WebUI\\ServerDomains=*",
      "",
    ],
  ].join("\n");

/**
 * Seconds for which qBittorrent bans an address after five failed logins, in place of its own hour.
 * An app that still has the password from before a rotation gets itself banned as it starts.
 */
const banSeconds = 60;

/**
 * The number of the migration that moves qBittorrent's settings for its web page.
 *
 * @see https://github.com/qbittorrent/qBittorrent/blob/release-5.3.2/src/app/upgrade.cpp
 */
const webUiMigration = 11;

/** qBittorrent.conf with the password's hash. One that fits is kept, salt and all. */
export function qbittorrentSettings({ text, secret, complete }: SettingsInput): string {
  const before = text ?? freshQbittorrent(complete);
  // Version 5.3 moves these keys to a section of their own, once, and then reads them only there.
  const isMoved = Number(iniValue(before, "Meta", "MigrationVersion")) >= webUiMigration;
  const [section, prefix] = isMoved ? ["WebUI", ""] : ["Preferences", "WebUI\\"];
  const [userKey, hashKey] = [`${prefix}Username`, `${prefix}Password_PBKDF2`];
  const stored = iniValue(before, section, hashKey) ?? "";
  const user = iniValue(before, section, userKey) ?? qbittorrentUser;
  if (user === qbittorrentUser && isQbittorrentHash(stored, secret)) return before;
  const banKey = `${prefix}BanDuration`;
  const login = {
    [userKey]: qbittorrentUser,
    [hashKey]: qbittorrentHash(secret),
    [banKey]: iniValue(before, section, banKey) ?? String(banSeconds),
  };
  return setIniValues(before, section, login, "=");
}

const unquoted = (value: string): string => value.trim().replace(/^(["'])(.*)\1$/, "$2");

/** The entries of a list as SABnzbd writes it. */
function entriesOf(list: string): string[] {
  return list
    .split(",")
    .map(unquoted)
    .filter((entry) => entry !== "");
}

/**
 * A login for a page that lacks user or password: SABnzbd would show its key to everyone. The
 * password is in SABnzbd's own encoding, in which commas, quotes and `#` mean nothing to the file.
 */
function sabnzbdLogin({ text = "", login }: SettingsInput): Record<string, string> {
  const isSet = (key: string): boolean => unquoted(iniValue(text, "misc", key) ?? "") !== "";
  if (login === undefined || (isSet("username") && isSet("password"))) return {};
  const encoded = Buffer.from(login.password, "latin1").toString("hex");
  return { username: login.user, password: `!!!encoded!!!${encoded}` };
}

/**
 * sabnzbd.ini with key, login, host names, and folders on the shared mount. Folders that a person
 * chose on that mount stay, and so do host names. So does a folder from before `downloadsPath`
 * changed: the queue would be lost with it, so the wiring changes it while SABnzbd runs.
 */
export function sabnzbdSettings(input: SettingsInput): string {
  const { text = "", secret, hosts, mediaPath, downloadsPath = mediaPath } = input;
  const value = (key: string): string => iniValue(text, "misc", key) ?? "";
  const onMount = (key: string, folder: string): Record<string, string> => {
    const found = unquoted(value(key));
    const isShared = [mediaPath, downloadsPath].some((path) => found.startsWith(`${path}/`));
    const isEarlier = found.endsWith(`/${posix.relative(downloadsPath, folder)}`);
    return isShared || isEarlier ? {} : { [key]: folder };
  };
  const listed = entriesOf(value("host_whitelist"));
  const missing = hosts.filter((host) => !listed.includes(host));
  const wanted = {
    ...(value("api_key") === secret ? {} : { api_key: secret }),
    ...sabnzbdLogin(input),
    // A list of one is a list by its comma alone.
    ...(missing.length === 0 ? {} : { host_whitelist: `${[...listed, ...missing].join(", ")},` }),
    ...onMount("download_dir", input.incomplete),
    ...onMount("complete_dir", input.complete),
  };
  return Object.keys(wanted).length === 0 ? text : setIniValues(text, "misc", wanted);
}

/**
 * Overseerr's settings.json with its key. Everything else is Overseerr's.
 *
 * @throws Error when the file is no JSON: to write it anew would lose everything in it.
 */
export function overseerrSettings({ text = "{}", secret }: SettingsInput): string {
  const settings = readJson(text);
  if (typeof settings !== "object" || settings === null) {
    throw new Error(
      "settings.json is not valid JSON: fix it, or move it away to start with a new one",
    );
  }
  const main = fieldsOf(fieldsOf(settings)["main"]);
  if (main["apiKey"] === secret) return text;
  return `${JSON.stringify({ ...settings, main: { ...main, apiKey: secret } }, null, 1)}\n`;
}
