import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseState } from "../../../components/engine/state";
import { outputOf } from "../../../components/shared/run";
import { configureStack, type LabStack, pulumi } from "../../../lab/pulumi/stack";
import { pulumiEnvironment } from "../../../lab/pulumi/stack";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { stackIn } from "../support/engine";

/** With `fault`, an input of `second` fails, or Bramble loads a copy of the SDK of its own. */
const script = `const pulumi = require("@pulumi/pulumi");
const { LocalWorkspace } = require("@pulumi/pulumi/automation");
const { fault, command, options } = JSON.parse(process.argv[2]);
const make = (name, opts) => new pulumi.ComponentResource("a:b:C", name, {}, opts);
const fail = () => { throw new Error("no input"); };
async function program() {
  if (fault === "sdk") for (const file in require.cache) if (file.includes("@pulumi")) delete require.cache[file];
  require(${JSON.stringify(join(projectDirectory, "cli/load.cjs"))})("components/engine/inline").endInlineRunOnError();
  const first = make("first");
  make("second", { dependsOn: first.urn.apply(() => (fault ? fail() : [])) });
}
LocalWorkspace.selectStack({ stackName: "home", projectName: "bramble", program }, { workDir: __dirname })
  .then((stack) => stack[command](options))
  .then(() => "ran", String)
  .then(console.log);`;

describe("an inline run with an error, with the Pulumi CLI", () => {
  let stack: LabStack, deployed: string[];
  const urns = async () =>
    parseState(await pulumi(stack, ["stack", "export"]))
      .resources.map(({ urn }) => urn)
      .sort();
  const inline = (command: string, options: object, fault?: "input" | "sdk") =>
    outputOf(process.execPath, ["script.js", JSON.stringify({ command, options, fault })], {
      cwd: stack.folder,
      // The CLI that the lab builds has no version.
      environment: { ...pulumiEnvironment(stack), PULUMI_AUTOMATION_API_SKIP_VERSION_CHECK: "1" },
      timeoutSeconds: 120,
    });

  before(async () => {
    stack = await stackIn(mkdtempSync(join(tmpdir(), "bramble-inline-")), "home");
    await configureStack(stack, { config: {}, secretKeys: [] });
    writeFileSync(join(stack.folder, "script.js"), script);
    assert.equal(await inline("up", {}), "ran\n");
    deployed = await urns();
  });

  after(() => {
    rmSync(stack.folder, { recursive: true, force: true });
  });

  const target = ["urn:pulumi:home::bramble::a:b:C::second"];
  for (const [command, options] of [
    ["up", { target }],
    ["preview", { target }],
    ["up", { continueOnError: true }],
  ] as const) {
    it(`ends with the reason and deletes nothing: ${command} {${Object.keys(options).join()}}`, async () => {
      assert.match(await inline(command, options, "input"), /error: .*no input/);
      assert.deepEqual(await urns(), deployed);
    });
  }

  it("is refused if another copy of the SDK has started it", async () => {
    assert.match(await inline("up", {}, "sdk"), /started by Bramble's copy .*@pulumi\/pulumi@3\./);
    assert.deepEqual(await urns(), deployed);
  });
});
