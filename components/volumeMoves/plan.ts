// Finds the volumes that are not where the stack file wants them. It only reads.
import type { core } from "@pulumi/kubernetes/types/output";
import { appsNamespace } from "../../catalogue/network";
import { manualPage } from "../../config/problems/manual";
import { type Data, readDeployed, savedFolder } from "../updates/deployed";
import { type Api, list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { isTrue, type StoredObject } from "../cluster/objects";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import {
  type Claim,
  claimsPath,
  hasEnded,
  holdersOf,
  reservedFor,
  type Volume,
  volumesPath,
} from "./claims";
import type { Copy } from "./jobs";
import { classesPath, type StorageClass } from "./lostNfs";
import type { WantedVolume } from "./wanted";

interface Found {
  readonly wanted: WantedVolume;
  readonly claim: Claim;
  /** Unset if no pod has used the claim yet. */
  readonly volume: Volume | undefined;
}

export interface Move extends Found {
  readonly storageClass: StorageClass;
  /** The host or the storage class, for messages. */
  readonly from: string;
  readonly to: string;
  /** Unset if the data stays where it is, and only the claim is replaced. */
  readonly copy: Copy | undefined;
}

/** A move has made this claim with a class that the stack file named. */
export const namedClassAnnotation = "bramble.dev/named-class";

export const isLocal = ({ provisioner }: StorageClass): boolean =>
  provisioner === "rancher.io/local-path";

/** Kubernetes cannot change a claim's class or access mode, nor unset a class that was named. */
export function changesClaim({ wanted, claim: { metadata, spec } }: Found): boolean {
  if (spec?.accessModes?.includes(wanted.accessMode) === false) return true;
  if (wanted.storageClass !== undefined) return wanted.storageClass !== spec?.storageClassName;
  return (
    metadata.annotations?.[namedClassAnnotation] !== undefined ||
    (metadata.managedFields ?? []).some(
      ({ manager = "", fieldsV1 = {} }) =>
        manager.startsWith("pulumi") && JSON.stringify(fieldsV1).includes("f:storageClassName"),
    )
  );
}

function changesHost({ wanted: { pin }, volume }: Omit<Found, "claim">): boolean {
  const hosts = hostsOf(volume ?? {});
  return pin !== undefined && hosts.length > 0 && !hosts.includes(pin.host);
}

/** Whether the volume can serve a claim of this class as it is. */
function staysInPlace(found: Found, name: string): boolean {
  const { storageClassName: present = "", accessModes = [] } = found.claim.spec ?? {};
  if (found.volume === undefined) return true;
  if (changesHost(found)) return false;
  if (name !== present) return [name, present].every((one) => nodeLocalClasses.includes(one));
  return name === nfsStorageClass || accessModes.includes(found.wanted.accessMode);
}

/** Whether the stack file wants the data in another place, if the default class is k3s's. */
export const changesPlace = (found: Found): boolean =>
  (changesClaim(found) || changesHost(found)) &&
  !staysInPlace(found, found.wanted.storageClass ?? "local-path");

/** The host for a copy: that of the stack file, of the app's other volumes, of its pod, or any. */
async function hostFor(api: Api, found: Found, all: readonly Found[]) {
  const { pin, movesWith } = found.wanted;
  if (pin) return pin.host;
  const linked = movesWith ? all.filter(({ wanted }) => wanted.movesWith === movesWith) : [found];
  const pods = await Promise.all(linked.map(({ wanted }) => holdersOf(api, wanted.name)));
  const nodes = await list<StoredObject<core.v1.Node>>(api, "/api/v1/nodes");
  const open = nodes.filter((node) => isTrue(node, "Ready") && !node.spec?.taints?.length);
  return [
    ...linked.flatMap(({ volume }) => hostsOf(volume ?? {})),
    ...pods.flat().flatMap((pod) => (hasEnded(pod) ? [] : (pod.spec.nodeName ?? []))),
    ...open.map(({ metadata }) => metadata.name),
  ][0];
}

const pinPath = ({ pin, app }: WantedVolume) => `apps.${pin?.apps[0] ?? app}.node`;

/** One line with the key of the stack file that asks for a move, and why that cannot be done. */
export function refusalOf(found: Found, why: string): string {
  const { wanted, claim } = found;
  const isShared = [wanted.accessMode, ...(claim.spec?.accessModes ?? [])].includes(
    "ReadWriteMany",
  );
  const key = `${wanted.path}.${isShared ? "shared" : "storageClass"}`;
  return `bramble:${changesClaim(found) ? key : pinPath(wanted)}: the volume ${wanted.name} cannot move: ${why}`;
}

export const isDefault = ({ metadata }: StorageClass): boolean =>
  metadata.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true";

/** @returns the move, or why there can be none. */
function moveOf(
  found: Found,
  classes: readonly StorageClass[],
  data: Data | undefined,
  host: string | undefined,
): Move | string {
  const { wanted, claim, volume } = found;
  const present = claim.spec?.storageClassName ?? "";
  const name = changesClaim(found) ? wanted.storageClass : present;
  const storageClass = classes.find((one) => (name ? one.metadata.name === name : isDefault(one)));
  if (storageClass === undefined)
    return `the cluster has no ${name ? `storage class ${name}` : "default storage class"}: correct the name, or add the storage first, in a run of its own`;
  if (isLocal(storageClass) && wanted.accessMode !== "ReadWriteOnce")
    return `${storageClass.metadata.name} is on one host's disk: remove \`shared\` or \`storageClass\``;
  const to = storageClass.metadata.name;
  if (staysInPlace(found, to))
    return { ...found, storageClass, from: present, to, copy: undefined };
  if (data === undefined)
    return `it moves through a backup, and has no backup job: deploy its app once in the old place, with backups turned on; see ${manualPage("apps/storage.md#move-a-volume")}`;
  if (host === undefined) return "no host takes pods now: run bramble doctor";
  const [from = present] = hostsOf(volume ?? {});
  const copy = { wanted, data, host };
  return { ...found, storageClass, from, to: isLocal(storageClass) ? host : to, copy };
}

/** A rebuild has found this folder, and its app would wait for ever on another host. */
function unclaimedErrors(wanted: WantedVolume, volumes: readonly Volume[]): string[] {
  return reservedFor(wanted.name, volumes)
    .filter((volume) => volume.status?.phase !== "Released" && changesHost({ wanted, volume }))
    .map(
      (volume) =>
        `bramble:${pinPath(wanted)}: the volume ${wanted.name} is on ${hostsOf(volume).join()}, and can move only once its app has been deployed: name that host for one run`,
    );
}

/**
 * @param gone the dead hosts. Their volumes are made again elsewhere, without a move.
 * @param switching the claims of interrupted moves. The run makes those again that are missing.
 */
export async function planMoves(
  api: Api,
  all: readonly WantedVolume[],
  gone: readonly string[] = [],
  switching: readonly string[] = [],
): Promise<{ moves: Move[]; errors: string[] }> {
  const [moves, errors, found]: [Move[], string[], Found[]] = [[], [], []];
  if (all.length === 0) return { moves, errors };
  const [claims, everywhere] = await Promise.all([
    list<Claim>(api, claimsPath),
    list<Volume>(api, volumesPath),
  ]);
  const volumes = everywhere.filter((one) => !hostsOf(one).some((host) => gone.includes(host)));
  for (const wanted of all) {
    const claim = claims.find(({ metadata }) => metadata.name === wanted.name);
    const volume = volumes.find(({ metadata }) => metadata.name === claim?.spec?.volumeName);
    if (claim) found.push({ wanted, claim, volume });
    else if (!switching.includes(wanted.name)) errors.push(...unclaimedErrors(wanted, volumes));
  }
  const changed = found.filter((one) => changesClaim(one) || changesHost(one));
  if (changed.length === 0) return { moves, errors };
  const classes = await list<StorageClass>(api, classesPath);
  const { data } = await readDeployed(api, { namespaces: [appsNamespace] });
  for (const one of changed) {
    const saved = data.find(({ cronJob }) => savedFolder(cronJob)?.claim === one.wanted.name);
    const move =
      one.claim.spec?.volumeName && !one.volume
        ? "its data has to come back first: set it as it was for one run"
        : moveOf(one, classes, saved, await hostFor(api, one, found));
    if (typeof move === "string") errors.push(refusalOf(one, move));
    else moves.push(move);
  }
  return { moves, errors };
}
