import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";

function loadUnder(version: string, file: string) {
  const program = `Object.defineProperty(process.versions, "node", { value: process.argv[1] });
    require(process.argv[2])`;
  const path = join(__dirname, "../../cli", file);
  return spawnSync(process.execPath, ["--eval", program, version, path], { encoding: "utf8" });
}

describe("the version of Node", () => {
  for (const file of ["ensureDependencies.cjs", "load.cjs"]) {
    it(`is refused in one line by ${file} if it is older than 26`, () => {
      const { status, stderr } = loadUnder("24.16.0", file);
      assert.match(
        stderr,
        /^Bramble needs Node\.js 26 or newer, but .* is 24\.16\.0: install .*\n$/,
      );
      assert.equal(status, 1);
    });
  }

  it("is taken without a word from 26 on", () => {
    for (const version of ["26.0.0", "100.1.0"]) {
      const { status, stderr } = loadUnder(version, "checkNode.cjs");
      assert.deepEqual({ status, stderr }, { status: 0, stderr: "" });
    }
  });
});
