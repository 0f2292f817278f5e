import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import type { OwnCode } from "../../config/stored/ownCode";
import { ownPackage } from "../lib/ownPackage";

/** The files of the user's own code in a recovery file, fitted to this machine. */
export function recoveredFiles(
  code: OwnCode,
  stateUrl: string | undefined,
): Record<string, string | Buffer> {
  const files: Record<string, string | Buffer> = {};
  for (const [name, content] of Object.entries(code)) {
    if (content !== null) files[name] = Buffer.from(content, "base64");
  }
  const { "Pulumi.yaml": project, "package.json": manifest } = files;
  if (project !== undefined) {
    const document = parseDocument(project.toString());
    // Only a local backend is replaced: a remote one has survived the loss of the laptop.
    const url = document.getIn(["backend", "url"]);
    if (typeof url !== "string" || url.startsWith("file:")) {
      if (stateUrl === undefined) document.delete("backend");
      else document.set("backend", { url: stateUrl });
    }
    // `init` puts the stack file beside the project file.
    document.delete("stackConfigDir");
    if (typeof document.get("config") === "string") document.delete("config");
    files["Pulumi.yaml"] = document.toString();
  }
  if (manifest !== undefined) {
    // Drop the dependency on Bramble: it may name a tarball that was lost with the folder. `init`
    // installs its own version.
    const withoutBramble = (key: string, value: unknown) =>
      key === ownPackage.name ? undefined : value;
    const kept: unknown = JSON.parse(manifest.toString(), withoutBramble);
    files["package.json"] = `${JSON.stringify(kept, null, 2)}\n`;
  }
  return files;
}

/** Lists which files of the user's own code were restored, and which were not. */
export function recoveryNote(code: OwnCode | undefined, directory: string): string {
  const fix = "copy it from Git before you restore";
  if (code === undefined) {
    return `The recovery file has no code of your own. If index.js had any, ${fix}.\n`;
  }
  const lines = Object.entries(code).map(([name, content]) => {
    if (content === null) return `${name}: NOT restored, too large for the recovery file: ${fix}`;
    const isFitted = ["Pulumi.yaml", "package.json"].includes(name);
    const isSame = isFitted || readFileSync(join(directory, name), "base64") === content;
    return `${name}: ${isSame ? "restored" : "NOT restored, the folder has another: remove it first"}`;
  });
  return [...lines, `If your code needs another file, ${fix}.\n`].join("\n");
}
