// Jaeger does not run here. A process that has mapped a file of the folder stands in for it.
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { traceLimitContainer } from "../../../components/platform/tracing/jaeger";

describe("trace-limit.sh", () => {
  let volume = "";
  let jaeger: ChildProcess;

  /** Runs one round of the container's command for a volume of 20Mi, and returns what it printed. */
  function round(): string {
    const [, , script = "", name = "", , limit = ""] = traceLimitContainer("20Mi").command;
    const single = script.replace(/sleep 10 &\n\s*wait \$!/, "exit");
    return execFileSync("busybox", ["sh", "-c", single, name, volume, limit], { encoding: "utf8" });
  }

  const writeTraces = (mebibytes: number) => {
    writeFileSync(join(volume, "keys", "000001.sst"), Buffer.alloc(mebibytes * 2 ** 20));
  };

  beforeEach(async () => {
    volume = mkdtempSync(join(tmpdir(), "bramble-traces-"));
    for (const name of ["keys", "values"]) mkdirSync(join(volume, name));
    // Badger's value log is a sparse file of 2 GiB.
    execFileSync("truncate", ["--size=2G", join(volume, "values", "000001.vlog")]);
    execFileSync("cp", ["/bin/sleep", join(volume, "keys")]);
    jaeger = spawn(join(volume, "keys", "sleep"), ["600"]);
    await once(jaeger, "spawn");
  });

  afterEach(() => {
    jaeger.kill();
    rmSync(volume, { recursive: true });
  });

  async function assertStartsAnew(): Promise<void> {
    assert.deepEqual(readdirSync(volume), []);
    assert.deepEqual(await once(jaeger, "exit"), [null, "SIGKILL"]);
  }

  it("leaves traces that fit, and Jaeger", async () => {
    writeTraces(17);
    assert.equal(round(), "");
    assert.deepEqual(readdirSync(volume), ["keys", "values"]);
    jaeger.kill("SIGTERM");
    assert.deepEqual(await once(jaeger, "exit"), [null, "SIGTERM"]);
  });

  it("deletes all traces before they outgrow the size, and ends Jaeger", async () => {
    writeTraces(19);
    assert.match(round(), /^deleted all \d+ KiB of traces: platform.tracing.storage is used up/);
    await assertStartsAnew();
  });

  it("finishes a deletion that was cut off", async () => {
    renameSync(join(volume, "keys"), join(volume, "keys.discarded"));
    round();
    await assertStartsAnew();
  });
});
