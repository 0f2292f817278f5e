import { strict as assert } from "node:assert";
import { imageReference, images } from "../../../catalogue/images";
import { renderRetainingClass } from "../../../components/k3s/storageClass";
import { retainingClass } from "../../../catalogue/storageClasses";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { clusterUp } from "./cluster";
import { asRoot } from "./lab";

const host = "bramble-1";
const kubectl = (words: string) => asRoot(host, `k3s kubectl --namespace volumes ${words}`);

/** The class as earlier releases made it, without a type of volume. */
const formerClass = "former-retain";
const classes = ["local-path", retainingClass, formerClass];

/** A claim of each class, named after it, and a pod that writes a file into all of them. */
const objects = [
  { kind: "Namespace", metadata: { name: "volumes" } },
  { kind: "ServiceAccount", metadata: { name: "writer" } },
  {
    ...renderRetainingClass(),
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: formerClass },
  },
  ...classes.map((name) => ({
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: {
      storageClassName: name,
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Mi" } },
    },
  })),
  {
    kind: "Pod",
    metadata: { name: "writer" },
    spec: {
      serviceAccountName: "writer",
      restartPolicy: "Never",
      nodeSelector: { "kubernetes.io/hostname": host },
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 1000,
        runAsGroup: 1000,
        fsGroup: 2000,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "writer",
          image: imageReference(images.busybox),
          command: ["touch", ...classes.map((name) => `/${name}/file`)],
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
          volumeMounts: classes.map((name) => ({ name, mountPath: `/${name}` })),
        },
      ],
      volumes: classes.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    },
  },
].map((object) => ({ apiVersion: "v1", ...object }));

/** The group of the file in each volume that Bramble's scripts find on the host, by its claim. */
async function groups(): Promise<Record<string, string>> {
  const rows = await asRoot(
    host,
    `cd /usr/local/lib/bramble; . ./lib.sh; . ./kubectl.sh; . ./volumes.sh
     volumes_of ${host} | while read -r claim path _; do echo "\${claim#*/} $(stat -c %g "$path/file")"; done`,
  );
  const pairs = rows.trim().split("\n");
  return Object.fromEntries(pairs.map((row) => row.split(" ") as [string, string]));
}

describe("volumes on a host's disk", () => {
  inTurn();
  before(async () => {
    await clusterUp();
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
    await kubectl(`create --filename - <<'END'\n${list}\nEND`);
    await kubectl("wait pod/writer --for 'jsonpath={.status.phase}=Succeeded' --timeout 180s");
  });

  after(async () => {
    await kubectl("delete namespace volumes");
    await kubectl(`delete storageclass ${formerClass}`);
    await kubectl("delete persistentvolumes --all");
    await asRoot(host, "rm -r /var/lib/rancher/k3s/storage");
  });

  it("get the pod's fsGroup, but for those that an earlier release has made", async () => {
    const wanted = { "local-path": "2000", [retainingClass]: "2000", [formerClass]: "1000" };
    assert.deepEqual(await groups(), wanted);
  });

  it("outlive their claims if their class retains", async () => {
    await kubectl("delete pods,persistentvolumeclaims --all");
    const phases = "get persistentvolumes --output 'jsonpath={.items[*].status.phase}'";
    await eventually(async () => (await kubectl(phases)) === "Released Released");
    assert.deepEqual(await groups(), { [retainingClass]: "2000", [formerClass]: "1000" });
    assert.doesNotMatch(await asRoot(host, "ls /var/lib/rancher/k3s/storage"), /_local-path$/m);
  });
});
