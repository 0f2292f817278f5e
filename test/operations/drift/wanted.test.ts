import assert from "node:assert/strict";
import { hostChecks, unnamedObjects, wantedCluster } from "../../../operations/drift/wanted";
import { runCheck, secretCheck } from "../../../operations/lib/inspect/inspect";
import type { Registration } from "../../../operations/lib/program/inProcess";
import { shownAs } from "../../../operations/lib/program/values";

const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
const scripts = "/usr/local/lib/bramble";

function registration(changes: Partial<Registration>): Registration {
  return {
    urn: `urn:pulumi:home::bramble::command:remote:Command::${changes.name ?? "x"}`,
    type: "command:remote:Command",
    name: "x",
    custom: true,
    parent: undefined,
    provider: undefined,
    deletedWith: undefined,
    aliases: [],
    dependsOn: [],
    inputs: {},
    shown: {},
    secretInputs: [],
    additionalSecretOutputs: [],
    ignoreChanges: [],
    protect: false,
    retainOnDelete: false,
    ...changes,
  };
}

function command(name: string, create: string, more: Partial<Registration> = {}): Registration {
  const { inputs, ...rest } = more;
  const connection = { host: "10.0.0.1" };
  return registration({ name, inputs: { connection, create, ...inputs }, ...rest });
}

const password = "urn:pulumi:home::bramble::random:index/randomPassword:RandomPassword::token";
const uuid =
  "urn:pulumi:home::bramble::bramble:k3s:K3sIdentity$random:index/randomUuid:RandomUuid::cluster-id";

const checksOf = (registrations: readonly Registration[]) =>
  hostChecks(registrations).checks.map(({ check }) => check);

describe("operations/drift/wanted", () => {
  it("checks a file with the script that writes it and its content", () => {
    const create = `sudo -n timeout --kill-after=10 60 ${scripts}/file.sh converge --path '/etc/a b' --mode 0600 # 0123`;
    assert.deepEqual(checksOf([command("config", create, { inputs: { stdin: "a: 1\n" } })]), [
      runCheck("file.sh check --path '/etc/a b' --mode 0600 # 0123", "a: 1\n"),
    ]);
  });

  it("never sends a secret to a host", () => {
    const create = `${scripts}/file.sh converge --path /etc/token --mode 0600`;
    const generated = command("generated", create, {
      inputs: { stdin: unknown },
      dependsOn: [password],
    });
    const configured = command("configured", create, {
      inputs: { stdin: "hunter2" },
      secretInputs: ["stdin"],
    });
    const check = secretCheck("file.sh check --path /etc/token --mode 0600");
    assert.deepEqual(checksOf([generated, configured]), [check, check]);
    const other = command("other", `${scripts}/s3.sh converge`, {
      inputs: { stdin: "hunter2" },
      secretInputs: ["stdin"],
    });
    assert.deepEqual(hostChecks([other]), { checks: [], uncompared: ["other"] });
  });

  it("uses the cluster id that the host has", () => {
    const create = `${scripts}/k3s.sh converge --role server`;
    const k3s = command("k3s", create, { inputs: { stdin: unknown }, dependsOn: [uuid] });
    assert.deepEqual(checksOf([k3s]), [runCheck("k3s.sh check --role server")]);
  });

  it("ignores commands that converge nothing, and does not heal those with a delete", () => {
    const none = command("membership", `${scripts}/k3s-node.sh none`);
    const removable = command("removable", `${scripts}/x.sh converge`, {
      inputs: { delete: "rm" },
    });
    assert.deepEqual(
      hostChecks([none, removable]).checks.map(({ name, urn }) => [name, urn]),
      [["removable", undefined]],
    );
  });

  it("wants of a Secret only its keys, with those that pods read", () => {
    const secret = registration({
      type: "kubernetes:core/v1:Secret",
      name: "s",
      inputs: { stringData: { own: "hunter2" } },
      shown: {
        apiVersion: "v1",
        kind: "Secret",
        stringData: shownAs.secret,
        metadata: { name: "s", namespace: "media" },
      },
    });
    const env = [{ name: "KEY", valueFrom: { secretKeyRef: { name: "s", key: "read" } } }];
    const shown = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "d", namespace: "media", annotations: { sum: shownAs.unknown } },
      spec: { env, list: [1, shownAs.secret] },
    };
    const app = registration({ type: "kubernetes:apps/v1:Deployment", name: "d", shown });
    const { objects, secrets } = wantedCluster([secret, app]);
    assert.deepEqual(
      secrets.map(({ name, namespace, keys }) => [name, namespace, keys]),
      [["s", "media", ["own", "read"]]],
    );
    assert.deepEqual(objects[0]?.body, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "d", namespace: "media", annotations: {} },
      spec: { env },
    });
  });

  it("names the objects whose name or namespace only the state knows, and compares none of them", () => {
    const type = "kubernetes:core/v1:ConfigMap";
    const metadata = { name: "b", namespace: shownAs.unknown };
    const all = [
      registration({ type, name: "a", shown: { kind: "ConfigMap" } }),
      registration({ type, name: "b", shown: { kind: "ConfigMap", metadata } }),
      registration({ type: "kubernetes:helm.sh/v4:Chart", name: "c", custom: false }),
    ];
    assert.deepEqual(wantedCluster(all).objects, []);
    const labels = unnamedObjects(all).map((line) => line.split(":")[0]);
    assert.deepEqual(labels, ["ConfigMap a", "ConfigMap b", "Chart c"]);
  });

  it("leaves out what only counts at the start, such as the replicas that an autoscaler changes", () => {
    const manifest = {
      ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "d", namespace: "apps" } },
      spec: { replicas: 2, paused: false },
    };
    const app = registration({ type: "kubernetes:apps/v1:Deployment", shown: manifest });
    const { objects } = wantedCluster([{ ...app, ignoreChanges: ["spec.replicas"] }]);
    assert.deepEqual(objects[0]?.body["spec"], { paused: false });
  });
});
