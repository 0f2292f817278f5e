// Volumes as people have them, from a seed.
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as fc from "fast-check";
import type { Bench } from "./bench";

/** In Latin-1, so that each character stands for one byte. */
const name = fc.oneof(
  fc.constantFrom(
    "app.db",
    "app.db-wal",
    "app.db-journal",
    "config",
    "databases",
    ".hidden",
    "-rf",
  ),
  fc.constantFrom("a\nb", " lead", "trail ", "$HOME", "[1]*?", "!no", "#no", "back\\", "%41?x=1"),
  fc.constantFrom("\xe9t\xe9", "\xf0\x9f\x8d\x87", "e\xcc\x81", "n".repeat(255), "'\"`;"),
  fc.stringMatching(/^[a-z]{1,3}$/),
);

const kinds = [
  ...["file", "file", "empty", "sparse", "folder", "link", "dangling", "hard link"],
  ...["pipe", "socket", "device", "unreadable", "unreadable folder"],
  ...["sqlite", "sqlite with WAL", "sqlite of a killed app", "first block"],
] as const;

const entry = fc.record({
  kind: fc.constantFrom(...kinds),
  name,
  /** Chooses its folder among those made before, and what it links to. */
  place: fc.nat(20),
  mode: fc.constantFrom(0o644, 0o600, 0o755, 0o444, 0o500, 0o4750, 0o2775),
  owner: fc.constantFrom(0, 33, 999, 70_000),
  seconds: fc.constantFrom(1, 86_400.5, 1_700_000_000.25, 4_200_000_000),
});

export const untidyVolume = fc.record({
  entries: fc.array(entry, { minLength: 10, maxLength: 40, size: "max" }),
  /** Of the jobs. Unset: root. */
  user: fc.constantFrom(undefined, 1000),
});

export type Untidy = typeof untidyVolume extends fc.Arbitrary<infer T> ? T : never;

/** What Node cannot make, once for each bench. */
const samples = `mkdir samples; cd samples; python3 - <<'END'
import os, socket, sqlite3
for name, mode in ("sqlite", "DELETE"), ("sqlite with WAL", "WAL"), ("sqlite of a killed app", "WAL"):
    c = sqlite3.connect(name, isolation_level=None)
    c.executescript(f"PRAGMA journal_mode={mode}; CREATE TABLE t (a); INSERT INTO t VALUES (randomblob(30000)), (1); DELETE FROM t WHERE a = 1")
    if "killed" not in name: c.close()
open("first block", "wb", 0).write(open("sqlite", "rb").read(8192))
os._exit(0)
END`;

const special = {
  pipe: "mkfifo $V/new",
  device: "mknod $V/new c 1 3",
  socket: `python3 -c 'import os, socket; socket.socket(socket.AF_UNIX).bind(os.environ["V"] + "/new")'`,
};

const bytes = (path: string) => Buffer.from(path, "latin1");

/** Fills the volume, and returns the paths that no job can bring back, by reason. */
export function fill(bench: Bench, { entries, user }: Untidy) {
  const volume = bench.path("backup/config");
  const [folders, files, last] = [[volume], new Array<string>(), new Array<() => void>()];
  const lost = {
    unreadable: new Array<string>(),
    device: new Array<string>(),
    socket: new Array<string>(),
  };
  bench.sh(samples);
  for (const { kind, name: own, place, mode, owner, seconds } of entries) {
    const path = `${folders[place % folders.length] ?? ""}/${own}`;
    const [at, target] = [bytes(path), files[place % files.length]];
    const isTaken = (suffix: string) =>
      fs.lstatSync(bytes(path + suffix), { throwIfNoEntry: false });
    const suffixes = kind === "sqlite of a killed app" ? ["", "-wal", "-shm"] : [""];
    if (own.length + suffixes.length > 256 || path.length > 3000 || suffixes.some(isTaken))
      continue;
    if (kind === "hard link") {
      if (target) fs.linkSync(bytes(target), at);
      continue;
    }
    if (kind === "folder" || kind === "unreadable folder") fs.mkdirSync(at);
    else if (kind === "link") fs.symlinkSync(bytes(target ?? "."), at);
    else if (kind === "dangling") fs.symlinkSync(bytes(`../${own}/nowhere`), at);
    else if (kind in special) {
      bench.sh(special[kind as keyof typeof special]);
      fs.renameSync(`${volume}/new`, at);
    } else if (kind.startsWith("sqlite") || kind === "first block")
      for (const suffix of suffixes)
        fs.copyFileSync(bench.path(`samples/${kind}${suffix}`), bytes(path + suffix));
    else fs.writeFileSync(at, kind === "empty" ? "" : `${kind} ${place}`);
    if (kind === "sparse") fs.truncateSync(at, 40_000_000);
    const isForeign = user !== undefined && kind.startsWith("unreadable");
    if (kind === "folder") folders.push(path);
    if (kind === "file" || kind === "sqlite") files.push(path);
    if (kind === "device" || kind === "socket") lost[kind].push(path);
    if (isForeign) lost.unreadable.push(path);
    for (const one of suffixes.map((suffix) => bytes(path + suffix)))
      last.unshift(() => {
        const id = isForeign ? 0 : (user ?? owner);
        fs.lchownSync(one, id, id);
        if (kind !== "link" && kind !== "dangling")
          fs.chmodSync(
            one,
            kind.startsWith("unreadable") ? 0 : mode | (kind === "folder" ? 0o100 : 0),
          );
        fs.lutimesSync(one, seconds, seconds);
      });
  }
  // A folder gets its time and its mode once nothing more is made in it.
  for (const step of last) step();
  return lost;
}

/** A line for everything in a folder: its type, mode, owner, time, links and content. */
export function listing(folder: string, leftOut: readonly string[] = []): string[] {
  return fs
    .readdirSync(bytes(folder), "latin1")
    .sort()
    .flatMap((own) => {
      const path = `${folder}/${own}`;
      if (leftOut.includes(path) || /^\.(bramble$|before-restore-)|^busy$/.test(own)) return [];
      const status = fs.lstatSync(bytes(path), { bigint: true });
      const { mode, uid, gid, mtimeNs, nlink } = status;
      const content = status.isFile()
        ? `${nlink} ${createHash("md5")
            .update(fs.readFileSync(bytes(path)))
            .digest("hex")}`
        : status.isSymbolicLink() && fs.readlinkSync(bytes(path), "latin1");
      const line = JSON.stringify([
        path.split("/backup/config/")[1],
        mode.toString(8),
        `${uid}:${gid}`,
        `${mtimeNs}`,
        content,
      ]);
      return [line, ...(status.isDirectory() ? listing(path, leftOut) : [])];
    });
}
