import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { ownPackage } from "../lib/ownPackage";

/**
 * Links `docs/runbooks` in the user's folder to the package. Scripts on hosts, alerts and the
 * status page name that path, because they cannot know where the package is. The rest of `docs`
 * stays the user's.
 */
export function linkRunbooks(directory: string, print: (text: string) => void): void {
  const runbooks = `node_modules/${ownPackage.name}/docs/runbooks`;
  if (!existsSync(join(directory, runbooks))) return;
  try {
    mkdirSync(join(directory, "docs"), { recursive: true });
    symlinkSync(`../${runbooks}`, join(directory, "docs", "runbooks"));
    print("Linked docs/runbooks, which messages and alerts name.\n");
  } catch (error) {
    // Do not fail: some file systems have no links, and no command depends on this one.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST")
      print(`Found no way to link docs/runbooks: read them in ${runbooks}.\n`);
  }
}
