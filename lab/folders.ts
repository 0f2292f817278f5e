import { lstatSync, readlinkSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

/** The cache that outlives labs and checkouts: `$XDG_CACHE_HOME/bramble` or `~/.cache/bramble`. */
export function cacheFolder(): string {
  return join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "bramble");
}

/**
 * The folder for all files of a lab, deleted with the lab: `$BRAMBLE_LAB_HOME/<lab>`, or
 * `labs/<lab>` in the cache.
 *
 * @throws Error if `lab` contains anything other than lower-case letters, digits and dashes.
 */
export function labFolder(lab: string): string {
  if (!/^[a-z][a-z0-9-]{0,30}$/.test(lab)) {
    throw new Error(`${lab} is not a lab name: lower case letters, digits and dashes`);
  }
  return join(process.env.BRAMBLE_LAB_HOME ?? join(cacheFolder(), "labs"), lab);
}

/** The stack's folder, or a link to it if it is in the home folder of an ordinary user. */
export const stackLink = (lab: string): string => join(labFolder(lab), "stack");

/** The folder of the lab's stack file and Pulumi state. */
export function stackFolder(lab: string): string {
  const path = stackLink(lab);
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? resolve(labFolder(lab), readlinkSync(path)) : path;
}
