import { ofKind, qualifiedName, type StoredObject } from "../../../components/cluster/objects";
import { stackWorkloads } from "../../../components/workloads/workloads";
import { manualPage } from "../../../config/problems/manual";
import type { Config } from "../../../config/schema";
import type { Outage } from "./outages";

/** The enabled apps of the stack file that have nothing in the cluster to run them. */
export function missingApps(objects: readonly StoredObject[], config: Config): Outage[] {
  // Any kind counts: an app whose `schedule` was just edited still runs as it did before.
  const present = new Set(
    ofKind(objects, "Deployment", "StatefulSet", "CronJob").map(qualifiedName),
  );
  return stackWorkloads(config).flatMap(({ namespace, pods, service, isOfPlatform }) =>
    pods.flatMap(({ app, controller, application }) => {
      // Only its chart knows what a release or a service consists of.
      if (controller === undefined || service !== undefined || isOfPlatform) return [];
      if (present.has(controller.replace(/^\w+/, namespace))) return [];
      const cause = `${app} is missing: the namespace ${namespace} has no ${controller}`;
      const fix =
        application === undefined
          ? "`pulumi up --refresh` creates it"
          : `push its manifests, and sync ${application} in Argo CD; see ${manualPage("gitops.md")}`;
      return { cause, fix, isFailure: true, stops: [] };
    }),
  );
}
