import assert from "node:assert/strict";
import { once } from "node:events";
import { linkSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { environmentOf } from "../../../components/shared/run";
import { agentProblem } from "../../../components/shared/sshAgent";
import { withFolder } from "../../support/folders";

describe("an ssh-agent that has ended", () => {
  it("is hidden from Pulumi or named with its fix, whether its socket is left or not", () =>
    withFolder(async (folder) => {
      const [removed, left] = [join(folder, "a"), join(folder, "b")];
      const agent = createServer().listen(removed);
      await once(agent, "listening");
      try {
        linkSync(removed, left);
        const own = { SSH_AUTH_SOCK: removed };
        assert.deepEqual(environmentOf("pulumi", {}, own), own);
        assert.equal(agentProblem("agent", own), undefined);
      } finally {
        agent.close();
      }
      assert.deepEqual(environmentOf("pulumi", {}, { SSH_AUTH_SOCK: left }), {});
      assert.match(agentProblem("key", { SSH_AUTH_SOCK: removed }) ?? "", /unset SSH_AUTH_SOCK$/);
      assert.match(agentProblem("agent", { SSH_AUTH_SOCK: left }) ?? "", /at .*\/b, .*ssh-add$/);
    }));

  it("is missed only by a stack that needs one", () => {
    assert.equal(agentProblem("key", { SSH_AUTH_SOCK: "" }), undefined);
    assert.match(agentProblem("agent", {}) ?? "", /no ssh-agent runs/);
  });
});
