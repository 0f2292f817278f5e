import type * as pulumi from "@pulumi/pulumi";
import { overlaps, parseRange } from "../../../config/values/addresses";
import { readinessOf } from "../../cluster/ClusterProvider";
import { Objects } from "../../cluster/resume/objects";
import type { Inputs } from "../../engine/past";
import { patience } from "../../cluster/rollout/pods";

const rangesOf = ({ spec }: Inputs) =>
  spec?.addresses?.flatMap((range) => parseRange(range) ?? []) ?? [];

/** The pools that were removed from the stack file and overlap this one. */
export function overlappingPools(
  pool: Inputs,
  recorded: readonly Inputs[],
  wanted: readonly string[],
) {
  return recorded.filter(
    (former) =>
      !wanted.includes(former.metadata?.name ?? "") &&
      rangesOf(former).some((left) => rangesOf(pool).some((right) => overlaps(left, right))),
  );
}

/**
 * A hook that deletes the removed pools that overlap a pool, before Pulumi applies that pool.
 * Pulumi would delete them last, but MetalLB refuses overlapping pools, as after a rename.
 */
export function formerPoolsHook(pools: readonly { name: string }[], opts: pulumi.ResourceOptions) {
  const readiness = readinessOf(opts);
  if (readiness === undefined) return undefined;
  const { outside } = readiness;
  const recorded = (outside.past?.resources ?? []).flatMap(({ urn, inputs }) =>
    /:MetalLb\$.*:IPAddressPool::/.test(urn) ? (inputs ?? []) : [],
  );
  const wanted = pools.map(({ name }) => name);
  const deleteOverlapping = async ({ newInputs }: pulumi.ResourceHookArgs) => {
    const [pool, rollouts] = [newInputs as Inputs, await readiness.rollouts];
    for (const former of overlappingPools(pool, recorded, wanted)) {
      const [old, next] = [former, pool].map(({ metadata }) => metadata?.name ?? "");
      await outside.announce(
        `IPAddressPool ${old} overlaps ${next}, which takes its place: deleting it first`,
      );
      if (rollouts === undefined || outside.isPreview) continue;
      const objects = new Objects(rollouts.api);
      const leaving = {
        line: `IPAddressPool ${old} is still being deleted`,
        patience: patience.away,
      };
      await rollouts.until(`deleting the address pool ${old}`, async () =>
        (await objects.remove(former)) ? [leaving] : [],
      );
    }
  };
  return outside.hook("makes-room-for-pool", deleteOverlapping, { onDryRun: true });
}
