// Deletes the objects that a removed app has left in the cluster.
import { randomUUID } from "node:crypto";
import { pathOf } from "../../../components/cluster/kinds.ts";
import { change } from "../../../components/cluster/api";
import { until, type Watch } from "../../../components/cluster/waiting";
import { type Claim, hasEnded, type Usage, type Volume } from "./usage";

function untilGone(watch: Watch, path: string, patience: number): Promise<void> {
  const [kind, name] = path.split("/").slice(-2);
  const object = `${kind ?? ""}/${name ?? ""}`;
  const line = `Kubernetes has not deleted ${object}: see kubectl describe`;
  return until(watch, `waiting until ${object} is gone`, async () =>
    (await watch.api(path)) === undefined ? [] : [{ line, patience }],
  );
}

export async function deleteObject(watch: Watch, path: string): Promise<void> {
  await watch.api(path, "DELETE");
  await untilGone(watch, path, 120);
}

/** A pod that has ended still holds its claims, and still tells the restorer of its backup. */
export async function deleteEnded(watch: Watch, pods: Usage["pods"]): Promise<void> {
  for (const { metadata } of pods.filter(hasEnded))
    await deleteObject(watch, pathOf("pods", metadata.namespace ?? "", metadata.name));
}

export async function deleteClaim(watch: Watch, { pods }: Usage, claim: Claim): Promise<void> {
  const { namespace = "", name } = claim.metadata;
  const holders = pods.filter(
    ({ metadata, spec }) =>
      metadata.namespace === namespace &&
      spec?.volumes?.some((one) => one.persistentVolumeClaim?.claimName === name),
  );
  await deleteEnded(watch, holders);
  await deleteObject(watch, `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`);
}

export const claimOf = ({ claims }: Usage, { metadata }: Volume): Claim | undefined =>
  claims.find(({ spec }) => spec?.volumeName === metadata.name);

/**
 * Deletes a PersistentVolume and the claim that is bound to it.
 *
 * @param policy with `Delete`, its provisioner deletes the files.
 */
export async function deleteVolume(
  watch: Watch,
  usage: Usage,
  volume: Volume,
  policy: "Retain" | "Delete",
): Promise<void> {
  const [path, claim] = [
    `/api/v1/persistentvolumes/${volume.metadata.name}`,
    claimOf(usage, volume),
  ];
  await change<Volume>(watch, path, (live) => {
    if (live.spec?.claimRef?.uid !== volume.spec?.claimRef?.uid)
      throw new Error("another claim has just taken it");
    // With the UID of no claim, a volume that waits for its claim is released.
    const claimRef = { uid: randomUUID(), ...live.spec?.claimRef };
    return { ...live, spec: { ...live.spec, claimRef, persistentVolumeReclaimPolicy: policy } };
  });
  if (claim) await deleteClaim(watch, usage, claim);
  await (policy === "Retain" ? deleteObject(watch, path) : untilGone(watch, path, 1800));
}
