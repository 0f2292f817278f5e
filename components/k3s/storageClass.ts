import type { storage } from "@pulumi/kubernetes/types/input";
import { labelsOf } from "../shared/metadata";

/**
 * The default storage class of k3s, with volumes on a host's disk. It remains the cluster's
 * default. Deleting a claim deletes its data.
 */
const localClass = "local-path";

/** Same as `local-path`, but volumes are kept when their claim is deleted. */
export const retainingClass = "local-path-retain";

/**
 * Storage classes whose volumes are a directory on a single host and support only ReadWriteOnce.
 */
export const nodeLocalClasses: readonly string[] = [localClass, retainingClass];

/**
 * A storage class for the k3s provisioner with the reclaim policy `Retain`. When a claim is
 * deleted, manually, by Argo CD or with its namespace, the volume becomes `Released` and the
 * directory stays on the disk.
 *
 * @see https://kubernetes.io/docs/concepts/storage/persistent-volumes/#retain
 */
export function renderRetainingClass(): storage.v1.StorageClass {
  return {
    metadata: {
      name: retainingClass,
      labels: labelsOf(retainingClass),
      annotations: {
        description: "Folders on a host's disk that outlive their claims",
        // As in k3s's own class. The kubelet does not apply `fsGroup` to the default type,
        // `hostPath`.
        defaultVolumeType: "local",
      },
    },
    provisioner: "rancher.io/local-path",
    reclaimPolicy: "Retain",
    allowVolumeExpansion: true,
    // The directory is created on the pod's node, so the pod must be scheduled first.
    volumeBindingMode: "WaitForFirstConsumer",
  };
}
