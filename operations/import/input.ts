import { readFileSync, type Stats, statSync } from "node:fs";
import { encodingOf } from "../../config/read/goYaml";

const maxBytes = 5_000_000;

const problems: Readonly<Record<string, string>> = {
  ENOENT: "does not exist: check the path",
  ENOTDIR: "does not exist: check the path",
  EACCES: "may not be read by this user: change its permissions",
};

/** What is at a path; undefined if this user sees nothing there. */
export function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

function bytesOf(path: string): Buffer {
  const stats = statSync(path);
  if (stats.isDirectory()) throw new Error(`${path} is a folder: name a file`);
  // A pipe or a device has no size, and may never end.
  if (!stats.isFile()) throw new Error(`${path} is no regular file: save it to a file first`);
  if (stats.size > maxBytes) {
    const size = Math.ceil(stats.size / 100_000) / 10;
    throw new Error(`${path} has ${size} MB, and the import reads at most 5 MB: check the path`);
  }
  return readFileSync(path);
}

/**
 * The text of a file that the import is given: UTF-8, or UTF-16 as Windows saves it, without the byte
 * order mark. Line ends stay as they are.
 *
 * @throws Error with one line if it is missing, no regular file, or larger than 5 MB.
 */
export function readInput(path: string): string {
  let bytes: Buffer;
  try {
    bytes = bytesOf(path);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === undefined) throw cause;
    throw new Error(`${path} ${problems[code] ?? `cannot be read (${code}): check the path`}`, {
      cause,
    });
  }
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`${path} is not ${encoding.toUpperCase()} text: save it as UTF-8`);
  }
}
