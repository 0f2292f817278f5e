import { strict as assert } from "node:assert";
import {
  missingObjects,
  type SavedObject,
  type SavedObjects,
} from "../../../../operations/cluster/backup/objects";

const object = (kind: string, name: string, more: Partial<SavedObject> = {}): SavedObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name, ...(kind !== "PersistentVolume" && { namespace: "shop" }) },
  ...more,
});

const volume = (name: string, spec: object): SavedObject =>
  object("PersistentVolume", name, {
    spec: {
      persistentVolumeReclaimPolicy: "Retain",
      claimRef: { namespace: "shop", name, uid: "1", resourceVersion: "2" },
      ...spec,
    },
  });

const claim = (name: string): SavedObject =>
  object("PersistentVolumeClaim", name, {
    metadata: {
      name,
      namespace: "shop",
      annotations: { "pv.kubernetes.io/bind-completed": "yes", note: "photos" },
    },
    spec: { volumeName: name, storageClassName: "any" },
  });

describe("the objects of a backup that a cluster lacks", () => {
  it("leaves out what exists and what pulumi up creates", () => {
    const labels = { "app.kubernetes.io/managed-by": "pulumi" };
    const saved: SavedObjects = {
      secrets: [object("Secret", "token"), object("Secret", "lost")],
      configmaps: [object("ConfigMap", "own", { metadata: { name: "own", labels } })],
      "deployments.apps": [object("Deployment", "web", { apiVersion: "apps/v1" })],
    };
    // The API may serve a resource in another version now.
    const present = [
      object("Secret", "token"),
      object("Deployment", "web", { apiVersion: "apps/v2" }),
    ];
    assert.deepEqual(missingObjects(saved, present), [object("Secret", "lost")]);
  });

  it("connects claims to volumes whose data outlives the cluster, and asks for new ones else", () => {
    const saved: SavedObjects = {
      persistentvolumes: [
        volume("nas", { nfs: {} }),
        volume("disk", { hostPath: {} }),
        volume("deleted", { nfs: {}, persistentVolumeReclaimPolicy: "Delete" }),
      ],
      persistentvolumeclaims: [claim("nas"), claim("disk"), claim("deleted"), claim("here")],
    };
    const present = [object("PersistentVolume", "here")];
    const found = missingObjects(saved, present);
    assert.deepEqual(
      found.map(({ kind, metadata, spec }) => [kind, metadata.name, spec?.["volumeName"]]),
      [
        ["PersistentVolume", "nas", undefined],
        ["PersistentVolumeClaim", "nas", "nas"],
        ["PersistentVolumeClaim", "disk", undefined],
        ["PersistentVolumeClaim", "deleted", undefined],
        ["PersistentVolumeClaim", "here", "here"],
      ],
    );
    assert.deepEqual(found[0]?.spec?.["claimRef"], { namespace: "shop", name: "nas" });
    assert.deepEqual(found[2]?.metadata.annotations, { note: "photos" });
  });
});
