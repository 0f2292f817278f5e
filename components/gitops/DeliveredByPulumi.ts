import { ComponentResource, type Resource } from "@pulumi/pulumi";

export const markerType = "bramble:workload:DeliveredByPulumi";

/**
 * Marks workloads that Pulumi deploys: each has this resource as `deletedWith`.
 *
 * When the configuration switches to Argo CD, this resource and the workloads are removed from the
 * program together. Pulumi then drops them from its state without deleting them in the cluster. If
 * only one app is turned off, this resource stays and the app is really deleted. Deleting the
 * namespace deletes everything.
 */
export class DeliveredByPulumi extends ComponentResource {
  constructor(name: string, parent: Resource) {
    super(markerType, name, {}, { parent });
    this.registerOutputs();
  }
}
