import assert from "node:assert/strict";
import {
  clusterProblems,
  nodesOf,
  replicaCountsOf,
} from "../../../../operations/lib/inspect/inspect";
import { inspected } from "../../doctor/facts";
import { parseFacts } from "../../../../operations/lib/inspect/facts";

describe("operations/lib/inspect/inspect", () => {
  it("refuses a document that ended early", () => {
    assert.equal(parseFacts('{"started":1,"clusterId":"x"'), undefined);
    assert.equal(parseFacts('{"started":1}'), undefined);
  });

  it("reads nodes and workloads of any cluster from kubectl", () => {
    const metadata = { name: "one", namespace: "media" };
    const objects = [
      {
        kind: "Node",
        metadata: { name: "node-1", labels: { "node-role.kubernetes.io/control-plane": "" } },
        spec: { unschedulable: true },
        status: {
          conditions: [{ type: "Ready", status: "True" }],
          nodeInfo: { kubeletVersion: "v1.34.1" },
        },
      },
      { kind: "Deployment", metadata, spec: { replicas: 2 }, status: { readyReplicas: 1 } },
      { kind: "DaemonSet", metadata, spec: {}, status: { desiredNumberScheduled: 3 } },
    ];
    assert.deepEqual(nodesOf(objects), [
      {
        name: "node-1",
        role: "server",
        version: "v1.34.1",
        ready: true,
        voter: undefined,
        cordoned: true,
        maintenance: undefined,
      },
    ]);
    assert.deepEqual(replicaCountsOf(objects), [
      { name: "Deployment media/one", ready: 1, wanted: 2 },
      { name: "DaemonSet media/one", ready: 0, wanted: 3 },
    ]);
  });

  it("takes the votes from etcd, and from k3s's condition only what that proves", () => {
    const reasons = ["MemberNotLearner", "MemberIsLearner", "Unhealthy", "NotAMember"];
    const objects = reasons.map((reason, index) => ({
      kind: "Node",
      metadata: { name: reason, labels: { "node-role.kubernetes.io/control-plane": "true" } },
      status: { conditions: [{ type: "EtcdIsVoter", status: index ? "False" : "True", reason }] },
    }));
    const votes = (voters: readonly string[]) => {
      const members = voters.map((name) => ({ name, voter: true, healthy: true }));
      const etcd = { members, leader: true, bytes: null, quota: null, writes: [] };
      const facts = { objects: { items: objects }, etcd };
      const { inspection } = inspected({ "pi-1": facts, "pi-2": facts, "pi-3": facts });
      return inspection.nodes.map(({ voter }) => voter);
    };
    assert.deepEqual(votes([]), [true, false, undefined, undefined]);
    assert.deepEqual(votes(["Unhealthy", "NotAMember"]), [false, false, true, true]);
  });

  it("believes a server whose API answers, and names every problem", () => {
    assert.deepEqual(clusterProblems(inspected().inspection), []);
    const members = [
      { name: "pi-1", voter: true, healthy: true },
      { name: "pi-2", voter: true, healthy: false },
      { name: "pi-3", voter: false, healthy: true },
    ];
    const etcd = { members, leader: true, bytes: null, quota: null, writes: [] };
    const { inspection } = inspected({
      "pi-1": { objects: null, etcd: { ...etcd, members: [] } },
      "pi-2": { etcd },
      "pi-3": { objects: null },
      "pi-4": undefined,
    });
    assert.deepEqual(clusterProblems(inspection), [
      "pi-4: does not answer SSH at 10.69.1.14: is it on?",
      "pi-2 is not healthy in etcd",
      "pi-3 does not vote in etcd yet",
      "pi-4 is not Ready: see kubectl describe node pi-4",
    ]);
    const silent = { objects: null };
    const { inspection: down } = inspected({ "pi-1": silent, "pi-2": silent, "pi-3": silent });
    assert.deepEqual(clusterProblems(down), ["no server's API answers: run bramble doctor"]);
  });
});
