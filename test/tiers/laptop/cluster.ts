import { images } from "../../../catalogue/images";
import { server } from "./parts";

/** The controllers that one pod does without. Each costs an emulator seconds to start. */
const idle = `garbagecollector resourcequota namespace horizontalpodautoscaling disruption daemonset
  statefulset job cronjob replicationcontroller endpoint endpointslicemirroring attachdetach podgc
  persistentvolume-binder persistentvolume-expander pv-protection pvc-protection ephemeral-volume
  ttl-after-finished csrsigning clusterrole-aggregation`.split(/\s+/);

/** The `config.yaml` of the laptop's only server. */
export const k3sSettings = {
  "cluster-init": true,
  token: "laptop-test-token",
  "node-ip": server.address,
  "protect-kernel-defaults": true,
  disable: ["coredns", "local-storage"],
  // Counting the objects of each kind every minute would keep an emulator busy.
  "kube-apiserver-arg": [
    "etcd-count-metric-poll-period=0",
    "feature-gates=SizeBasedListCostEstimate=false",
  ],
  // An emulator is too slow to renew leases while everything starts.
  "kube-controller-manager-arg": ["leader-elect=false", `controllers=-${idle.join(",-")}`],
  "kube-scheduler-arg": ["leader-elect=false"],
};

/** The environment of k3s, with fewer garbage collections and signals, which are slow to emulate. */
export const k3sEnvironment = "GOGC=400\nGODEBUG=asyncpreemptoff=1\n";

/** The pod's memory limit, in bytes. */
export const limit = 64 * 2 ** 20;

const name = "limited";
const container = {
  name,
  image: `${images.busybox.repository}:${images.busybox.tag}`,
  command: ["sleep", "infinity"],
  resources: { limits: { memory: String(limit) } },
};

/** A pod with its own account, because a cluster makes the default one only after a while. */
export const pod = {
  apiVersion: "v1",
  kind: "List",
  items: [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name },
      spec: { serviceAccountName: name, containers: [container] },
    },
  ],
};

const lease = {
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name: "k3s-etcd" },
  spec: { holderIdentity: "another-server", leaseDurationSeconds: 86_400 },
};

/**
 * The server with this lease removes the etcd members of deleted nodes, and ends if the API is silent
 * for 30 seconds, as an emulated one is. This script gives the lease away while the API server starts.
 */
export const giveLeaseAway = `tls=/var/lib/rancher/k3s/server/tls
  curl --silent --show-error --fail --retry 300 --retry-delay 3 --retry-all-errors --retry-max-time 900 \\
    --cacert $tls/server-ca.crt --cert $tls/client-admin.crt --key $tls/client-admin.key --connect-to ::127.0.0.2: \\
    --request PATCH --header Content-Type:application/apply-patch+yaml --data '${JSON.stringify(lease)}' \\
    'https://127.0.0.1:6443/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/k3s-etcd?fieldManager=test&force=true'`;
