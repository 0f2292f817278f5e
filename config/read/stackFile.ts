import { existsSync, readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { parseDocument } from "yaml";

/** The last part of `org/stack` or `org/project/stack`. */
export const shortStackName = (name: string): string => name.slice(name.lastIndexOf("/") + 1);

/** The project file of a folder. The CLI tries the endings in this order. */
export function projectFileIn(directory: string): string {
  const files = ["json", "yaml", "yml"].map((ending) => join(directory, `Pulumi.${ending}`));
  return files.find((file) => existsSync(file)) ?? join(directory, "Pulumi.yaml");
}

/**
 * Where the CLI keeps the file of a stack, as in its `DetectProjectStackPath`. It need not exist.
 *
 * @param directory folder of the project file.
 */
export function stackFileIn(stack: string, directory: string): string {
  const file = projectFileIn(directory);
  const project = parseDocument(existsSync(file) ? readFileSync(file, "utf8") : "");
  // `config` with a text is the earlier name of `stackConfigDir`.
  const folder = project.get("stackConfigDir") ?? project.get("config");
  const name = `Pulumi.${shortStackName(stack)}${extname(file)}`;
  return join(directory, typeof folder === "string" ? folder : "", name);
}
