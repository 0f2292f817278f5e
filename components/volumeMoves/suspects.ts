// Finds the claims that may not lead to the newest data, and says where to look for it. It only reads.
import { appsNamespace } from "../../catalogue/network";
import type { Config } from "../../config/schema";
import { pathOf, type Pod, statusesOf } from "../cluster/kinds.ts";
import { type Api, create, list } from "../cluster/api";
import { awaitsNfs } from "../cluster/rollout/pods";
import type { Watch } from "../cluster/waiting";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { stackWorkloads, wantedClaims } from "../workloads/workloads";
import { type Claim, mounts, namespaceOf, type Volume, volumesPath } from "./claims";
import { lostVolumes } from "./lostNfs";
import { changesPlace } from "./plan";
import { openSwitches } from "./switches";
import { type WantedVolume, wantedVolumes } from "./wanted";

/** `bramble cluster restore` makes this ConfigMap; see k3s/scripts/restored.sh. */
const restoredPath = pathOf("configmaps", "kube-system", "bramble-restored");

/** It takes the place of the other. The hosts may still have the folders of claims that come later. */
const earlier = { name: "bramble-restored-earlier", namespace: "kube-system" };

export const isRestored = async (api: Api): Promise<boolean> =>
  (await api(restoredPath)) !== undefined;

/** Notes that all claims of a restored cluster have their newest data. */
export async function endRestore(api: Api): Promise<void> {
  if (!(await isRestored(api))) return;
  const note = { apiVersion: "v1", kind: "ConfigMap", metadata: earlier };
  await create(api, pathOf("configmaps", earlier.namespace), note);
  await api(restoredPath, "DELETE");
}

export interface Suspect {
  /**
   * - `stale`: the cluster's record of it may be from before a move, so any place may have it.
   * - `lost`: its NFS server is lost, and the new one may have got a copy.
   * - `new`: it has no claim yet, and an earlier cluster may have left it on the NFS server.
   * - `moving`: it may have been at its new place before.
   */
  readonly why: "stale" | "lost" | "new" | "moving";
  /** As the stack file wants it. If the file does not name it: as it is. */
  readonly wanted: WantedVolume;
  readonly isWanted: boolean;
  /** Only the volumes of the user's apps move, and so can have copies. */
  readonly isOwn: boolean;
  readonly claim: Claim | undefined;
  readonly volume: Volume | undefined;
  readonly isOnLostNfs: boolean;
  /** A `new` volume may also be on a host, in a folder that a restored snapshot did not know. */
  readonly mayBeOnHost?: boolean;
}

const partOf = ({ metadata }: Claim) => metadata.labels?.["app.kubernetes.io/part-of"];

/** Only Bramble knows that it will make a claim again when that is needed. */
export const isOfBramble = (claim: Claim): boolean =>
  ["apps", "media-stack"].includes(partOf(claim) ?? "");

const isOwnClaim = (claim: Claim) =>
  namespaceOf(claim) === appsNamespace && partOf(claim) === appsNamespace;

/** Whether a claim is the old or the unfinished copy of a move. */
export const isSpare = (name = ""): boolean => /\.(unused|incoming)$/.test(name);

/** A claim of the media stack, of a chart or of a removed app, in the terms of an own volume. */
function asWanted(config: Config, claim: Claim) {
  const { metadata, spec } = claim;
  const named = wantedClaims(stackWorkloads(config)).find(
    ({ namespace, name }) => namespace === metadata.namespace && name === metadata.name,
  );
  const storageClass = named ? named.storageClass : spec?.storageClassName;
  const isShared =
    spec?.accessModes?.includes("ReadWriteMany") && !nodeLocalClasses.includes(storageClass ?? "");
  const wanted: WantedVolume = {
    name: metadata.name,
    app: metadata.labels?.["app.kubernetes.io/name"] ?? metadata.name,
    path: "",
    size: named?.size ?? spec?.resources?.requests?.["storage"] ?? "1Gi",
    storageClass,
    accessMode: isShared ? "ReadWriteMany" : "ReadWriteOnce",
    ...(metadata.annotations?.["bramble.dev/backup"] === "false" && { isNotBackedUp: true }),
    pin: undefined,
    users: [],
    user: undefined,
    owner: undefined,
  };
  return { wanted, isWanted: named !== undefined };
}

