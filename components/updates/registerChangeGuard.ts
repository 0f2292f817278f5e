import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { Readiness } from "../cluster/rollout/Readiness";
import { outside, valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import { backUpBeforeDestroy } from "./backUpBeforeDestroy";
import type { DestroyedStack } from "./beforeDestroy";
import { ChangeGuard } from "./ChangeGuard";
import type { GuardedStack } from "./GuardedRun";
import { hasStorage } from "./ProgramApps";

/** Polls more often than `realClock`, because an app is down during some waits of an update. */
export const eager = { now: Date.now, pause: () => sleep(250) };

/** Registers the hooks of a {@link ChangeGuard}, and the resources that back up before a deletion. */
export function registerChangeGuard(stack: GuardedStack) {
  const run = outside();
  const guard = run && new ChangeGuard(run, stack);
  const resources: pulumi.Resource[] = [];
  if (guard) {
    run.beforeFailure = guard.endUpdates;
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
      if (guard) readiness.include(guard.finished());
      decide(watch !== undefined && guard?.apps.removed().some(hasStorage) === true);
      await valueOf(removal.urn);
    },
    /** @param destroyed unset if the stack has no backups. */
    beforeDestroy: (
      destroyed: pulumi.Output<DestroyedStack> | undefined,
      hasData: boolean,
    ): void => {
      backUpBeforeDestroy(destroyed, hasData, resources, parent);
    },
  };
}
