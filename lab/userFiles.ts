import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, lchownSync, readdirSync, statSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { projectDirectory } from "../operations/lib/ownPackage";
import { cacheFolder, labFolder, stackFolder, stackLink } from "./folders";

// A lab belongs to root, but its stack file belongs to the user who has called sudo, and who edits it.

/** The ordinary user who has called sudo, if any. */
function sudoUser(): { uid: number; gid: number; home: string } | undefined {
  const uid = Number(process.env["SUDO_UID"] ?? 0);
  if (uid === 0) return undefined;
  const entry = execFileSync("getent", ["passwd", String(uid)], { encoding: "utf8" });
  const [, , , gid, , home = ""] = entry.split(":");
  return { uid, gid: Number(gid), home };
}

/** The user's folder of a lab, which holds the stack and its log. Undefined if root has those. */
export function userFolder(lab: string): string | undefined {
  const folder = stackFolder(lab);
  const isOurs = folder !== stackLink(lab) && folder.endsWith(`/bramble/labs/${lab}/stack`);
  return isOurs ? dirname(folder) : undefined;
}

/** Puts the stack of a new lab into the home folder of the user, who cannot enter that of root. */
export function placeStack(lab: string): void {
  const user = sudoUser();
  if (user === undefined || !existsSync(user.home)) return;
  if (existsSync(stackFolder(lab))) return;
  if (stackFolder(lab) !== stackLink(lab)) {
    throw new Error(
      `${stackFolder(lab)} is gone, with the lab's state: run bramble lab down first`,
    );
  }
  const folder = join(user.home, ".cache", "bramble", "labs", lab);
  if (folder === labFolder(lab)) return;
  if (existsSync(folder)) {
    throw new Error(`${folder} is left from another lab: remove it, or choose another --name`);
  }
  const stack = join(folder, "stack");
  // The user makes it, because `npm test` writes to the folders above it.
  execFileSync("mkdir", ["-p", "-m", "700", stack], { uid: user.uid, gid: user.gid, cwd: "/" });
  symlinkSync(stack, stackLink(lab));
}

/** Gives root's files in a folder to the owner of the folder. Links are not followed. */
function giveToOwner(folder: string, conditions: readonly string[] = []): void {
  const { uid = 0, gid = 0 } = statSync(folder, { throwIfNoEntry: false }) ?? {};
  if (uid === 0) return;
  const search = [folder, "-ignore_readdir_race", "-xdev", ...conditions, "-uid", "0"];
  const change = ["-exec", "chown", "--no-dereference", `${uid}:${gid}`, "{}", "+"];
  const { status } = spawnSync("find", [...search, ...change], { cwd: "/" });
  // An exception would hide the result of the command itself.
  if (status !== 0) {
    process.stderr.write(
      `warning: root may still own files in ${folder}: sudo chown -R ${uid}:${gid} ${folder}\n`,
    );
  }
}

/** Gives the user what a command of the lab has written to the stack's folder or to the clone. */
export function handBack(lab: string, began: Date): void {
  const folder = userFolder(lab);
  if (folder !== undefined) giveToOwner(folder);
  // The packages are many, and only npm writes to them. A lab or a cache may have been put into the clone.
  const skipped = [
    join(projectDirectory, "node_modules", "[!.]*"),
    dirname(labFolder(lab)),
    cacheFolder(),
  ];
  const since = `@${Math.floor(began.getTime() / 1000) - 1}`;
  giveToOwner(projectDirectory, [
    ...skipped.flatMap((path) => ["-path", path, "-prune", "-o"]),
    "-newerct",
    since,
  ]);
}

const firstMissing = (path: string): string =>
  existsSync(dirname(path)) ? path : firstMissing(dirname(path));

const isEmptyFolder = (path: string) => statSync(path).isDirectory() && !readdirSync(path).length;

/**
 * Notes the paths on a command line that are missing or empty, such as the folder of `--to`.
 *
 * @returns a function that gives the user what the command has written there.
 */
export function noteNewPaths(words: readonly string[]): () => void {
  const user = sudoUser();
  if (user === undefined) return () => undefined;
  const paths = words.map((word) => resolve(projectDirectory, word.replace(/^--[\w-]+=/, "")));
  const missing = paths.filter((path) => !existsSync(path)).map(firstMissing);
  const empty = paths.filter((path) => existsSync(path) && isEmptyFolder(path));
  return () => {
    const made = missing.filter((path) => existsSync(path));
    for (const path of made) lchownSync(path, user.uid, user.gid);
    for (const path of [...made, ...empty]) giveToOwner(path);
  };
}
