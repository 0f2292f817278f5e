import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { parseConfig } from "../../../../config/read/parse";
import { installKubernetes } from "../../../../lab/conda";
import { withKubectl } from "../../../../operations/lib/kubectl/kubectl";
import { withFolder } from "../../../support/folders";
import { rows, type State } from "../../../support/stateRows";
import { withVariables } from "../../../support/variables";
import { answersIn, kubeconfigOf, states } from "./states";

/** What Pulumi, kubectl, ssh and Node say themselves. */
const raw = /^(pulumi|kubectl) .*: |^ssh: |^error: |^\s+at .*:\d+|output property|connect E/m;

for (const state of Object.keys(states) as State[]) {
  const cases = Object.entries(rows).flatMap(([line, row]) => {
    const expected = typeof row === "string" ? row : row[state];
    return typeof expected === "string" ? [] : { line, expected };
  });

  describe(`in the state "${state}"`, () => {
    let found: Awaited<ReturnType<typeof answersIn>>;

    before(async () => {
      found = await answersIn(
        state,
        cases.map(({ line }) => line),
      );
    });

    for (const { line, expected } of cases) {
      it(`bramble ${line}`, () => {
        const answer = found.answers.get(line) ?? assert.fail();
        // Commands that run the program print its warnings about the stack file.
        const said = answer.said.replaceAll(/^warning: .*\n/gm, "");
        assert.match(said, expected[1]);
        assert.equal(answer.code, expected[0], said);
        assert.doesNotMatch(said, raw);
        assert.doesNotMatch(said, /failover\.md/);
      });
    }

    it("no command changes the stack file", () => {
      assert.equal(found.isEdited, false);
    });
  });
}

describe("an API that takes the connection", () => {
  const path = process.env["PATH"] ?? "";
  before(async () => (process.env["PATH"] = `${await installKubernetes()}:${path}`));
  after(() => (process.env["PATH"] = path));

  /** What a command gets from the real kubectl. */
  const asked = (server: Server) =>
    withFolder(async (folder) => {
      await once(server.listen(0, "127.0.0.1"), "listening");
      const kubeconfigPath = join(folder, "kubeconfig");
      const { port } = server.address() as AddressInfo;
      writeFileSync(kubeconfigPath, kubeconfigOf(`http://127.0.0.1:${String(port)}`));
      const { draft } = parseConfig({ cluster: { source: "existing", kubeconfigPath } });
      const work = () => Promise.resolve("it goes on");
      return withKubectl("home", draft ?? assert.fail(), folder, work)
        .catch(String)
        .finally(() => {
          server.close();
        });
    });

  const answering = (status: number) =>
    createHttpServer((_request, response) => response.writeHead(status).end());

  it("is down if it stays silent for two minutes, or not ready as while k3s starts", async () => {
    const servers = [createServer((socket) => socket.resume()), answering(503)];
    for (const said of await Promise.all(servers.map(asked)))
      assert.match(said, /does not answer: check/);
  });

  it("is not down if it only forbids the question", () =>
    withFolder((folder) => {
      // A stand-in for the CLI, whose state names no cluster.
      const engine = join(folder, "pulumi");
      writeFileSync(engine, `#!/bin/sh\necho '{"deployment":{}}'`, { mode: 0o755 });
      return withVariables({ BRAMBLE_ENGINE: engine }, async () => {
        assert.equal(await asked(answering(403)), "it goes on");
      });
    }));
});
