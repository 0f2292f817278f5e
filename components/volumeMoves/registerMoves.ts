import * as pulumi from "@pulumi/pulumi";
import type { Config } from "../../config/schema";
import type { GuardedStack } from "../updates/GuardedRun";
import { keyOf } from "../updates/deployed";
import { eager } from "../updates/registerChangeGuard";
import { givenKeyring } from "../keyring/keysFile";
import type { Readiness } from "../cluster/rollout/Readiness";
import { runError } from "../engine/runError";
import { outside, valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import type { Claim } from "./claims";
import { VolumeMoves } from "./VolumeMoves";

type Survey = Awaited<ReturnType<VolumeMoves["survey"]>>;

const idle: Survey = { isDue: false, replaced: [] };

/**
 * A preview has not replaced the claims, so the API would refuse the dry run of their new class. An
 * unknown input makes the provider skip that dry run.
 */
function withUnknownVolume(
  stack: GuardedStack,
  survey: Promise<Survey>,
): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    if (!/:PersistentVolumeClaim(Patch)?$/.test(type)) return undefined;
    const { metadata, spec } = props as Partial<Claim>;
    const namespace = metadata?.namespace;
    if (!stack.namespaces.includes(namespace ?? "") || !Array.isArray(spec?.accessModes))
      return undefined;
    const volumeName = survey.then(({ replaced }) =>
      replaced.includes(keyOf({ metadata })) ? pulumi.runtime.unknownValue : spec.volumeName,
    );
    return { props: { ...props, spec: { ...spec, volumeName } }, opts };
  };
}

/** Registers the task that moves volumes. Returns the function that lets it run, and waits for it. */
export function registerMoves(config: Config, stack: GuardedStack) {
  let decide: (survey: Survey) => void;
  const survey = new Promise<Survey>((resolve) => (decide = resolve));
  const work: { due?: VolumeMoves | undefined; hasRun?: true } = {};
  if (outside()?.isPreview)
    pulumi.runtime.registerStackTransformation(withUnknownVolume(stack, survey));
  const task = new Task("move-volumes", {
    isDue: async () => (await survey).isDue,
    run: async () => {
      work.hasRun = true;
      await work.due?.run();
    },
    isPreviewed: true,
  });
  return async (readiness: Readiness): Promise<void> => {
    const [run, rollouts] = [readiness.outside, await readiness.rollouts];
    const watch = rollouts && { api: rollouts.api, tell: rollouts.tell, clock: eager };
    const isFirst = givenKeyring() === undefined;
    const moves = watch && new VolumeMoves(run, config, stack, watch, isFirst);
    const found = await (moves?.survey() ?? Promise.resolve(idle)).catch((error: unknown) => {
      const line = `whether a volume has to move is unknown, because ${(error as Error).message}`;
      if (!run.isPreview) throw runError(line);
      run.warn(line);
      return idle;
    });
    // The engine then skips every object of the cluster, and a new host may lack its data disk.
    if (found.isDue && !run.isPreview && !(await readiness.areHostsSetUp()))
      throw runError(
        "no volume is moved, because the hosts are not set up\n→ fix the error of the host, and run pulumi up again",
      );
    work.due = found.isDue ? moves : undefined;
    decide(found);
    const urn = await valueOf(task.urn);
    if (work.due && !work.hasRun)
      run.warn(`this run moves no volume; with --target, that needs the target ${urn ?? ""}`);
  };
}
