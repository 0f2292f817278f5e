import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { mediaAppNames } from "../../../catalogue/media/mediaApps";

const root = join(__dirname, "..", "..", "..");

const source = ["catalogue", "cli", "components", "config", "operations", "policy", "stacks"];

describe("the media apps", () => {
  it("each have one file, and are in the list", () => {
    assert.deepEqual(
      readdirSync(join(root, "catalogue", "media", "apps")).sort(),
      mediaAppNames.map((name) => `${name}.ts`).sort(),
    );
  });

  // No other app links to Lidarr by name, and no help text uses it as an example.
  it("are named in at most five source files", () => {
    const naming = source
      .flatMap((folder) =>
        readdirSync(join(root, folder), { recursive: true, withFileTypes: true }),
      )
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .filter((file) => /lidarr/i.test(readFileSync(file, "utf8")));
    assert.ok(naming.length > 0 && naming.length <= 5, naming.join("\n"));
  });
});
