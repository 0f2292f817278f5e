import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { engineParts } from "../../../lab/pulumi/engine";
import { withFolder } from "../../support/folders";

describe("the parts of the lab's engine", () => {
  it("name the CLI among the plugins, since that one runs", () =>
    withFolder((folder) => {
      writeFileSync(join(folder, "pulumi"), "", { mode: 0o755 });
      for (const source of ["built", "official", "path"] as const)
        assert.deepEqual(
          engineParts(source, folder).filter(([part]) => part === "engine"),
          [["engine", `real: pulumi in ${folder}`]],
        );
    }));
});
