import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { init } from "../../../operations/init/init";
import { withFiles } from "../../support/files";

describe("bramble init in a second folder of the same name", () => {
  const { HOME } = process.env;
  afterEach(() => {
    Object.assign(process.env, { HOME });
  });

  /** Ends at the first line that `init` prints, which comes before npm runs. */
  const initBeside = (latest: object, expected: RegExp) =>
    withFiles(
      {
        "bramble-state/.pulumi/stacks/bramble/home.json": JSON.stringify({
          version: 3,
          checkpoint: { latest },
        }),
      },
      async (folder) => {
        process.env["HOME"] = folder;
        const directory = join(folder, "cabin", "home");
        const print = () => assert.fail("went on");
        await assert.rejects(init({ directory, yes: true, print }), expected);
        return existsSync(directory);
      },
    );

  it("does not take over a deployed cluster", async () => {
    const resources = [{ type: "pulumi:pulumi:Stack" }, { type: "bramble:host:Host" }];
    assert.equal(await initBeside({ resources }, /has a deployed stack home: copy its/), false);
  });

  it("starts again with a stack that has nothing", async () => {
    await initBeside({}, /went on/);
  });
});
