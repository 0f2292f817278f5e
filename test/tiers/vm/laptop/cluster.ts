import { images } from "../../../../catalogue/images";
import { server } from "./parts";

/** The `config.yaml` of the laptop's only server. */
export const k3sSettings = {
  "cluster-init": true,
  token: "laptop-test-token",
  "node-ip": server.address,
  "protect-kernel-defaults": true,
  // An emulator is too slow to renew leases while everything starts.
  "kube-controller-manager-arg": ["leader-elect=false"],
  "kube-scheduler-arg": ["leader-elect=false"],
};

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
