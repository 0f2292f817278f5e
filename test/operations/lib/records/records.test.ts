import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { recordRun, recordsOf } from "../../../../operations/lib/records/records";

const project = join(__dirname, "../../../..");

/** A program that is in the midst of a recorded phase, and says so. */
const program = (folder: string): string => `
  const { recordRun } = require("./operations/lib/records/records");
  void recordRun({ stack: "test", kind: "rebuild", nodes: ["pi-2"], directory: ${JSON.stringify(folder)} },
    (recorder) => recorder.phase("drain", () => {
      process.stdout.write("draining\\n");
      return new Promise((resolve) => setTimeout(resolve, 60000));
    }));
`;

describe("operations/lib/records/records", () => {
  let folder = "";
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-records-"));
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });

  async function recordAfter(signal: NodeJS.Signals) {
    const own = join(folder, signal);
    const args = ["--import", "tsx", "--eval", program(own)];
    const child = spawn(process.execPath, args, {
      cwd: project,
      stdio: ["ignore", "pipe", "inherit"],
    });
    await once(child.stdout, "data");
    child.kill(signal);
    const [code] = (await once(child, "exit")) as [number | null];
    const [run, ...more] = recordsOf("run", "test", own);
    assert.ok(run !== undefined && more.length === 0);
    return { code, run };
  }

  it("notes a run that its operator interrupted, and in what phase", async () => {
    const { code, run } = await recordAfter("SIGINT");
    assert.equal(code, 130);
    assert.equal(run.outcome, "interrupted");
    assert.equal(run.error, "SIGINT during drain");
    assert.ok(run.endedAt !== undefined);
  });

  it("leaves the record of a run that was killed as running", async () => {
    const { run } = await recordAfter("SIGKILL");
    assert.equal(run.outcome, "running");
    assert.equal(run.endedAt, undefined);
  });

  it("keeps the first line of an error that begins with an empty one", async () => {
    const start = { stack: "asked", kind: "failover", nodes: [], directory: folder } as const;
    // As when Ctrl-C ends a question.
    await assert.rejects(recordRun(start, () => Promise.reject(new Error("\nstopped"))));
    assert.equal(recordsOf("run", "asked", folder)[0]?.error, "stopped");
  });
});
