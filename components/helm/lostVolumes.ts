import type { core } from "@pulumi/kubernetes/types/output";
import { readLedger } from "../backup/observe";
import { type Api, list } from "../cluster/api";
import type { Sparse } from "../shared/sparse";

// A user's chart has no await container, so the user has to restore its volumes.

interface BackedUp {
  readonly name: string;
  readonly namespace: string;
  readonly backup?: { readonly claims: readonly string[] } | undefined;
}

/** Warnings for the backed-up volumes of a release that this run replaces with empty ones. */
export async function onGoneHosts(
  api: Api,
  { name, namespace, backup }: BackedUp,
  gone: readonly string[],
): Promise<string[]> {
  const volumes = await list<Sparse<core.v1.PersistentVolume>>(api, "/api/v1/persistentvolumes");
  return volumes.flatMap(({ spec: { claimRef, nodeAffinity } = {}, status }) => {
    const claim = backup?.claims.find((candidate) => candidate === claimRef?.name);
    if (!claim || claimRef?.namespace !== namespace || status?.phase !== "Bound") return [];
    const host = gone.find((candidate) =>
      JSON.stringify(nodeAffinity ?? {}).includes(`["${candidate}"]`),
    );
    return host === undefined
      ? []
      : `${name} starts empty: its volume ${claim} is on ${host}, which is gone. After pulumi up, and before the next backup: bramble apps restore ${name}`;
  });
}

/** Warnings for the volumes of a release that were created after their last backup. */
export async function startedEmpty(
  api: Api,
  { name, namespace, backup }: BackedUp,
  restorer: string,
): Promise<string[]> {
  const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
  const claims = await list<Sparse<core.v1.PersistentVolumeClaim>>(api, path);
  const ledger = await readLedger(api, restorer);
  return (backup?.claims ?? []).flatMap((claim) => {
    const { metadata, spec } = claims.find((candidate) => candidate.metadata?.name === claim) ?? {};
    const tag = `releases.${namespace}.${claim}`;
    const [saved = "", emptied = ""] = [ledger?.[`saved.${tag}`], ledger?.[`emptied.${tag}`]];
    // A volume that was kept or found has the UID of an earlier claim in its name.
    const isNew =
      spec?.volumeName === `pvc-${metadata?.uid ?? ""}` &&
      Date.parse(metadata?.creationTimestamp ?? "") > Date.parse(saved);
    return isNew && saved > emptied
      ? `${name} has started empty: its volume ${claim} is newer than its backup of ${saved}. Unless you have done so: bramble apps restore ${name}`
      : [];
  });
}
