import type { storage } from "@pulumi/kubernetes/types/input";
import { labelsOf } from "../shared/metadata";
import { retainingClass } from "../../catalogue/storageClasses";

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
