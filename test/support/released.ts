import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectDirectory } from "../../operations/lib/ownPackage";

const textOf = (file: string) => readFileSync(join(projectDirectory, file), "utf8");

/** The modules of all releases. Each line of the file has a folder, then its modules. */
export const releasedModules = textOf("test/fixtures/released-modules.txt")
  .trim()
  .split("\n")
  .flatMap((line) => {
    const [folder = "", ...names] = line.split(" ");
    return names.map((name) => join(folder, name));
  });

export const moves = JSON.parse(textOf("cli/moves.json")) as Readonly<Record<string, string>>;

/** Each archive in it has a stack file, its state and its backups, as a release has written them. */
export const storedReleases = join(projectDirectory, "test/fixtures/releases");

/** Whether a resource holds data or a key, or its deletion would wipe a host. */
export const isPrecious = (urn: string): boolean =>
  /[:$](random|tls):[^$]+$|:(Namespace|PersistentVolumeClaim|Secret|Release|Cluster|Database|DatabaseRole)(Patch)?::[^:]+$|-teardown$/.test(
    urn,
  );
