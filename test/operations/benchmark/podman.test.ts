import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { importApps } from "../../../operations/import/import";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import {
  type Benchmark,
  benchmarkApps,
  renderBenchmark,
  renderQuadlet,
} from "../../../operations/benchmark/podman";
import { withFakeStack } from "../../support/fakePulumi";

const host: Benchmark["host"] = {
  machine: "Raspberry Pi 4 Model B Rev 1.4",
  cores: 4,
  memory: 8 * 2 ** 30,
  system: "Debian GNU/Linux 13 (trixie), Linux 6.12",
  virtual: "none",
  k3s: "k3s version v1.36.3+k3s1",
  podman: "podman version 5.4.2",
  apps: 8,
  others: 0,
};

/** One round of each phase that has memory, in MiB. */
function rounds(...all: readonly (readonly [empty: number, k3s: number, podman: number])[]) {
  const row = { seconds: 30, cpu: 3_000_000, written: 0 };
  const of = (side: "k3s" | "podman", phase: "empty" | "idle", memory: number) => ({
    ...row,
    side,
    phase,
    memory: [memory * 2 ** 20],
  });
  return all.flatMap(([empty, k3s, podman]) => [
    of("k3s", "empty", empty),
    of("k3s", "idle", k3s),
    of("podman", "idle", podman),
  ]);
}

describe("bramble benchmark podman", () => {
  it("runs the same app in Podman: its unit imports as the row that it was made from", () =>
    withFakeStack(async ({ directory, target }) => {
      const [row = assert.fail()] = Object.values(benchmarkApps);
      const file = join(directory, "web.container");
      writeFileSync(file, renderQuadlet(row, 18_080));
      await importApps({ ...target, files: [file], replace: false, yes: true, offline: true });
      const { web } = readStackConfig("home", directory).apps;
      for (const key of ["image", "args", "port", "user"] as const) {
        assert.deepEqual(web?.[key], row[key]);
      }
    }));

  it("advises by the median of what was measured", () => {
    const phases = rounds([500, 980, 320], [480, 960, 400], [900, 1700, 330]);
    const text = renderBenchmark({ date: "2026-12-21", host, phases });
    // 500 + 60n MiB under k3s never meets 41n MiB under Podman.
    assert.match(text, /\*\*Podman needs less memory for any number of apps like these/);
    assert.match(
      text,
      /\| memory idle, MiB \| 500 \(480–900\) \| 980 \(960–1700\) \| 330 \(320–400\) \|/,
    );
    assert.doesNotMatch(text, /not k3s/);
  });

  it("names the number of apps at which both need the same memory, if there is one", () => {
    // 500 + 20n MiB against 50n MiB.
    const text = renderBenchmark({ date: "2026-12-21", host, phases: rounds([500, 660, 400]) });
    assert.match(text, /\*\*Podman needs less memory up to 16 apps like these/);
  });

  it("says plainly that a stand-in was measured", () => {
    const k3s = "stand-in v1.36.3+k3s0 (upstream Kubernetes 1.36.3, not k3s)";
    const text = renderBenchmark({
      date: "2026-12-21",
      host: { ...host, k3s },
      phases: rounds([500, 980, 320]),
    });
    assert.match(text, /\*\*This was not k3s\*\*/);
    const figures = text.slice(text.indexOf("| |"));
    assert.match(figures, /^\| \| stand-in without apps \| stand-in with apps \|/);
    assert.doesNotMatch(figures, /k3s/);
  });
});
