// Three clients decide whether a failed call of the Kubernetes API is repeated: client.ts by its
// status, and goErrors.ts and kubectl.sh by its words. This table holds them to the same answers.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { Agent, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { sendTo } from "../../../components/cluster/client";
import { transientIn } from "../../../components/cluster/goErrors";
import { Transient } from "../../../components/cluster/patience";
import { scriptText } from "../../../components/remote/scripts";

type Answer = readonly [code: number, reason: string, message: string];

const unavailable = (message: string): Answer => [503, "ServiceUnavailable", message];
const tooMany = (message: string): Answer => [429, "TooManyRequests", message];
const timeout = (message: string): Answer => [504, "Timeout", message];
const internal = (message: string): Answer => [500, "InternalError", message];
const ofEtcd = (message: string): Answer => [500, "", message];
const forbidden = (why: string): Answer => [403, "Forbidden", `pods "a" is forbidden: ${why}`];

const passing: readonly Answer[] = [
  // These are from k3s: pkg/cluster/router.go and pkg/util/apierrors.go.
  unavailable("starting"),
  unavailable("apiserver not ready"),
  // These are from k8s.io/apiserver.
  unavailable("apiserver is shutting down"),
  unavailable(
    "the request has been made before all known HTTP paths have been installed, please try again",
  ),
  tooMany("storage is (re)initializing"),
  tooMany("Too many requests, please try again later."),
  timeout("Timeout: request did not complete within the allotted timeout"),
  timeout("Timeout: request did not complete within requested timeout - context canceled"),
  timeout("Timeout: Too large resource version: 12, current: 10"),
  internal("Internal error occurred: resource quota evaluation timed out"),
  internal('Internal error occurred: failed calling webhook "a.io": no endpoints available'),
  forbidden("not yet ready to handle request"),
  forbidden("status unknown for quota: apps, resources: pods"),
  // These are from k8s.io/apimachinery, which also words the answers that have no `Status`.
  [
    500,
    "ServerTimeout",
    "The create operation against pods could not be completed at this time, please try again.",
  ],
  unavailable("the server is currently unable to handle the request (get pods)"),
  tooMany("the server has received too many requests and has asked us to try again later"),
  timeout(
    "the server was unable to return a response in the time allotted, but may still be processing the request",
  ),
  internal('an error on the server ("Bad Gateway") has prevented the request from succeeding'),
  // The API server passes these on from etcd: api/v3rpc/rpctypes/error.go.
  ofEtcd("etcdserver: leader changed"),
  ofEtcd("etcdserver: no leader"),
  ofEtcd("etcdserver: server stopped"),
  ofEtcd("etcdserver: too many requests"),
  ofEtcd("etcdserver: request timed out, possibly due to previous leader failure"),
  ofEtcd("etcdserver: rpc not supported for learner"),
  ofEtcd("rpc error: code = Unavailable desc = error reading from server: EOF"),
];

const refusals: readonly Answer[] = [
  forbidden("exceeded quota: apps"),
  [400, "BadRequest", 'admission webhook "a.io" denied the request: the database is starting'],
  [400, "BadRequest", 'admission webhook "a.io" denied the request: unknown phase: starting'],
  [422, "Invalid", 'Pod "starting" is invalid: spec.containers: Required value'],
  [413, "RequestEntityTooLarge", "Request entity too large: limit is 3145728"],
];

