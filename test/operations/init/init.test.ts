import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { dnsLabel } from "../../../config/values/fields";
import { useStack } from "../../../operations/lib/pulumi/stackName";
import { init, stackNameFor } from "../../../operations/init/init";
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

describe("the name of a new stack", () => {
  after(() => useStack("home"));

  it("comes from any folder that has a letter or a digit", async () => {
    const names = ["Homelab", "my_lab", ".Zoë's Pis ", "a--b"].map(stackNameFor);
    assert.deepEqual(names, ["homelab", "my-lab", "zoe-s-pis", "a--b"]);
    assert.throws(() => stackNameFor("/home/家"), /"家" gives no name .* --stack home$/);
    const isValid = (rest: string) =>
      dnsLabel.safeParse(stackNameFor(`X${rest.replaceAll("/", "")}`)).success;
    await fc.assert(fc.property(fc.string({ maxLength: 200, size: "max" }), isValid), { seed: 1 });
  });

  it("has no organization in a folder with a local state", () =>
    withFiles({ "Pulumi.yaml": "backend: { url: file://~/state }" }, async (directory) => {
      const options = { directory, stack: "acme/home", yes: true, print: () => assert.fail() };
      await assert.rejects(init(options), /--stack acme\/home: .* has no organizations/);
      assert.equal(existsSync(join(directory, "Pulumi.home.yaml")), false);
    }));
});

describe("bramble init and backups", () => {
  it("refuses a wrong --backups before it makes anything", () =>
    withFiles({}, async (folder) => {
      const directory = join(folder, "home");
      const options = { directory, yes: true, backups: "nas.lan", print: () => assert.fail() };
      await assert.rejects(init(options), /^Error: --backups: write server:\/path/);
      assert.equal(existsSync(directory), false);
    }));
});
