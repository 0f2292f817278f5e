import assert from "node:assert/strict";
import { lacking, slotsOf, type Step, workflows } from "./support/workflows";
import { needing, program } from "./tiers/needs";
import { slots } from "./tiers/slots";
import { tiers } from "./tiers/tiers";

describe("the GitHub workflows", () => {
  // GitHub sets pipefail only where the shell is named.
  it("fail when a command fails whose output goes to tee", () => {
    for (const { file, defaults, jobs } of workflows) {
      for (const { run = "", shell } of Object.values(jobs).flatMap(({ steps }) => steps)) {
        if (!/\|\s*tee\b/.test(run)) continue;
        assert.equal(shell ?? defaults?.run.shell, "bash", `${file}: ${run}`);
      }
    }
  });

  const withSlots = workflows.flatMap(({ file, jobs }) =>
    Object.entries(jobs)
      .map(([name, job]) => ({ file, name, job, own: job.steps.flatMap(slotsOf) }))
      .filter(({ own }) => own.length > 0),
  );

  it("run every slot for a push, and test the package before they publish it", () => {
    const runBy = (wanted: string) =>
      withSlots.flatMap(({ file, own }) => (file === wanted ? own.map(({ name }) => name) : []));
    assert.deepEqual(new Set(runBy("ci.yml")), new Set(slots.map(({ name }) => name)));
    assert.ok(runBy("publish.yml").includes("package"));
  });

  for (const { file, name, job, own } of withSlots) {
    it(`install what the slots need in the job ${name} of ${file}`, () => {
      assert.deepEqual(lacking(job), []);
    });

    // GitHub ends a job without saying which test has hung.
    it(`leave the job ${name} of ${file} an hour to set up, and twice its slots' time`, () => {
      const each = own.map(({ minutes }) => minutes);
      const minutes = job.strategy?.matrix.slot ? Math.max(...each) : each.reduce((a, b) => a + b);
      const wanted = 60 + 2 * minutes;
      assert.ok(
        (job["timeout-minutes"] ?? 0) >= wanted,
        `set timeout-minutes to ${wanted} or more`,
      );
    });
  }

  it("would fail with a shallow clone, sudo's own PATH, or a tool that comes too late or for another slot", () => {
    const mamba = { uses: "mamba-org/setup-micromamba@v3" };
    const slot = (name: string) => ({ run: `sudo env "PATH=$PATH" bash .ci/run --slot ${name}` });
    const cases: readonly (readonly [Step[], string])[] = [
      [[{ uses: "actions/checkout@v5" }, mamba, slot("core")], "core: history"],
      [[mamba, { run: "sudo bash .ci/run --slot package" }], "package: root"],
      [[{ run: "npm run test:package" }, mamba], "package: micromamba"],
      [[{ ...mamba, if: "matrix.slot == 'core'" }, slot("package")], "package: micromamba"],
      [[mamba, slot("signatures")], "signatures: cosign"],
    ];
    for (const [steps, line] of cases) assert.deepEqual(lacking({ steps }), [line]);
  });
});

describe("the needs of a tier", () => {
  it("name only slots of that tier", () => {
    for (const [tier, { ofSlots }] of Object.entries(tiers)) {
      for (const name of Object.keys(ofSlots))
        assert.equal(slots.find((slot) => slot.name === name)?.tier, tier, name);
    }
  });

  it("stop only the slot that lacks a program, and name its package", () => {
    const { trouble } = needing([program("sh")], { one: [program("no-such-program", "tools")] });
    assert.deepEqual(
      [trouble(), trouble("other"), trouble("one")],
      [undefined, undefined, "install tools"],
    );
  });
});
