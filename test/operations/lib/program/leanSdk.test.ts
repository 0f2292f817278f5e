import assert from "node:assert/strict";
import { run } from "../../../../components/shared/run";
import { projectDirectory } from "../../../../operations/lib/ownPackage";

/** leanSdk.ts changes the SDK for the rest of the process, so it runs in a child process. */
const inProcess = (program: string) =>
  run(process.execPath, ["--require", "tsx/cjs", "--eval", program], { cwd: projectDirectory });

describe("the SDK as `bramble plan` loads it", () => {
  it("still fails a program that is stuck, and loads no compiler", async () => {
    const { code, stdout, stderr } = await inProcess(`
      require("./operations/lib/program/leanSdk");
      console.log(require.resolve("typescript") in require.cache);
      require("@pulumi/pulumi/runtime/debuggable").debuggablePromise(new Promise(() => {}), "stuck");
    `);
    assert.deepEqual([code, stdout], [1, "false\n"]);
    assert.match(stderr, /1 promise was still active/);
  });

  it("still serializes the functions of dynamic providers", async () => {
    const { stdout, stderr } = await inProcess(`
      require("./operations/lib/program/leanSdk");
      require("@pulumi/pulumi").runtime.serializeFunction(() => 6 * 7).then(({ text }) => console.log(text));
    `);
    assert.match(stdout, /6 \* 7/, stderr);
  });
});
