import type { core } from "@pulumi/kubernetes/types/output";
import { manualPage } from "../../config/problems/manual";
import { type Api, list } from "./api";
import { isTrue, type StoredObject } from "./objects";
import type { Sparse } from "../shared/sparse";

/** The hosts on whose disks a volume is. Empty for a network volume. */
export function hostsOf({ spec }: Sparse<Pick<core.v1.PersistentVolume, "spec">>): string[] {
  return (spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .flatMap(({ key, operator, values = [] }) =>
      key === "kubernetes.io/hostname" && operator === "In" ? values : [],
    );
}

/**
 * Returns a message if all hosts of one group are down. It asks the nodes, because Kubernetes keeps
 * reporting the pods of a dead host as running.
 *
 * @param groups for each volume, database or pod that is needed, the hosts that have it.
 */
export async function deadHost(
  api: Api,
  ...groups: readonly (readonly (string | undefined)[])[]
): Promise<string | undefined> {
  const hostGroups = groups.map((hosts) => [...new Set(hosts.flatMap((one) => one ?? []))]);
  if (hostGroups.flat().length === 0) return undefined;
  const nodes = await list<StoredObject<core.v1.Node>>(api, "/api/v1/nodes");
  const down = nodes.flatMap((node) => (isTrue(node, "Ready") ? [] : node.metadata.name));
  const dead = hostGroups.find(
    (hosts) => hosts.length > 0 && hosts.every((one) => down.includes(one)),
  );
  return (
    dead &&
    `its host ${dead.join(", ")} is down. Start it, or see ${manualPage("runbooks/rebuild.md#the-host-is-dead")}`
  );
}
