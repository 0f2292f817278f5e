import type { storage } from "@pulumi/kubernetes/types/input";
import { resources } from "../resources";

/** Name of the storage class for shared volumes. */
export const nfsStorageClass = "nfs-client";

/** Settings of the NFS CSI driver. */
export interface CsiDriverNfsSettings {
  /** Name or address of the NFS server. */
  readonly server: string;
  /** Exported directory. */
  readonly path: string;
  readonly mountOptions: readonly string[];
}

/** Values of the NFS CSI driver chart. */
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
 * The storage class `nfs-client`. Its parameters never change, so Pulumi replaces it for another
 * server; Helm would fail. Volumes keep the server they were made on.
 *
 * A volume's directory is named after its claim and kept when the claim is deleted, so that a claim
 * recreated after a rebuild finds its data.
 *
 * @see https://github.com/kubernetes-csi/csi-driver-nfs/blob/master/docs/driver-parameters.md
 */
export function renderNfsClass({ server, path, mountOptions }: CsiDriverNfsSettings) {
  return {
    metadata: { name: nfsStorageClass },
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
