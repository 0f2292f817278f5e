// What Git knows about a change.
import { execFileSync, spawnSync } from "node:child_process";

const git = (cwd: string, ...args: string[]) =>
  execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" }).trim();

const exists = (cwd: string, revision: string) =>
  spawnSync("git", ["rev-parse", "--verify", `${revision}^{commit}`], { cwd }).status === 0;

const pathsIn = (output: string) => output.split("\0").filter(Boolean);

/** A file that has moved counts in both places. */
const onlyNames = ["--name-only", "--no-renames", "-z"];

/** The branch that the work will join. A new branch follows none until it is pushed. */
const upstreamOf = (clone: string) =>
  ["@{upstream}", "origin/HEAD"].find((name) => exists(clone, name));

function pathsSince(clone: string, revision: string): string[] {
  const added = git(clone, "ls-files", "--others", "--exclude-standard", "-z");
  if (!exists(clone, revision))
    throw new Error(`${revision}: this clone has no such commit: check the name, or fetch it`);
  // What others have added to that branch meanwhile is no part of this change.
  const base = git(clone, "merge-base", revision, "HEAD");
  return [git(clone, "diff", ...onlyNames, base), added].flatMap(pathsIn);
}

/**
 * The files that differ from a revision, whether they are committed or not.
 *
 * @param revision by default, the change is all that is not pushed, or else the last commit.
 */
export function changedPaths(clone: string, revision?: string): string[] {
  if (revision !== undefined) return pathsSince(clone, revision);
  const open = pathsSince(clone, upstreamOf(clone) ?? "HEAD");
  if (open.length > 0) return open;
  // A clone with a single commit cannot tell what that commit has changed.
  return exists(clone, "HEAD~")
    ? pathsSince(clone, "HEAD~")
    : pathsIn(git(clone, "ls-files", "-z"));
}

/**
 * The files of the commits in the three hours up to the last one. A build machine gets a series of
 * commits and is not told where it begins, and the last commit of a series is often the smallest.
 * With commits that are not pushed, the beginning is known, and the list is empty.
 */
export function recentPaths(clone: string): string[] {
  const upstream = upstreamOf(clone);
  if (upstream !== undefined && pathsSince(clone, upstream).length > 0) return [];
  const since = Number(git(clone, "log", "-1", "--format=%ct")) - 3 * 3600;
  return pathsIn(git(clone, "log", `--max-age=${since}`, "--format=", ...onlyNames));
}

export const commitCount = (clone: string): number =>
  Number(git(clone, "rev-list", "--count", "HEAD"));
