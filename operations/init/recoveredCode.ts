import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parse, parseDocument } from "yaml";
import { projectFileIn } from "../../config/read/stackFile";
import { isOutside, type OwnCode, projectText } from "../../config/stored/ownCode";
import { ownPackage } from "../lib/ownPackage";

function fittedProject(bytes: Buffer, stateUrl: string | undefined): string {
  // This schema keeps every scalar as it is typed: Pulumi reads 0755 and 1.10 in its own way.
  const document = parseDocument(projectText(bytes), { schema: "failsafe" });
  // Only a local backend is replaced: a remote one has survived the loss of the laptop.
  const url = document.getIn(["backend", "url"]);
  if (typeof url !== "string" || url.startsWith("file:")) {
    if (stateUrl === undefined) document.delete("backend");
    else document.set("backend", { url: stateUrl });
  }
  // `init` puts the stack file beside the project file.
  document.delete("stackConfigDir");
  if (typeof document.get("config") === "string") document.delete("config");
  return document.toString({ lineWidth: 0 });
}

function fittedManifest(text: string): string {
  // Drop the dependency on Bramble: it may name a tarball that was lost with the folder. `init`
  // installs its own version.
  const withoutBramble = (key: string, value: unknown) =>
    key === ownPackage.name ? undefined : value;
  return `${JSON.stringify(JSON.parse(text, withoutBramble), null, 2)}\n`;
}

/** The files in a recovery file, fitted to this machine. */
export function recoveredFiles(
  code: OwnCode,
  stateUrl: string | undefined,
): Record<string, string | Buffer> {
  const files: Record<string, string | Buffer> = {};
  for (const [name, content] of Object.entries(code)) {
    if (content !== null && !isOutside(name)) files[name] = Buffer.from(content, "base64");
  }
  const { "Pulumi.yaml": project, "package.json": manifest } = files;
  if (project !== undefined) files["Pulumi.yaml"] = fittedProject(Buffer.from(project), stateUrl);
  if (manifest !== undefined) files["package.json"] = fittedManifest(manifest.toString());
  return files;
}

/** Whether the folder has a file of the recovery file. `init` overwrites none that was there. */
function isRestored(name: string, content: Buffer, directory: string): boolean {
  const path = name === "Pulumi.yaml" ? projectFileIn(directory) : join(directory, name);
  if (!existsSync(path)) return false;
  const found = readFileSync(path);
  if (name === "Pulumi.yaml") {
    const [left, right] = [found, content].map((text): unknown =>
      parse(fittedProject(text, undefined), { schema: "failsafe" }),
    );
    return isDeepStrictEqual(left, right);
  }
  if (name !== "package.json") return found.equals(content);
  // The package manager adds to this file, and may have chosen other versions.
  const [has = [], wanted = []] = [found, content].map((text) => {
    const manifest = JSON.parse(fittedManifest(text.toString())) as Record<
      string,
      object | undefined
    >;
    const packages = Object.keys({ ...manifest["dependencies"], ...manifest["devDependencies"] });
    return [...packages, JSON.stringify([manifest["main"], manifest["type"]])];
  });
  return wanted.every((one) => has.includes(one));
}

/** Lists which files of the recovery file were restored, and which were not. */
export function recoveryNote(code: OwnCode | undefined, directory: string): string {
  const fix = "copy it from Git before you restore";
  if (code === undefined) {
    return `The recovery file has no code of your own. If index.js had any, ${fix}.\n`;
  }
  const lines = Object.entries(code).map(([name, content]) => {
    if (isOutside(name)) return `${name}: NOT restored, outside the folder: put it there again`;
    if (content === null)
      return `${name}: NOT restored, too large for the recovery file, or unreadable: ${fix}`;
    const isSame = isRestored(name, Buffer.from(content, "base64"), directory);
    return `${name}: ${isSame ? "restored" : "NOT restored, the folder has another: remove it first"}`;
  });
  return [...lines, `If your code needs another file, ${fix}.\n`].join("\n");
}
