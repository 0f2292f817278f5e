import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../../../components/shared/run";
import { withFolder } from "../../../../support/folders";
import { ownCluster } from "../../../../support/program";
import { projectDirectory } from "../../../../../operations/lib/ownPackage";

const here = (path: string) => JSON.stringify(join(projectDirectory, path));

/** A user's unit test, whose own copy of the SDK sets the mocks of a real run. */
const unitTest = `
const { runtime } = require("./sdk");
const { plausibleOutputs } = require(${here("test/support/program.ts")});
const bramble = require(${here("node_modules/@pulumi/pulumi")});
const members = () => [bramble.Resource.callsites, bramble.log.debug, require(${here("node_modules/@pulumi/pulumi/runtime/debuggable")}).debuggablePromise];
const before = members();
require("node:net").Socket.prototype.connect = () => { throw new Error("it connects"); };
const types = new Set();
const newResource = (one) => (types.add(one.type), { id: "id", state: { ...one.inputs, ...plausibleOutputs(one) } });
runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "bramble", "home", false).then(async () => {
  runtime.setAllConfig(JSON.parse(process.env.CONFIG), ["bramble:sshPrivateKey"]);
  require(${here("index.ts")});
  await runtime.disconnect();
  const isPatched = members().some((one, index) => one !== before[index]);
  process.stderr.write("\\n" + JSON.stringify({ isPatched, hasRelease: types.has("kubernetes:helm.sh/v3:Release") }));
});`;

describe("the program under mocks of another copy of the SDK", () => {
  it("starts no program, connects nowhere, writes no file and patches nothing", () =>
    withFolder(async (folder) => {
      const modules = join(projectDirectory, "node_modules");
      cpSync(join(modules, "@pulumi/pulumi"), join(folder, "sdk"), { recursive: true });
      symlinkSync(modules, join(folder, "node_modules"));
      mkdirSync(join(folder, "bin"));
      for (const name of ["ssh", "pulumi", "kubectl", "curl", "sh"])
        writeFileSync(join(folder, "bin", name), `#!/bin/sh\n: >${name}-ran\n`, { mode: 0o755 });
      writeFileSync(join(folder, "Pulumi.home.yaml"), "config: {}\n");
      const before = readdirSync(folder);
      const sections = Object.entries(ownCluster).map(
        ([key, value]) => [`bramble:${key}`, JSON.stringify(value)] as const,
      );
      const config = { ...Object.fromEntries(sections), "bramble:sshPrivateKey": "key" };
      const args = ["--require", "tsx/cjs", "--eval", unitTest];
      const { code, stderr } = await run(process.execPath, args, {
        cwd: folder,
        environment: { PATH: join(folder, "bin"), CONFIG: JSON.stringify(config) },
      });
      assert.equal(code, 0, stderr);
      assert.equal(stderr.split("\n").at(-1), '{"isPatched":false,"hasRelease":true}');
      assert.deepEqual(readdirSync(folder), before);
    }));
});
