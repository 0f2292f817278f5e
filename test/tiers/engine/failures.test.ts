import assert from "node:assert/strict";
import { join } from "node:path";
import { failureReport } from "../../../lab/pulumi/failure";
import { createWorkspace, update, type Workspace } from "./pulumi";

describe("the end of a failed run, with the Pulumi CLI", () => {
  let workspace: Workspace;

  before(async () => {
    const program = join(__dirname, "failingProgram.ts");
    workspace = await createWorkspace({ config: {}, secretKeys: [] }, undefined, program);
  });

  after(() => {
    workspace.remove();
  });

  for (const fault of ["hook", "task", "command", "input"]) {
    it(`has the cause and the next step of a failed ${fault}, and no trace of gRPC`, async () => {
      const options = { outside: true, variables: { CASE: fault } } as const;
      const { code, said } = await workspace.tryRun([...update, "--skip-preview"], options);
      assert.notEqual(code, 0, said);
      assert.doesNotMatch(said, /grpc|rpc error|UNAVAILABLE|failed to deliver|^ +at /im);
      // The stack's messages may be the last ones. Only the engine learns of a failed command.
      if (fault !== "command")
        assert.match(
          said,
          /^ +error: the disk is full\n +→ make room\n( +error: update failed\n)?\n/m,
        );
      assert.match(
        failureReport(said, "up.log"),
        /^pulumi up has failed: (Process exited .*\n)?the disk is full\n→ make room\nFix the cause, .*$/,
      );
    });
  }
});
