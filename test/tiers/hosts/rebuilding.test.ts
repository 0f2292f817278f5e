import { strict as assert } from "node:assert";
import { boot, powerCut } from "../../../lab/hosts";
import { fault } from "../support/faults";
import { clusterStack, clusterUp, podmanHost, replaceDisk, settledNodes, whole } from "./cluster";
import { when, asRoot, converge, lab, tryOn } from "./lab";
import { runningSince, webAnswer } from "./observe";
import { failure } from "../support/run";

/** What is the same as long as the cluster is the same. */
function clusterIdentity(through: string): Promise<string> {
  const path = "jsonpath={.metadata.uid}";
  return asRoot(through, `k3s kubectl get namespace kube-system --output '${path}'`);
}

async function sinceOf(names: readonly string[]): Promise<string[]> {
  return Promise.all(names.map(runningSince));
}

// As the Prometheus operator names it. Any other claim needs a backup, or the run is refused.
const claim = "prometheus-monitoring-prometheus-db-prometheus-monitoring-prometheus-0";
const volume = `/var/lib/rancher/k3s/storage/pvc-1_monitoring_${claim}`;

/** Makes a local-path volume of bramble-1, as its provisioner does. */
async function makeVolume(): Promise<void> {
  const object = {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "pvc-1" },
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      claimRef: { namespace: "monitoring", name: claim },
      hostPath: { path: volume, type: "DirectoryOrCreate" },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            {
              matchExpressions: [
                { key: "kubernetes.io/hostname", operator: "In", values: ["bramble-1"] },
              ],
            },
          ],
        },
      },
    },
  };
  await asRoot("bramble-2", `k3s kubectl apply --filename - <<'X'\n${JSON.stringify(object)}\nX`);
}

describe("rebuilding hosts of a cluster", () => {
  beforeEach(async () => {
    await clusterUp();
  });

  it("joins the survivors with the first server's fresh disk, and begins no second cluster", async () => {
    const others = ["bramble-2", "bramble-3", "bramble-4"];
    const identity = await clusterIdentity("bramble-2");
    const since = await sinceOf(others);
    await makeVolume();
    await replaceDisk("bramble-1");

    const { log } = await converge(clusterStack());

    assert.deepEqual(await settledNodes("bramble-2"), whole);
    assert.equal(await clusterIdentity("bramble-1"), identity);
    assert.deepEqual(await sinceOf(others), since);
    assert.equal(webAnswer(podmanHost), "hello\n");
    assert.match(log.join("\n"), /removed bramble-1 from the cluster/);
    const permit = await tryOn("bramble-1", "sudo test -e /var/lib/bramble/may-initialise");
    assert.equal(permit.code, 1);
    // Apps that do not run as root write there.
    assert.equal((await asRoot("bramble-1", `stat --format %a ${volume}`)).trim(), "777");
  });

  it(fault("power cut while a server joins", "the next run heals it"), async () => {
    await replaceDisk("bramble-3");
    const cut = async () => {
      await when("bramble-3", "test -d /var/lib/rancher/k3s/server/db/etcd/member");
      await powerCut(lab, "bramble-3");
      await boot(lab, "bramble-3");
    };
    let cutting: Promise<void> | undefined;
    const joining = clusterStack();
    const hooks = {
      "bramble-3-k3s": () => {
        cutting = cut();
      },
    };
    await failure(converge(joining, hooks));
    await cutting;

    await converge(joining);
    assert.deepEqual(await settledNodes(), whole);
  });
});
