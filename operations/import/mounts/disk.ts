import { isUtf8 } from "node:buffer";
import { opendirSync, readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import { statsOf } from "../input";

/**
 * The size limit for the files of all apps together. Pulumi passes the whole config in one
 * environment variable, which Linux limits to 128 KiB: far less than a ConfigMap holds.
 */
export const bytesOfFiles = 90_000;

/** A folder with more entries or bytes than this holds data, not settings. */
const settings = { entries: 50, bytes: 40_000 };

export const tooLarge = "is too large for the stack file";

/** A file that the import carries over. */
export interface Content {
  /** Where it comes from. */
  readonly path: string;
  readonly bytes: Buffer;
  readonly executable: boolean;
}

const isMissing = (error: unknown): boolean =>
  ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "");

const fileName =
  /[^/]\.(conf|cfg|cnf|ini|toml|ya?ml|json|xml|env|txt|sh|js|py|php|sql|db|sqlite3?|pem|crt|key|ovpn|html|css|properties|log)$|\/(Caddyfile|Corefile|\.env|\.htpasswd|\.htaccess)$/;

/**
 * What the source of a bind mount is. If it is missing, its name decides; Docker would create a
 * folder.
 */
export function kindOf(source: string, target: string): "file" | "folder" | "socket" {
  const stats = statsOf(source);
  if (stats !== undefined)
    return stats.isDirectory() ? "folder" : stats.isSocket() ? "socket" : "file";
  if (/[./]sock(et)?$/.test(source)) return "socket";
  return fileName.test(source) && posix.basename(target).search(/\.|file$/) >= 0
    ? "file"
    : "folder";
}

export const isText = (bytes: Buffer): boolean =>
  isUtf8(bytes) && bytes.every((byte) => byte >= 32 || [9, 10, 13].includes(byte));

const databaseName = /\.(db|sqlite3?|rdb|aof)(-wal|-shm)?$|\/(PG_VERSION|ibdata1)$/;

/**
 * Reads a file byte for byte. Returns the reason as a string if the import cannot carry it over.
 */
export function readContent(path: string): Content | string {
  try {
    const stats = statSync(path);
    // A pipe or a device may never end.
    if (!stats.isFile()) return "is no regular file";
    if (stats.size > 0 && databaseName.test(path)) return "is a database";
    if (stats.size > bytesOfFiles) return tooLarge;
    const bytes = readFileSync(path);
    // A copy of a database that is in use may be broken, and is soon out of date.
    if (bytes.toString("latin1", 0, 15) === "SQLite format 3") return "is a database";
    // Windows and archives lose the execute bit; some file systems give it to every file.
    const isScript = bytes.toString("latin1", 0, 2) === "#!";
    const executable = isScript || ((stats.mode & 0o111) !== 0 && !/\.(?!sh$)\w+$/.test(path));
    return { path, bytes, executable };
  } catch (error) {
    if (!isMissing(error)) return "cannot be read by this user";
    return databaseName.test(path) ? "is a database" : "is missing here";
  }
}

/**
 * Reads a small folder of settings, all files or none. Returns the reason as a string if it reads
 * none.
 */
export function readFolder(folder: string): Content[] | string {
  const found: Content[] = [];
  const folders = [folder];
  const left = { ...settings };
  try {
    for (const one of folders) {
      // Read entry by entry, because a media library may have millions of them.
      const listing = opendirSync(one);
      try {
        for (let entry = listing.readSync(); entry !== null; entry = listing.readSync()) {
          const path = posix.join(one, entry.name);
          const stats = statSync(path);
          left.bytes -= stats.isFile() ? stats.size : 0;
          if (--left.entries < 0 || left.bytes < 0) return tooLarge;
          const content = stats.isDirectory() ? undefined : readContent(path);
          if (typeof content === "string") return `has ${entry.name}, which ${content}`;
          if (content === undefined) folders.push(path);
          else if (!/^\.(git)?keep$|^\.DS_Store$/.test(entry.name)) found.push(content);
        }
      } finally {
        listing.closeSync();
      }
    }
  } catch (error) {
    return isMissing(error) && statsOf(folder) === undefined ? [] : "cannot be read completely";
  }
  return found.sort((one, other) => (one.path < other.path ? -1 : 1));
}
