// Decides which files of a folder go where.
import { posix } from "node:path";
import { listed } from "../../../lib/diagnosis/check";
import { isWithin } from "../volumes";
import { type Entry, isData, shown, toBytes } from "./source";

/** A volume or a database of an app. */
export interface Target {
  /** That of its subfolder in a download. */
  readonly name: string;
  readonly label: string;
  /** Where the app sees which folder of the volume. */
  readonly mounts: readonly { readonly at: string; readonly folder: string }[];
  /** Set for a database: the file with its dump. */
  readonly dumpFile?: string;
  readonly loadsDump?: boolean;
}

export interface Part<T extends Target = Target> {
  readonly target: T;
  /** `to` is the path in the volume. */
  readonly entries: readonly (Entry & { readonly to: string })[];
  /** The folder of the volume that gets a plain folder's files. */
  readonly folder: string;
  /** The path that a download has all of. What else the volume has below it goes aside. */
  readonly whole?: string;
}

const relative = (...names: string[]) => posix.resolve("/", names.join("/")).slice(1);

const contains = (folder: string, path: string) => folder === "" || isWithin(folder, path);

export const isDump = ({ path }: Entry): boolean => posix.basename(path) === ".dump-to-load";

export const isCopied = ({ type }: Entry): boolean => "dfl".includes(type);

export const someOf = (paths: readonly string[]): string => listed(paths.map(shown), 3);

const mountsOf = <T extends Target>(targets: readonly T[]) =>
  targets.flatMap((target) => target.mounts.map((mount) => ({ ...mount, target })));

/** The volume that has a path of the app, and the path in that volume. */
function locate<T extends Target>(targets: readonly T[], path: string) {
  const [mount] = mountsOf(targets)
    .filter(({ at }) => isWithin(at, path))
    .sort((one, other) => other.at.length - one.at.length);
  if (mount === undefined) return undefined;
  const folder = toBytes(relative(mount.folder, path.slice(mount.at.length)));
  return { target: mount.target, folder };
}

/** exFAT, NTFS and the drives of WSL have no modes, and show every file as a program. */
function withUsualModes(entries: readonly Entry[]): readonly Entry[] {
  const modes = new Set(entries.flatMap(({ type, mode }) => (type === "l" ? [] : mode)));
  if (modes.size > 1 || !(modes.has(0o777) || modes.has(0o700))) return entries;
  return entries.map((one) => ({ ...one, mode: one.type === "d" ? 0o755 : 0o644 }));
}

/**
 * A download with `--path` has nothing beside that path. So the first folder with several entries
 * has been downloaded completely.
 */
function downloadedPath(entries: Part["entries"], folder = ""): string {
  const inside = entries.flatMap(({ to }) => (posix.dirname(to) === (folder || ".") ? to : []));
  const names = new Set(inside);
  // A database comes with its journals, and a file manager leaves files of its own.
  const [first = inside[0], ...others] = inside.filter(
    (path) =>
      !names.has(/^(.*)-(wal|shm|journal)$/s.exec(path)?.[1] ?? "") &&
      !/^(\.DS_Store|\._.*|Thumbs\.db|desktop\.ini)$/.test(posix.basename(path)),
  );
  return first === undefined || others.length > 0 ? folder : downloadedPath(entries, first);
}

function downloadParts<T extends Target>(
  all: readonly Entry[],
  targets: readonly T[],
  path: string | undefined,
): Part<T>[] {
  const located = path === undefined ? undefined : locate(targets, path);
  const parts = targets.flatMap((target): Part<T> | [] => {
    if (!all.some((one) => one.path === target.name)) return [];
    const entries = all
      .filter((one) => one.path.startsWith(`${target.name}/`))
      .map((one) => ({ ...one, to: one.path.slice(target.name.length + 1) }))
      .filter(({ to }) => isData(to));
    if (path === undefined)
      return entries.length === 0 && target.dumpFile === undefined
        ? []
        : { target, entries, folder: "", whole: downloadedPath(entries) };
    if (target.dumpFile !== undefined || (located && located.target !== target)) return [];
    const whole = located?.folder ?? toBytes(relative(path));
    if (!entries.some(({ to }) => contains(whole, to))) return [];
    const isChosen = ({ to }: { to: string }) =>
      contains(whole, to) || contains(to, whole) || to.replace(/-(wal|journal)$/, "") === whole;
    return { target, entries: entries.filter(isChosen), folder: "", whole };
  });
  if (parts.length === 0) throw new Error(`the download has no files at ${path ?? "all"}`);
  return parts;
}

