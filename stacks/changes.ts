import * as pulumi from "@pulumi/pulumi";
import { setTimeout as sleep } from "node:timers/promises";
import { appsNamespace } from "../catalogue/network";
import { backUpBeforeDestroy } from "../components/backup/changes/backUpBeforeDestroy";
import { ChangeGuard } from "../components/backup/changes/ChangeGuard";
import type { Readiness } from "../components/cluster/rollout/Readiness";
import { outside, valueOf } from "../components/engine/outside";
import { Task } from "../components/engine/Task";
import type { Config } from "../config/schema";
import { stackWorkloads } from "../components/workloads/workloads";
import { dataNamespaces } from "../components/workloads/backups";
import { guardedStack, isData } from "../components/workloads/declaredApps";

/** Polls more often than `realClock`, because an app is down during some waits of an update. */
const eager = { now: Date.now, pause: () => sleep(250) };

/** Backs apps up before they are changed, removed or destroyed. Call it before all other transformations. */
export function guardChanges(config: Config) {
  const [world, guarded] = [outside(), guardedStack(config)];
  const guard = world && new ChangeGuard(world, guarded);
  const resources: pulumi.Resource[] = [];
  if (guard) {
    pulumi.runtime.registerStackTransformation(guard.transformation);
    pulumi.runtime.registerStackTransformation(({ resource }) => void resources.push(resource));
  }
  const parent = new pulumi.ComponentResource("bramble:backup:Changes", "changes");
  let decide: (isDue: boolean) => void;
  const isDue = new Promise<boolean>((resolve) => (decide = resolve));
  const removal = new Task(
    "backup-before-removal",
    {
      isDue: () => isDue,
      run: async () => guard?.beforeRemoval(),
      isPreviewed: true,
    },
    { parent },
  );
  return {
    versions: guard?.apps,
    /**
     * Runs before any change in the cluster: removing an app also removes the rights of its backup
     * job.
     */
    beforeChanges: async (readiness: Readiness): Promise<void> => {
      const rollouts = await readiness.rollouts;
      const watch = rollouts && { api: rollouts.api, tell: rollouts.tell, clock: eager };
      guard?.connect(watch, readiness.isSkipped ? undefined : rollouts);
      decide(watch !== undefined && guard !== undefined && guard.apps.removed().length > 0);
      await valueOf(removal.urn);
    },
    beforeDestroy: (kubeconfig: pulumi.Input<string> | undefined): void => {
      const [{ source, context }, { restorer }] = [config.cluster, guarded];
      const places = dataNamespaces(config).map(({ namespace }) => namespace);
      // An app whose only data is a database has no backup job in its own namespace.
      const namespaces =
        Object.keys(config.apps).length > 0 ? [...new Set([...places, appsNamespace])] : places;
      const stack = pulumi
        .output(kubeconfig ?? "")
        .apply((text) => ({ kubeconfig: text, source, context, restorer, namespaces }));
      const hasData = stackWorkloads(config).some(({ backedUp }) => backedUp.some(isData));
      backUpBeforeDestroy(places.length > 0 ? stack : undefined, hasData, resources, parent);
    },
  };
}
