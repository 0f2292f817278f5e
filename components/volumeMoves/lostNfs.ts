// Finds the volumes of an NFS server that the stack file declares lost. No silence of a server ever
// counts: it may only be switched off. This file only reads.
import type { storage } from "@pulumi/kubernetes/types/output";
import { appsNamespace } from "../../catalogue/network";
import type { Config } from "../../config/schema";
import { nfsExportOf } from "../../config/sections/storage";
import { podTemplate, readDeployed, savedFolder } from "../updates/deployed";
import { ageOf, readLedger } from "../backup/observe";
import { exportPath } from "../backup/repository";
import { entryOf, madeIn } from "../backup/restorer/ledger.ts";
import type { Ledger } from "../backup/restorer/objects.ts";
import { type Kinds, pathOf } from "../cluster/kinds.ts";
import { sharedName } from "../backup/settings";
import { type Api, read } from "../cluster/api";
import type { StoredObject } from "../cluster/objects";
import type { Watch } from "../cluster/waiting";
import { generationAnnotation, nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { guardedStack } from "../workloads/declaredApps";
import { type Claim, mounts, namespaceOf, readClaim, type Volume, volumeOf } from "./claims";

export type StorageClass = StoredObject<storage.v1.StorageClass>;
export const classesPath = "/apis/storage.k8s.io/v1/storageclasses";

const generationOf = (object: Pick<Volume, "metadata"> | undefined) =>
  object?.metadata.annotations?.[generationAnnotation];

/** Whether the cluster's class still makes its volumes on the server before the present one. */
export const isOutdated = ({ storage }: Config, one: StorageClass): boolean =>
  one.metadata.name === nfsStorageClass &&
  Number(generationOf(one) ?? 1) < (storage.nfs?.generation ?? 1);

export const serverOf = ({ spec }: Volume): string => spec?.csi?.volumeAttributes?.["server"] ?? "";

/**
 * Returns the test for a lost volume. Pulumi gives the class its new generation only after all
 * volumes are replaced, so an interrupted run loses sight of none. A server from before the dead one
 * may still serve its volumes.
 */
export async function lostVolumes(config: Config, api: Api) {
  const { state, generation = 1 } = config.storage.nfs ?? {};
  const live =
    generation > 1 ? await read<StorageClass>(api, `${classesPath}/${nfsStorageClass}`) : undefined;
  const [named, former] = [nfsExportOf(config)?.server, live?.parameters?.["server"]];
  // If the class has the new address already, nothing tells which server is the dead one.
  const isReplaced = (volume: Volume) =>
    live !== undefined &&
    isOutdated(config, live) &&
    Number(generationOf(volume) ?? 1) < generation &&
    [named, serverOf(volume)].includes(former);
  const isGone = (volume: Volume) => state === "gone" && serverOf(volume) === named;
  return (volume: Volume | undefined): boolean =>
    volume?.spec?.storageClassName === nfsStorageClass &&
    volume.spec.csi !== undefined &&
    (isGone(volume) || isReplaced(volume));
}

/** The time of the newest backup of a tag, and the repositories that have it. */
function newestBackup(ledger: Ledger, tag: string) {
  const known = [tag, `${tag}-empty`].flatMap((one) => {
    const { saved, places } = entryOf(ledger, one);
    const made = madeIn(ledger).flatMap(([its, outcome]) => (its === one ? outcome : []));
    return [...(saved === undefined ? [] : [{ time: saved, places }]), ...made];
  });
  return known.sort((one, other) => other.time.localeCompare(one.time))[0];
}

/** Returns whether a repository lies on a server, by the jobs as they were before this run. */
async function repositoriesOn(api: Api, namespace: string, server: string) {
  const mounted = await volumeOf(api, await readClaim(api, sharedName, namespace));
  const settings = await read<Kinds["configmaps"]>(
    api,
    pathOf("configmaps", namespace, sharedName),
  );
  const isLoggedIn = settings?.data?.["config"]?.includes(`Host copies\n  HostName ${server}\n`);
  return (place: string): boolean => {
    if (place.startsWith(`${exportPath}/`)) return mounted?.spec?.nfs?.server === server;
    if (place.startsWith("sftp:copies:")) return isLoggedIn === true;
    return place.startsWith("s3:") && place.split(/[:/]+/)[2] === server;
  };
}

/** Says which backups a lost claim gets, or else what it lacks. */
async function backupsOf(
  { api, clock }: Pick<Watch, "api" | "clock">,
  config: Config,
  claim: Claim,
  server: string,
): Promise<{ readonly text: string; readonly isSaved: boolean }> {
  const [{ name, annotations, creationTimestamp = "" }, namespace] = [
    claim.metadata,
    namespaceOf(claim),
  ];
  const stack = guardedStack(config);
  const { data, apps } = await readDeployed(api, { ...stack, namespaces: [namespace] });
  const jobs = data.filter(({ cronJob }) => savedFolder(cronJob)?.claim === name);
  // An app is backed up as it is removed, and its job goes with it.
  const isLeftover =
    namespace === appsNamespace &&
    annotations?.["bramble.dev/backup"] !== "false" &&
    !apps.some(({ controllers }) => controllers.some((one) => mounts(podTemplate(one), name)));
  const parts =
    jobs.length === 0 && isLeftover ? [{ tag: `apps.${name}`, cronJob: undefined }] : jobs;
  const ledger = (await readLedger(api, stack.restorer)) ?? {};
  const isOnServer = await repositoriesOn(api, namespace, server);
  const [lacks, at] = [[] as string[], new Date(clock.now()).toISOString()];
  const times = parts.flatMap(({ tag, cronJob }) => {
    const backup = newestBackup(ledger, tag);
    const of = parts.length > 1 ? ` of ${tag}` : "";
    const { time = "", places = [`${exportPath}/`] } = backup ?? {};
    if (backup === undefined) lacks.push(`no backup${of}`);
    else if (places.every(isOnServer)) lacks.push(`its newest backup${of} on that server too`);
    // Its app may have run for long while the backups were turned off.
    else if (creationTimestamp < time && time < (cronJob?.metadata.creationTimestamp ?? ""))
      lacks.push(`no backup${of} since ${time}`);
    return backup?.time ?? [];
  });
  const [time] = times.sort();
  if (time === undefined || lacks.length > 0)
    return { text: `has ${lacks.join(", and ") || "no backup"}`, isSaved: false };
  return { text: `has a backup of ${time}, ${ageOf({ time, at })} old`, isSaved: true };
}

/** A line for each lost claim. Errors name those whose data has no backup and is not given up. */
export async function reportLoss(
  watch: Pick<Watch, "api" | "clock">,
  config: Config,
  lost: readonly { readonly claim: Claim; readonly volume: Volume }[],
) {
  const [lines, errors] = [[] as string[], [] as string[]];
  for (const { claim, volume } of lost) {
    const [key, server] = [`${namespaceOf(claim)}/${claim.metadata.name}`, serverOf(volume)];
    const { text, isSaved } = await backupsOf(watch, config, claim, server);
    const line = `the volume ${key} is lost with ${server}, and ${text}`;
    if (isSaved || config.storage.nfs?.discardVolumes.includes(key)) lines.push(line);
    else
      errors.push(
        `bramble:storage.nfs.discardVolumes: ${line}: add ${key} here to go on without its data`,
      );
  }
  return { lines, errors };
}
