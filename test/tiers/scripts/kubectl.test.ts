import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { scriptText } from "../../../components/remote/scripts";
import { installKubernetes } from "../../../lab/conda";
import { withFolder } from "../../support/folders";
import { finish, succeeded } from "../support/finish";

type Answer = (response: ServerResponse) => void;

const json =
  (body: object, code = 200): Answer =>
  (response) =>
    response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
const status = (code: number, reason: string, message: string) =>
  json({ apiVersion: "v1", kind: "Status", status: "Failure", code, reason, message }, code);

const node = { apiVersion: "v1", kind: "Node", metadata: { name: "a" } };
const found = json(node);
const reset: Answer = (response) => response.socket?.resetAndDestroy();
const silence: Answer = () => undefined;
const newLeader = status(500, "", "etcdserver: leader changed");
const exists = status(409, "AlreadyExists", 'nodes "a" already exists');
const missing = status(404, "NotFound", 'nodes "a" not found');

const discovery: Record<string, Answer> = {
  "/api": json({ versions: ["v1"] }),
  "/apis": json({ groups: [] }),
  "/api/v1": json({
    groupVersion: "v1",
    resources: [{ name: "nodes", singularName: "node", kind: "Node", verbs: ["get"] }],
  }),
};

/**
 * Runs shell with the real kubectl, on a clock that runs 30 s at each pause. The server gives these
 * answers in turn, and then stays with the last. Without any, its port is closed.
 */
async function run(shell: string, ...answers: Answer[]) {
  const kubectl = join(await installKubernetes(), "kubectl");
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const known = discovery[request.url?.split("?")[0] ?? ""];
      (known ?? answers[bodies.push(body) - 1] ?? answers.at(-1))?.(response);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  if (answers.length === 0) server.close();
  try {
    return await withFolder(async (folder) => {
      const script = `set -euo pipefail
        ${scriptText("kubectl.sh")}
        ln -s ${kubectl} ${folder}/k3s
        kubectl_command=(${folder}/k3s --kubeconfig /dev/null --cache-dir ${folder} --server http://127.0.0.1:${port})
        sleep() { SECONDS=$((SECONDS + 30)); }
        ${shell}`;
      const finished = await finish(["bash", "-c", script]);
      return { ...finished, bodies, waits: finished.stderr.match(/^waiting: /gm)?.length ?? 0 };
    });
  } finally {
    server.close().closeAllConnections();
  }
}

describe("kubectl.sh", () => {
  const create = `echo '${JSON.stringify(node)}' | kubectl create --validate=false --filename -`;
  const faults: Record<string, Answer> = {
    "a reset": reset,
    "a closed connection": (response) => response.socket?.end(),
    "a 429": status(429, "TooManyRequests", "later"),
    "a new leader of etcd": newLeader,
    "a webhook that restarts": status(500, "InternalError", "no endpoints available"),
    "a server that starts": status(503, "ServiceUnavailable", "apiserver not ready"),
    "a time-out": status(504, "Timeout", "request did not complete"),
  };
  for (const [name, fault] of Object.entries(faults)) {
    it(`outlasts ${name}, sends the same input again, and says once that it waits`, async () => {
      const result = await run(create, fault, fault, found);
      assert.equal(succeeded(result), "node/a created\n");
      assert.match(result.stderr, /^waiting: .*\n$/);
      assert.deepEqual(JSON.parse(result.bodies[2] ?? ""), node);
    });
  }

  it("ends a try that hangs, and repeats it", async () => {
    const result = await run("api_try_seconds=5 kubectl get node a --output name", silence, found);
    assert.equal(succeeded(result), "node/a\n");
  });

  it("does not print what a failed try has printed", async () => {
    const result = await run("kubectl get node a b --output name", found, newLeader, found);
    assert.equal(succeeded(result), "node/a\nnode/a\n");
  });

  it("gives up after two minutes, with kubectl's error", async () => {
    const { code, stderr, bodies } = await run(create, newLeader);
    assert.deepEqual([code, bodies.length], [1, 5]);
    assert.match(stderr, /^waiting: .*\nError from server: .*leader changed\n$/);
  });

  it("takes a write whose answer was lost for done", async () => {
    succeeded(await run(create, reset, exists));
    succeeded(await run("kubectl delete node a", reset, missing));
    const tainted = json({ ...node, spec: { taints: [{ key: "slow", effect: "NoSchedule" }] } });
    succeeded(await run("kubectl taint node a slow:NoSchedule-", tainted, reset, found));
  });

  it("fails at once for a clear no", async () => {
    const invalid = status(422, "Invalid", 'Node "a" is invalid: "i/o timeout" is no name');
    for (const no of [status(403, "Forbidden", "not allowed"), invalid, exists]) {
      const { code, bodies } = await run(create, no, found);
      assert.deepEqual([code, bodies.length], [1, 1]);
    }
  });

  it("waits for a k3s that restarts, but not for a stopped one, and not in a report", async () => {
    for (const [state, before, wanted] of [
      ["activating", "", 1],
      ["inactive", "", 0],
      ["activating", "report_outages;", 0],
    ] as const) {
      const { code, waits } = await run(
        `systemctl() { echo ${state}; }; ${before} kubectl get nodes`,
      );
      assert.deepEqual([code, waits], [1, wanted]);
    }
  });

  it("repeats neither a stream that broke nor a wait that has had its time", async () => {
    const program = `kubectl_command=(sh -c 'echo ran; sleep 1; echo "error: context deadline exceeded" >&2; exit 3')`;
    for (const call of ["exec a -- tar", "drain a --timeout=1s"]) {
      const { code, stdout, waits } = await run(`${program}; kubectl ${call}`);
      assert.deepEqual([code, stdout, waits], [3, "ran\n", 0]);
    }
  });
});
