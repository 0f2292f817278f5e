import assert from "node:assert/strict";
import { join } from "node:path";
import { parseState } from "../../../components/engine/state";
import { createWorkspace, update, type Workspace } from "./pulumi";

describe("a run with --continue-on-error, with the Pulumi CLI", () => {
  let workspace: Workspace;
  const pulumi = (args: readonly string[], variables = {}) =>
    workspace.tryRun(args, { outside: true, variables });
  const names = async () =>
    parseState((await pulumi(["stack", "export"])).said)
      .resources.map(({ urn }) => urn.split("::").at(-1))
      .sort();

  /** Runs a command that must fail, and returns what it has printed. */
  async function failing(args: readonly string[], variables: object): Promise<string> {
    const { code, said } = await pulumi(args, variables);
    assert.notEqual(code, 0, said);
    return said;
  }
  const up = (fault: string) =>
    failing([...update, "--skip-preview", "--continue-on-error"], { CASE: fault });

  before(async () => {
    const program = join(__dirname, "guardedProgram.ts");
    workspace = await createWorkspace({ config: {}, secretKeys: [] }, undefined, program);
    const { code, said } = await pulumi([...update, "--skip-preview"]);
    assert.equal(code, 0, said);
  });

  after(() => {
    workspace.remove();
  });

  for (const [fault, title, cause] of [
    ["backup", "its last backup", /notes is not removed, because the backup .*the disk is full/],
    ["move", "the move of a volume", /in spite of --continue-on-error: .*the disk is full/],
    ["host", "a host that volumes would move to", /no volume is moved, because the hosts are not/],
    ["task", "a task that nothing waits for", /in spite of --continue-on-error: no luck/],
  ] as const) {
    it(`removes no app if ${title} has failed`, async () => {
      assert.match(await up(fault), cause);
      assert.ok((await names()).includes("notes"));
    });
  }

  it("goes on after another failure, but proves no destination with the former credentials", async () => {
    await up("credentials");
    const left = await names();
    assert.deepEqual([left.includes("notes"), left.includes("proof")], [false, false]);
  });

  for (const [flags, variables] of [
    [["--continue-on-error"], {}],
    [[], { PULUMI_CONTINUE_ON_ERROR: "true" }],
    [[], {}],
  ] as const) {
    it(`destroys nothing if the backup has failed: ${[...flags, ...Object.keys(variables)].join() || "without the flag"}`, async () => {
      const before = await names();
      const said = await failing(["destroy", "--yes", "--skip-preview", ...flags], variables);
      assert.deepEqual(await names(), before);
      assert.match(said, /Nothing is destroyed, because the backup before it has failed/);
    });
  }
});