/** What Go's net and net/http say of a connection that broke. */
const broken = [
  "EOF",
  "unexpected EOF",
  "context deadline exceeded",
  "net/http: TLS handshake timeout",
  "net/http: request canceled (Client.Timeout exceeded while awaiting headers)",
  "dial tcp 192.0.2.1:6443: i/o timeout",
  "dial tcp 192.0.2.1:6443: connect: connection refused",
  "read tcp 192.0.2.2:1->192.0.2.1:6443: read: connection reset by peer",
  "read tcp 192.0.2.2:1->192.0.2.1:6443: read: connection timed out",
  // This is how macOS words the same error.
  "read tcp 192.0.2.2:1->192.0.2.1:6443: read: operation timed out",
  "write tcp 192.0.2.2:1->192.0.2.1:6443: write: broken pipe",
  "write tcp 192.0.2.2:1->192.0.2.1:6443: use of closed network connection",
  "http: server closed idle connection",
  "http2: client connection lost",
  "http2: client connection force closed via ClientConn.Close",
  "http2: server sent GOAWAY and closed the connection; LastStreamID=1, ErrCode=NO_ERROR",
  "stream error: stream ID 1; INTERNAL_ERROR; received from peer",
];

/** Only kubectl's usual line has the reason. Its `create` commands and the provider drop it. */
const linesOf = ([, reason, message]: Answer) => [
  `Error from server${reason && ` (${reason})`}: ${message}`,
  `error: failed to create configmap: ${message}`,
  `resource "a" was not successfully created by the Kubernetes API server: ${message}`,
];

const connectionLines = (cause: string) => [
  `Unable to connect to the server: ${cause}`,
  `error: Patch "https://192.0.2.1:6443/api/v1/nodes/a": ${cause}`,
];

/** Each of them returns the lines after which it would try again. */
const readers = {
  "goErrors.ts": (lines: readonly string[]) => lines.filter((line) => transientIn(line)),
  "kubectl.sh": (lines: readonly string[]) => {
    const script = `${scriptText("kubectl.sh")}kubectl_command=(kubectl)
      for line; do if is_passing 1 "$line"; then printf '%s\\n' "$line"; fi; done`;
    const printed = execFileSync("bash", ["-c", script, "bash", ...lines], { encoding: "utf8" });
    return printed.split("\n").slice(0, -1);
  },
};

/** The error of client.ts when a server gives this answer. */
async function errorAt([code, reason, message]: Answer): Promise<unknown> {
  const server = createServer((_request, response) =>
    response.writeHead(code).end(JSON.stringify({ kind: "Status", code, reason, message })),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const send = sendTo(() => ({ protocol: "http:", agent: new Agent(), host: "127.0.0.1", port }));
  return send("/api", "GET", undefined, 60)
    .catch((error: unknown) => error)
    .finally(() => server.close());
}

describe("an error of the Kubernetes API", () => {
  for (const [name, repeated] of Object.entries(readers)) {
    it(`is repeated by ${name} if it passes`, () => {
      const lines = [
        ...passing.flatMap(linesOf),
        ...broken.flatMap(connectionLines),
        "The connection to the server 192.0.2.1:6443 was refused - did you specify the right host or port?",
        "unexpected error when reading response body. Please retry. Original error: unexpected EOF",
      ];
      assert.deepEqual(repeated(lines), lines);
    });

    it(`is not repeated by ${name} if it is a refusal`, () => {
      const lines = [
        ...refusals.flatMap(linesOf),
        ...linesOf(ofEtcd("etcdserver: mvcc: database space exceeded")),
        ...connectionLines("tls: failed to verify certificate: x509: certificate has expired"),
      ];
      assert.deepEqual(repeated(lines), []);
    });
  }

  it("is repeated by client.ts only if it passes", async () => {
    for (const answer of [...passing, ...refusals]) {
      const [[code, , message], error] = [answer, await errorAt(answer)];
      assert.ok(String(error).endsWith(`${code} ${message}`), String(error));
      assert.equal(error instanceof Transient, passing.includes(answer), message);
    }
  });

  it("is found where k3s's `starting` stands alone or in a list, but not in a pod's words", () => {
    const ofK3s = [
      "starting",
      "1 error occurred:\n\t* starting\n\n",
      'cannot patch "a" with kind Service: starting && cannot patch "b" with kind Job: gone',
    ];
    const ofPods = ["Readiness probe failed: starting", "failed: starting container process"];
    assert.deepEqual(readers["goErrors.ts"]([...ofK3s, ...ofPods]), ofK3s);
  });
});
