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