/** A kubelet starts no container of a pod whose folder is missing. */
const cannotMount = (pod: Pod, now: number) =>
  pod.spec.nodeName !== undefined &&
  pod.status.phase === "Pending" &&
  now - Date.parse(pod.metadata.creationTimestamp ?? "") > 60_000 &&
  statusesOf(pod).every(({ state }) =>
    /^(PodInitializing|ContainerCreating)$/.test(state.waiting?.reason ?? ""),
  );

/** The pods that may lack a folder. One whose NFS server does not answer says nothing about that. */
async function stuckPods({ api, clock }: Pick<Watch, "api" | "clock">): Promise<Pod[]> {
  const stuck: Pod[] = [];
  for (const pod of await list<Pod>(api, pathOf("pods", appsNamespace)))
    if (cannotMount(pod, clock.now()) && !(await awaitsNfs(api, pod))) stuck.push(pod);
  return stuck;
}

/** @param isFirst no earlier cluster of this stack can have left data. */
export async function findSuspects(
  { api, clock }: Pick<Watch, "api" | "clock">,
  config: Config,
  isFirst: boolean,
): Promise<Suspect[]> {
  const own = wantedVolumes(config);
  const [claims, volumes, pods, isLost, isStale, open] = await Promise.all([
    list<Claim>(api, "/api/v1/persistentvolumeclaims"),
    list<Volume>(api, volumesPath),
    own.length > 0 ? stuckPods({ api, clock }) : [],
    lostVolumes(config, api),
    isRestored(api),
    openSwitches(api),
  ]);
  const ownClaims = claims.filter((claim) => namespaceOf(claim) === appsNamespace);
  const claimed = claims.flatMap((claim): Suspect | [] => {
    const { name } = claim.metadata;
    const volume = volumes.find(({ metadata }) => metadata.name === claim.spec?.volumeName);
    const wanted = ownClaims.includes(claim) ? own.find((one) => one.name === name) : undefined;
    const [isOwn, isOnLostNfs] = [wanted !== undefined || isOwnClaim(claim), isLost(volume)];
    // This also notices a snapshot that was restored without Bramble.
    const isStuck = pods.some((pod) => mounts(pod, name));
    const isMoving = wanted && volume && changesPlace({ wanted, claim, volume });
    const why = (
      [
        isOwn && isStale && "stale",
        isOnLostNfs && "lost",
        wanted && isStuck && "stale",
        isMoving && !open.some((one) => one.name === name) && "moving",
      ] as const
    ).find(Boolean);
    if (!why || isSpare(name)) return [];
    const wish = wanted ? { wanted, isWanted: true } : asWanted(config, claim);
    return { why, ...wish, isOwn, claim, volume, isOnLostNfs };
  });
  const isRebuilt = config.cluster.source === "k3s" && !ownClaims.some(isOwnClaim);
  const mayBeOnHost =
    (await api(pathOf("configmaps", earlier.namespace, earlier.name))) !== undefined;
  const unclaimed = own.flatMap((wanted): Suspect | [] => {
    if (ownClaims.some(({ metadata }) => metadata.name === wanted.name)) return [];
    const mayBeLeft =
      !isFirst &&
      config.storage.nfs?.state === "present" &&
      (isRebuilt || wanted.storageClass === nfsStorageClass);
    if (!isStale && !mayBeLeft && !mayBeOnHost) return [];
    const nothing = { claim: undefined, volume: undefined, isOnLostNfs: false, mayBeOnHost };
    return { why: isStale ? "stale" : "new", wanted, isWanted: true, isOwn: true, ...nothing };
  });
  return [...claimed, ...unclaimed];
}
