import { readFileSync } from "node:fs";
import { join } from "node:path";

export const ownPackage = JSON.parse(
  readFileSync(join(__dirname, "..", "..", "package.json"), "utf8"),
) as {
  readonly name: string;
  readonly version: string;
  readonly dependencies: Readonly<Record<"@pulumi/pulumi", string>>;
};

/** The root of Bramble's package or clone. */
export const projectDirectory = join(__dirname, "..", "..");
