import { storage } from "./api";

export const node = (name: string, ready = "True", labels = {}, spec = {}) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, labels },
  spec,
  status: {
    conditions: [{ type: "Ready", status: ready, lastHeartbeatTime: "2026-01-01T09:00:00Z" }],
  },
});

export const server = (name: string, ready = "True") =>
  node(name, ready, { "node-role.kubernetes.io/etcd": "true" });

/** The heartbeat of a kubelet, from long ago. */
export const lease = (name: string) => ({
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name, namespace: "kube-node-lease" },
  spec: { renewTime: "2020-01-01T00:00:00.000000Z" },
});

/** Shell for the next heartbeat. */
export const renew = (name: string) =>
  `kubectl patch lease ${name} --namespace kube-node-lease --patch "spec: { renewTime: '$(date -u +%FT%T.%6NZ)' }" >/dev/null`;

export const password = (node: string) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: `${node}.node-password.k3s`, namespace: "kube-system" },
});

/** A volume of local-path, named after its claim. */
export const volume = (name: string, node: string, namespace = "apps", policy = "Delete") => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name },
  spec: {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    claimRef: { namespace, name, uid: "1" },
    persistentVolumeReclaimPolicy: policy,
    local: { path: `${storage}/${name}` },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] },
        ],
      },
    },
  },
});

export const claim = (name: string, namespace: string, movesWith?: string) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: {
    name,
    namespace,
    annotations: movesWith === undefined ? {} : { "bramble.dev/moves-with": movesWith },
  },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});

/** The job that saves a claim of `apps`; it has not run yet. */
export const backupJob = (claim: string, labels = {}) => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: {
    name: claim,
    namespace: "apps",
    labels: { "app.kubernetes.io/part-of": "app-backups", ...labels },
    annotations: { "bramble.dev/copies": claim },
  },
  spec: {
    schedule: "@daily",
    jobTemplate: {
      spec: {
        template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } },
      },
    },
  },
});
