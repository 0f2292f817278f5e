import type { storage } from "@pulumi/kubernetes/types/input";
import type { Config } from "../../../config/schema";
import { resources } from "../../shared/resources";

/** Name of the storage class for shared volumes. */
export const nfsStorageClass = "nfs-client";

/** `storage.nfs.generation`, on the class and on the volumes that have replaced lost ones. */
export const generationAnnotation = "bramble.dev/nfs-generation";

/** The class has these two settings too, so that `plan --against` can tell what they do. */
export const [stateAnnotation, discardAnnotation] = [
  "bramble.dev/nfs-state",
  "bramble.dev/discard-volumes",
];

type Nfs = NonNullable<Config["storage"]["nfs"]>;

export function csiDriverNfsValues() {
  const container = resources("5m", "8Mi", "100Mi");
  const driver = resources("5m", "16Mi", "300Mi");
  return {
    controller: {
      replicas: 1,
      // The snapshot CRDs are not installed, and the sidecar exits without them.
      enableSnapshotter: false,
      defaultOnDeletePolicy: "retain",
      resources: {
        csiProvisioner: container,
        csiResizer: container,
        livenessProbe: container,
        nfs: driver,
      },
    },
    node: {
      resources: { livenessProbe: container, nodeDriverRegistrar: container, nfs: driver },
    },
  };
}

/**
 * The storage class `nfs-client`. Its parameters are immutable, so a new server needs a new class.
 * Pulumi replaces the class; in a chart, the upgrade would fail. Existing volumes keep their
 * server.
 *
 * A volume's directory is named after its claim and kept when the claim is deleted, so that a claim
 * recreated after a rebuild finds its data.
 *
 * @param host address of the host that exports the path, if one of the stack's hosts does.
 * @see https://github.com/kubernetes-csi/csi-driver-nfs/blob/master/docs/driver-parameters.md
 */
export function renderNfsClass(
  nfs: Pick<Nfs, "server" | "host" | "path" | "mountOptions"> & Partial<Nfs>,
  host?: string,
) {
  const { server = host, path, mountOptions, generation = 1, state, discardVolumes = [] } = nfs;
  if (server === undefined) {
    throw new Error("bramble:storage.nfs: set `server`, or `host` to a host of this cluster");
  }
  const annotations = {
    ...(generation > 1 && { [generationAnnotation]: String(generation) }),
    ...(state === "gone" && { [stateAnnotation]: state }),
    ...(discardVolumes.length > 0 && { [discardAnnotation]: discardVolumes.join(" ") }),
  };
  return {
    metadata: {
      name: nfsStorageClass,
      ...(Object.keys(annotations).length > 0 && { annotations }),
    },
    provisioner: "nfs.csi.k8s.io",
    parameters: {
      server,
      share: path,
      subDir: "${pvc.metadata.namespace}/${pvc.metadata.name}",
      onDelete: "retain",
    },
    reclaimPolicy: "Retain",
    allowVolumeExpansion: true,
    mountOptions: [...mountOptions],
  } satisfies storage.v1.StorageClass;
}
