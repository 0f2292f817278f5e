import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { valueOf } from "../../../components/engine/outside";
import { K3sCluster } from "../../../components/k3s/K3sCluster";
import { K3sIdentity } from "../../../components/k3s/K3sIdentity";
import { configOf, registriesOf } from "../../../components/k3s/plainCluster";
import { prepareHosts } from "../../../components/k3s/prepareHosts";
import { withRelease } from "../../../components/k3s/release";
import { runInProcess, withoutStackTraces } from "../../../operations/lib/program/inProcess";

/** The order in which the check of the cluster ends and the nodes' taints are set. */
async function eventsOf(host: object, k3s = {}) {
  const events: string[] = [];
  const hosts = [{ name: "pi-1", address: "10.77.0.11", role: "server", ...host } as const];
  const program = () => {
    const config = configOf("home", {
      hosts,
      ssh: { requireHostKeys: false },
      k3s,
      privateKey: "",
    });
    const identity = new K3sIdentity("home", config.k3s.rotation);
    const cluster: K3sCluster = new K3sCluster("home", {
      identity,
      hosts: prepareHosts(config, { sshPrivateKey: identity.clusterId }, identity.clusterId)
        .prepared,
      gone: [],
      k3s: withRelease(config.k3s, config.hosts),
      registries: registriesOf(config),
      beforeTaints: async () => {
        await valueOf(cluster.kubeconfig);
        // A real check asks the API, and so ends after the steps that do not wait for it.
        await setTimeout(500);
        events.push("checked");
      },
    });
  };
  const make = ({ name }: { name: string }) => {
    if (name === "node-labels") events.push("set");
    return Promise.resolve({});
  };
  const options = { stack: "s", config: {}, secretKeys: [], preview: true, make };
  await withoutStackTraces(() => runInProcess(program, options));
  return events;
}

describe("the taints of a cluster's nodes", () => {
  const taints = [{ key: "gpu", effect: "NoExecute" }];

  it("are set only after the check of what runs there, and labels alone do not wait", async () => {
    assert.deepEqual(await eventsOf({ taints }), ["checked", "set"]);
    assert.deepEqual(await eventsOf({ labels: { disk: "ssd" } }), ["set"]);
  });

  it("do not wait for a kubeconfig that is read after them", async () => {
    assert.deepEqual(await eventsOf({ taints }, { rotation: { certificates: 2 } }), ["set"]);
  });
});
