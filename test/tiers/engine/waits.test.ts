import assert from "node:assert/strict";
import { join } from "node:path";
import { createWorkspace, update } from "./pulumi";

async function up(variables = {}) {
  const program = join(__dirname, "waitingProgram.ts");
  const workspace = await createWorkspace({ config: {}, secretKeys: [] }, undefined, program);
  return workspace.tryRun(update, { outside: true, variables }).finally(workspace.remove);
}

describe("a wait after a step, while the engine writes its state", () => {
  it("lets other steps go on, and holds back only what depends on it", async () => {
    const { code, said } = await up();
    assert.equal(code, 0, said);
    const lines = said.slice(0, said.lastIndexOf("Diagnostics:"));
    assert.match(lines, /release is ready[^]*user-of-release begins/);
    assert.match(lines, /app is ready[^]*user-of-app begins/);
  });

  it("comes to its end although the hook of another step fails", async () => {
    const { code, said } = await up({ FAILS: "true" });
    assert.notEqual(code, 0);
    assert.match(said, /app is undone[^]*another app is refused/);
  });
});
