import assert from "node:assert/strict";
import { outputOf } from "../../../components/shared/run";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/** Runs programs in the SDK's own server for inline programs, without an engine. */
const prelude = `const { LanguageServer } = require("@pulumi/pulumi/automation/server");
const { RunRequest } = require("@pulumi/pulumi/proto/language_pb");
const { refuseLaterRuns } = require("./components/engine/inline");
// Without an engine, a failed run ends before the SDK's other promises report the same error.
process.on("unhandledRejection", (error) => { if (!/no changes made$/.test(error.message)) throw error; });
const run = (stack, program = () => {}, config = {}) => new Promise((resolve) => {
  const request = new RunRequest().setProject("bramble").setStack(stack);
  for (const key in config) request.getConfigMap().set("bramble:" + key, JSON.stringify(config[key]));
  new LanguageServer(program).run({ request }, (error) => resolve(error?.message.split(",")[0] ?? "ran"));
}).then(console.log);`;

/** The guard lasts as long as its process, so each test has one of its own. */
async function outcomes(steps: string): Promise<string[]> {
  const words = ["--require", "tsx/cjs", "--eval", `${prelude} (async () => { ${steps} })()`];
  return (await outputOf(process.execPath, words, { cwd: projectDirectory })).trim().split("\n");
}

describe("an inline program that loads Bramble with import()", () => {
  it("runs once, and stops later runs of Bramble's stacks only", async () => {
    const said = await outcomes(`await run("dns");
      await run("home", refuseLaterRuns);
      await run("home");
      await run("attic", undefined, { hosts: [{ address: "192.0.2.1" }] });
      await run("cloud", undefined, { cluster: { source: "existing" } });
      await run("dns", undefined, { hosts: ["www"], cluster: "home" });`);
    const refused = "Bramble runs inline only once in a process";
    assert.deepEqual(said, ["ran", "ran", refused, refused, refused, "ran"]);
  });

  it("is refused beside a run that has begun already", async () => {
    const said = await outcomes(`await run("attic", () => run("home", refuseLaterRuns));`);
    assert.deepEqual(said, ["Bramble cannot be imported while another inline program runs", "ran"]);
  });

  it("is refused if the SDK's runs cannot be seen", async () => {
    const [said = ""] = await outcomes(
      `await run("home", () => { delete globalThis.stackResource; refuseLaterRuns(); });`,
    );
    assert.equal(said, "With this Pulumi SDK");
  });
});
