import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { withFolder } from "../../../../support/folders";

async function timers(...how: string[]) {
  const components = join(__dirname, "../../../../../components");
  const { stdout, stderr } = await withFolder((folder) =>
    spawnSync(join(__dirname, "updates.sh"), [folder, components, ...how], { encoding: "utf8" }),
  );
  const lines = stdout.trimEnd().split("\n");
  return { lines: lines.map((line) => line.trim()).sort(), stderr };
}

describe("reboots for updates", () => {
  it("happen one host at a time, the agent's too, and leave no note behind", async () => {
    const { lines, stderr } = await timers();
    assert.deepEqual(lines, ["pi-1", "pi-2", "pi-3", "pi-4"], stderr);
  });

  it("leave an agent the turn that one server has won for it, when another gives way", async () => {
    const { lines, stderr } = await timers("contested");
    assert.deepEqual(lines, ["pi-2-rebooting", "pi-4-reboot", "pi-4-rebooting"], stderr);
  });
});
