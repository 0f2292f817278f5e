// Bramble's own client and the real kubectl, against a small server that fails as an API server does.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { apiAt } from "../../../../components/cluster/client.ts";
import { apiThrough, kubectlWith } from "../../../../components/cluster/kubectl";
import { outputOf } from "../../../../components/shared/run";
import { installKubernetes } from "../../../../lab/conda";
import { answers } from "../../../../operations/lib/kubectl/answers";
import { steppingClock } from "../../../support/clock";
import { withFolder } from "../../../support/folders";
import { kubeconfigOf } from "./states";

type Answer = (response: ServerResponse) => unknown;

const json = { "content-type": "application/json" };
const path = "/api/v1/namespaces/notes";

const status =
  (code: number, reason: string, message: string, headers = {}): Answer =>
  (response) =>
    response.writeHead(code, { ...json, ...headers }).end(
      JSON.stringify({
        kind: "Status",
        apiVersion: "v1",
        status: "Failure",
        code,
        reason,
        message,
      }),
    );

const reset: Answer = (response) => response.destroy();
const silence: Answer = () => undefined;
const starting: Answer = (response) => response.writeHead(503).end("starting");
const found: Answer = (response) =>
  response
    .writeHead(200, json)
    .end('{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"notes"}}');

const passing = {
  "a reset": reset,
  "no answer": silence,
  "half an answer": (response) =>
    response.writeHead(200, json).write("{", () => response.destroy()),
  "429": status(429, "TooManyRequests", "Too many requests"),
  "a new leader of etcd": status(500, "", "etcdserver: leader changed"),
  "502 of a proxy": (response) => response.writeHead(502).end("<html>Bad Gateway</html>"),
  "k3s that starts": starting,
  "504": status(504, "Timeout", "Timeout: request did not complete within the allotted timeout"),
} satisfies Record<string, Answer>;

/** A server that gives these answers in turn, and then finds the object. */
async function serve(folder: string, script: Answer[]) {
  const [key = "", cert = "", kubeconfig = ""] = ["key", "cert", "config"].map((name) =>
    join(folder, name),
  );
  const request =
    "req -x509 -newkey ed25519 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1";
  await outputOf("openssl", [...request.split(" "), "-keyout", key, "-out", cert]);
  const ca = readFileSync(cert);
  const server = createServer({ key: readFileSync(key), cert: ca }, (_request, response) =>
    (script.shift() ?? found)(response),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const config = kubeconfigOf(`https://127.0.0.1:${port}`);
  writeFileSync(
    kubeconfig,
    config.replace('"server"', `"certificate-authority":"${cert}","server"`),
  );
  const [clock, said] = [steppingClock(), new Array<string>()];
  const patience = { clock, tell: (line: string) => void said.push(line), mayBeOff: true };
  const kubectl = kubectlWith(kubeconfig, undefined, patience);
  const clients = {
    "Bramble's client": apiAt(() => ({ host: "127.0.0.1", port, ca }), patience),
    kubectl: apiThrough(kubectl, patience),
  };
  const stop = () => {
    server.close().closeAllConnections();
  };
  return { clients, kubectl, clock, said, stop };
}

const against =
  (script: Answer[], test: (found: Awaited<ReturnType<typeof serve>>) => Promise<void>) => () =>
    withFolder(async (folder) => {
      const [served, before] = [await serve(folder, script), process.env["PATH"] ?? ""];
      process.env["PATH"] = `${await installKubernetes()}:${before}`;
      await test(served).finally(() => {
        process.env["PATH"] = before;
        served.stop();
      });
    });

for (const client of ["Bramble's client", "kubectl"] as const) {
  describe(`a call of a slow API through ${client}`, () => {
    for (const [what, answer] of Object.entries(passing)) {
      it(
        `outlasts ${what}, and says so`,
        against([answer], async ({ clients, said }) => {
          assert.match((await clients[client](path, "PUT", {})) ?? "", /notes/);
          assert.match(said.join("\n"), /^waiting for the Kubernetes API: .+$/);
        }),
      );
    }

    it(
      "gives up after two minutes",
      against(Array<Answer>(99).fill(starting), async ({ clients, clock }) => {
        await assert.rejects(
          clients[client](path),
          /has not worked for 2 minutes .*\n→ run this again/,
        );
        assert.equal(clock.second, 120);
      }),
    );

    for (const [what, answer] of Object.entries({
      "403": status(403, "Forbidden", "no"),
      "a dead host's log": status(500, "", 'Get "https://pi:10250/containerLogs/a": no'),
    })) {
      it(
        `fails at once at ${what}`,
        against([answer], ({ clients }) => assert.rejects(clients[client](path), / no$/)),
      );
    }

    it(
      "tells at once that a cluster is off",
      against([], async ({ clients, clock, stop }) => {
        stop();
        await assert.rejects(clients[client](path), /the cluster is off/);
        assert.equal(clock.second, 0);
      }),
    );

    it(
      "waits for a cluster that has answered before",
      against([], async ({ clients, clock, stop }) => {
        await clients[client](path);
        stop();
        await assert.rejects(clients[client](path), /the cluster is off/);
        assert.equal(clock.second, 120);
      }),
    );
  });
}

describe("a command on a slow API", () => {
  const exists = status(409, "AlreadyExists", 'namespaces "notes" already exists');
  const create = ["create", "namespace", "notes"];

  it(
    "waits as long as `Retry-After` says",
    against([status(429, "", "", { "retry-after": "7" })], async ({ clients, clock }) => {
      await clients["Bramble's client"](path);
      assert.equal(clock.second, 7);
    }),
  );

  it(
    "takes an object that exists for its own only after a lost answer",
    against([reset, exists, exists], async ({ kubectl }) => {
      await assert.doesNotReject(kubectl(create));
      await assert.rejects(kubectl(create), /already exists/);
    }),
  );

  it(
    "begins although the API is silent, and then starts",
    against([silence, starting], async ({ kubectl, clock }) => {
      assert.equal(await answers(kubectl, clock), true);
    }),
  );
});
