// Finds the running pods that a new taint would keep from their volumes. It only reads.
import type { core } from "@pulumi/kubernetes/types/output";
import { appsNamespace } from "../../catalogue/network";
import { valueAt } from "../../config/problems/problems";
import { type Taint, taintsOf, untolerated } from "../../config/rules/sites";
import type { Config } from "../../config/schema";
import { type Api, list, read } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { isTrue, type StoredObject } from "../cluster/objects";
import { isOfBackups } from "../backup/restorer/jobs.ts";
import { hasEnded, holdersOf, type Volume, volumesPath } from "../volumeMoves/claims";

/** The taints of the stack file that a running node does not have yet. */
async function addedTo(api: Api, name: string, wanted: readonly Taint[]): Promise<Taint[]> {
  if (wanted.length === 0) return [];
  const node = await read<StoredObject<core.v1.Node>>(api, `/api/v1/nodes/${name}`);
  if (node === undefined || !isTrue(node, "Ready")) return [];
  const present = node.spec?.taints ?? [];
  return wanted.filter(
    ({ key, value, effect }) =>
      !present.some(
        (one) => one.key === key && (one.value ?? "") === value && one.effect === effect,
      ),
  );
}

/**
 * A line for each pod of a database, a chart or the media stack that a new taint would keep from its
 * volume. Only the running pod shows what a chart tolerates. So a taint that the node has already is
 * not refused: that would also refuse the run that adds the toleration.
 */
export async function refusedTaints({ hosts }: Config, api: Api): Promise<string[]> {
  const lines = new Map<string, string>();
  for (const [index, host] of hosts.entries()) {
    const added = host.state === "present" ? await addedTo(api, host.name, taintsOf(host)) : [];
    if (added.length === 0) continue;
    for (const volume of await list<Volume>(api, volumesPath)) {
      const { name: claim, namespace } = volume.spec?.claimRef ?? {};
      // The stack file says what the user's apps tolerate, and `checkScheduling` judges by that.
      if (!claim || namespace === appsNamespace || !hostsOf(volume).includes(host.name)) continue;
      for (const pod of await holdersOf(api, claim, namespace)) {
        const taint = untolerated(added, valueAt(pod.spec, ["tolerations"]));
        const name = `${namespace ?? ""}/${pod.metadata.name}`;
        if (taint === undefined || lines.has(name) || hasEnded(pod) || isOfBackups(pod)) continue;
        lines.set(
          name,
          `bramble:hosts[${index}].${host.taints.includes(taint) ? "taints" : "site"}: the taint ${taint.key} would keep pod ${name} off ${host.name}, which has its volume ${claim}: choose another host, or first let that pod tolerate the taint, in a run of its own`,
        );
      }
    }
  }
  return [...lines.values()];
}
