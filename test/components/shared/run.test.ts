import assert from "node:assert/strict";
import { environmentOf, outputOf, run } from "../../../components/shared/run";

describe("running a program", () => {
  const own = {
    PATH: "/bin",
    AWS_PROFILE: "home",
    PULUMI_CONFIG_PASSPHRASE: "a",
    PULUMI_CONFIG_PASSPHRASE_FILE: "b",
    PULUMI_ACCESS_TOKEN: "c",
  };

  it("returns after its timeout although a child of the program lives on", async () => {
    const { code, stdout } = await run("sh", ["-c", "(sleep 3; echo late) & wait"], {
      timeoutSeconds: 0.2,
    });
    assert.deepEqual([code, stdout], [255, ""]);
  });

  it("hides the keys of the stack from everything but the Pulumi CLI", () => {
    assert.deepEqual(environmentOf("kubectl", { LC_ALL: "C" }, own), {
      PATH: "/bin",
      AWS_PROFILE: "home",
      LC_ALL: "C",
    });
    assert.deepEqual(environmentOf("pulumi", {}, own), own);
  });

  it("passes input, and tells how the program ended", async () => {
    const script = "cat; echo problem >&2; exit 3";
    assert.deepEqual(await run("sh", ["-c", script], { input: "text" }), {
      code: 3,
      stdout: "text",
      stderr: "problem\n",
    });
    await assert.rejects(outputOf("sh", ["-c", script]), { message: "sh: problem" });
  });

  it("says where a missing program comes from", async () => {
    await assert.rejects(run("kubectl", [], { environment: { PATH: "/nowhere" } }), {
      message: "kubectl is not on PATH: install https://kubernetes.io/docs/tasks/tools/",
    });
  });
});
