// Tells whether a cluster that Bramble did not create is the one of the stack's last run. Its context
// may lead elsewhere by now. The namespace kube-system cannot be deleted, so its UID names a cluster.
import type { StateResource } from "../engine/state";
import { type Api, read } from "./api";

/** The type of the resource whose input `uid` records the cluster. */
export const identityType = "bramble:cluster:Identity";

/** It takes the UID, so that a variable which stays set accepts no third cluster. */
const acceptVariable = "BRAMBLE_NEW_CLUSTER";

/** Undefined before the first run, after a destroy, and in the state of an earlier release. */
export function recordedUid(
  resources: readonly StateResource<{ readonly uid?: unknown }, unknown>[],
): string | undefined {
  const uid = resources.find(({ type }) => type === identityType)?.inputs?.uid;
  return typeof uid === "string" ? uid : undefined;
}

/** @throws Error if the cluster does not tell. */
export async function readUid(api: Api): Promise<string> {
  const path = "/api/v1/namespaces/kube-system";
  const uid = (await read<{ metadata?: { uid?: string } }>(api, path))?.metadata?.uid;
  if (uid === undefined) throw new Error("the cluster has no namespace kube-system");
  return uid;
}

/** Why nothing may be done to the cluster with the UID `found`; undefined if it is the stack's. */
export function otherCluster(
  recorded: string | undefined,
  found: string,
  context: string | undefined,
): string | undefined {
  if (recorded === undefined || [recorded, process.env[acceptVariable]].includes(found))
    return undefined;
  return [
    `bramble:cluster.context: ${context ?? "the kubeconfig"} leads to another cluster than at the last pulumi up; no changes made: correct it, or the kubeconfig`,
    `→ if the stack's cluster has been built anew, run: export ${acceptVariable}=${found}; pulumi refresh --run-program; pulumi up`,
  ].join("\n");
}
