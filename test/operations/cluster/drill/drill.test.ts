import { strict as assert } from "node:assert";
import {
  clusterState,
  isMet,
  losses,
  type ClusterState,
  targetsTable,
} from "../../../../operations/cluster/drill/drill";
import { failoverRefusal } from "../../../../operations/cluster/drill/failover";
import { inspectionOf, nodesOf } from "../../../../operations/lib/inspect/inspect";
import { inspected } from "../../doctor/facts";

interface Changes {
  readonly members?: readonly string[];
  readonly unhealthy?: readonly string[];
  readonly identity?: string;
  readonly ready?: number;
}

/** A cluster of servers with one app, and with changes. */
function cluster({
  members = ["pi-1", "pi-2", "pi-3"],
  unhealthy = [],
  identity = "a",
  ready = 2,
}: Changes = {}): ClusterState {
  const isHealthy = (name: string) => !unhealthy.includes(name);
  const objects = members.map((name) => ({
    kind: "Node",
    metadata: { name },
    status: { conditions: [{ type: "Ready", status: isHealthy(name) ? "True" : "Unknown" }] },
  }));
  return {
    inspection: {
      hosts: [],
      objects,
      nodes: nodesOf(objects),
      members: members.map((name) => ({ name, voter: true, healthy: isHealthy(name) })),
      failedCreations: [],
      releases: [],
    },
    identity,
    leader: "",
    holder: "",
    workloads: [{ name: "Deployment media/plex", ready, wanted: 2 }],
    apps: [],
  };
}

describe("operations/cluster/drill/drill", () => {
  it("finds out who leads, and where apps are reached", () => {
    const metadata = { name: "plex", namespace: "media" };
    const status = { loadBalancer: { ingress: [{ ip: "10.69.1.154" }] } };
    const items = [
      { kind: "Namespace", metadata: { name: "kube-system", uid: "1-2-3" } },
      { kind: "Lease", metadata: { name: "plndr-cp-lock" }, spec: { holderIdentity: "pi-2" } },
      {
        kind: "Service",
        metadata,
        spec: { ports: [{ port: 1900, protocol: "UDP" }, { port: 32400 }] },
        status,
      },
      { kind: "Service", metadata: { ...metadata, name: "internal" }, spec: {} },
      { kind: "Ingress", metadata, spec: { rules: [{ host: "plex.home.test" }] }, status },
    ];
    const { inspection } = inspected({ "pi-1": { objects: { items } }, "pi-2": undefined });
    const [first] = inspection.hosts;
    assert.ok(first !== undefined);
    const { identity, holder, apps } = clusterState(inspectionOf([first]));
    assert.deepEqual([identity, holder], ["1-2-3", "pi-2"]);
    assert.deepEqual(apps, [
      { name: "media/plex", address: "10.69.1.154", port: 32400 },
      { name: "media/plex", address: "10.69.1.154", host: "plex.home.test", port: 443 },
    ]);
  });

  it("names every node, vote and pod that is lost, and another cluster", () => {
    assert.deepEqual(losses(cluster(), cluster()), []);
    assert.deepEqual(losses(cluster(), cluster({ unhealthy: ["pi-2"], ready: 1 })), [
      "node pi-2 is not Ready",
      "pi-2 does not vote in etcd",
      "Deployment media/plex: 1 of 2 pods are ready",
    ]);
    assert.deepEqual(losses(cluster(), cluster({ identity: "b" })), ["this is another cluster"]);
    assert.deepEqual(losses(cluster(), cluster({ members: ["pi-1", "pi-2", "pi-3", "pi-9"] })), [
      "etcd has a new member pi-9",
    ]);
  });

  it("stops only a server that the others can spare", () => {
    const refusal = (server: string, changes?: Changes) =>
      failoverRefusal(server, cluster(changes)) ?? "";
    assert.equal(refusal("pi-1"), "");
    assert.match(refusal("pi-4"), /not a member of etcd/);
    assert.match(refusal("pi-1", { members: ["pi-1"] }), /needs three/);
    assert.match(refusal("pi-1", { members: ["pi-1", "pi-2"] }), /needs three/);
    assert.match(refusal("pi-1", { unhealthy: ["pi-3"] }), /since pi-3 is not healthy/);
  });

  it("judges a figure by its target", () => {
    const target = { name: "apiAwaySeconds", measured: 20, within: 20 };
    assert.equal(isMet(target), true);
    assert.match(targetsTable([target]), /^apiAwaySeconds +20\.0 +20 +met$/m);
    assert.match(targetsTable([{ ...target, measured: 20.1 }]), /20\.1 +20 +MISSED$/m);
  });
});
