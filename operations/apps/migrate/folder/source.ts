// A name need not be UTF-8, so the paths of entries have one character for each of their bytes.

export interface Entry {
  readonly path: string;
  /** As find prints it: `d`, `f`, `l`, or another letter. `?` for what cannot be read. */
  readonly type: string;
  readonly mode: number;
  readonly size: number;
  /** In milliseconds. */
  readonly time: number;
  readonly link: string;
}

/** The bytes of a file from `start` to its end. There is at least one. */
export interface Range {
  readonly path: string;
  readonly start: number;
  readonly size: number;
}

/** A folder on this machine or on a host. */
export interface Source {
  readonly name: string;
  /** All that is in it, each folder before its contents. */
  list(): Promise<Entry[]>;
  /** The SHA-256 of each file. */
  sums(paths: readonly string[]): Promise<string[]>;
  /** Exactly the bytes of these ranges, one after the other. It throws rather than skip any. */
  read(ranges: readonly Range[]): AsyncIterable<Buffer>;
}

export const toBytes = (name: string): string => Buffer.from(name).toString("latin1");

export const shown = (path: string): string =>
  Buffer.from(path, "latin1")
    .toString()
    .replaceAll(/\p{Cc}/gu, "?");

/** What Bramble keeps at the top of a volume, and what systems keep at the top of a disk. */
export const notData = [
  ".bramble",
  ".restoring",
  ".before-restore-*",
  "lost+found",
  ".DS_Store",
  ".DocumentRevisions-V100",
  ".Spotlight-V100",
  ".TemporaryItems",
  ".Trashes",
  ".Trash-*",
  ".fseventsd",
  "$RECYCLE.BIN",
  "System Volume Information",
];

export function isData(path: string): boolean {
  const [top = ""] = path.split("/", 1);
  return !notData.some((one) =>
    one.endsWith("*") ? top.startsWith(one.slice(0, -1)) : top === one,
  );
}

export const noFolder = "it is not a folder: check the path, and that its disk is mounted";

/** Reads `--from` as scp would. Undefined: it names only a host, whose containers have the data. */
export function folderIn(from: string): { host?: string; path: string } | undefined {
  if (from.startsWith("ssh://")) return undefined;
  const [, host, path = ""] =
    /^((?:[^/:@]+@)?\[[^/\]]+\]|[^/:[]+):([^:]*|[^:]*\/.*)$/s.exec(from) ?? [];
  if (host !== undefined) return { host: host.replaceAll(/[[\]]/g, ""), path };
  return /^[.~]|\//.test(from) ? { path: from } : undefined;
}
