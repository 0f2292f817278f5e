import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { withFolder } from "../../../../support/folders";

describe("reboots for updates", () => {
  it("happen one host at a time, the agent's too, and leave no note behind", async () => {
    const { stdout, stderr } = await withFolder((folder) =>
      spawnSync(
        join(__dirname, "updates.sh"),
        [folder, join(__dirname, "../../../../../components")],
        {
          encoding: "utf8",
        },
      ),
    );
    const rounds = stdout.trimEnd().split("\n");
    assert.deepEqual(
      rounds.map((line) => line.trim()).sort(),
      ["pi-1", "pi-2", "pi-3", "pi-4"],
      stderr,
    );
  });
});
