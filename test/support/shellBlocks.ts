import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectDirectory } from "../../operations/lib/ownPackage";

/** The commands between two ```` ```sh ```` fences of a page, without the indentation of a list. */
export function shellBlocks(page: string): string[] {
  const text = readFileSync(join(projectDirectory, page), "utf8");
  return [...text.matchAll(/^( *)```sh\n([\s\S]*?)^ *```$/gm)].map(([, indent = "", block = ""]) =>
    block.replaceAll(new RegExp(`^${indent}`, "gm"), "").trim(),
  );
}