function plainPart<T extends Target>(all: readonly Entry[], targets: readonly T[], path = "") {
  const mounts = mountsOf(targets);
  const [only, ...others] = targets.filter((one) => one.mounts.length > 0);
  if (only === undefined) throw new Error("the app has no volume: give it one, and run pulumi up");
  const paths = [...new Set(mounts.map(({ at }) => at))];
  const wanted = path === "" && paths.length === 1 ? paths.join() : path;
  const inVolume = { target: only, folder: toBytes(relative(path)) };
  const isSeen = others.length === 0 && mounts.some((one) => contains(one.folder, relative(path)));
  const found = wanted.startsWith("/") ? locate(targets, wanted) : isSeen ? inVolume : undefined;
  if (found === undefined || !isData(found.folder))
    throw new Error(`--path${path && ` ${path}`}: name a folder in ${paths.join(" or ")}`);
  const { target, folder } = found;
  for (const mount of mounts.filter(({ at }) => wanted.startsWith("/") && isWithin(wanted, at))) {
    const inner = toBytes(posix.relative(wanted, mount.at));
    const isSame = mount.target === target && toBytes(mount.folder) === relative(folder, inner);
    if (!isSame && all.some((one) => one.path.startsWith(`${inner}/`)))
      throw new Error(
        `the volume at ${mount.at} would hide ${shown(inner)}: move that out of the folder, and copy it with --path ${mount.at}`,
      );
  }
  const blank = { path: "", type: "d", mode: 0o755, size: 0, time: Date.now(), link: "" };
  const parents = (folder === "" ? [] : folder.split("/")).map((_, index, names) => ({
    ...blank,
    to: names.slice(0, index + 1).join("/"),
  }));
  const entries = all.map((one) => ({ ...one, to: posix.join(folder, one.path) }));
  return { target, folder, entries: [...parents, ...entries] };
}

/**
 * A folder with a subfolder for each volume or database is a download of `apps restore --to`. The
 * files of any other go to `path`.
 *
 * @throws Error with one line if the folder cannot go in as it is.
 */
export function partsOf<T extends Target>(
  listing: readonly Entry[],
  targets: readonly T[],
  path: string | undefined,
): Part<T>[] {
  if (path?.split("/").includes(".."))
    throw new Error(`--path: ${path} has .. in it: write the path without`);
  const unreadable = listing.flatMap((one) => (one.type === "?" ? one.path : []));
  if (unreadable.length > 0)
    throw new Error(`${someOf(unreadable)} cannot be read: change its mode, or move it away`);
  const all = withUsualModes(listing.filter(isCopied));
  if (all.every(({ type }) => type === "d"))
    throw new Error("it has no files: check the path, and that its disk is mounted");
  const top = all.filter((one) => !one.path.includes("/") && !one.path.startsWith("._"));
  if (top.some((one) => one.path === "incomplete-download"))
    throw new Error("its download has not ended: repeat bramble apps restore --to");
  const foreign = top.flatMap((one) =>
    one.type === "d" && targets.some(({ name }) => name === one.path) ? [] : one.path,
  );
  const isDownload =
    foreign.length < top.length ||
    all.some((one) => /^(postgres|mariadb)-[^/]+\/database\.(dump|sql)$/.test(one.path));
  if (isDownload && foreign.length > 0 && path === undefined)
    throw new Error(
      `it looks like a download, but ${someOf(foreign)} is none of ${targets.map(({ name }) => name).join(", ")}: move that away, or copy one subfolder with --path`,
    );
  const tidy = path && posix.normalize(path);
  const parts =
    isDownload && foreign.length === 0
      ? downloadParts(all, targets, tidy)
      : [plainPart(all, targets, tidy)];
  for (const { target, entries } of parts) {
    const { name, label, dumpFile, loadsDump } = target;
    if (dumpFile && !entries.some(({ to, size }) => to === dumpFile && size > 0))
      throw new Error(`${name}/${dumpFile} is missing or empty: download it again`);
    if (!loadsDump && entries.some(isDump))
      throw new Error(`no app would load .dump-to-load from ${label}: give it the key dump again`);
  }
  return parts;
}
