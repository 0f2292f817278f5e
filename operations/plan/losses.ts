import { charts } from "../../catalogue/charts";
import { lostDiskOptions } from "../../components/k3s/volumeOptions";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import { isSet, textsAt } from "../../components/namespace/rights";
import { nfsStorageClass } from "../../components/platform/csi-driver-nfs/values";
import { shortList } from "../lib/shortList";
import { flatten } from "./flatten";
import { lostServer, nfsLosses } from "./nfs";
import { isRelease } from "./pairs";
import type { Plan, PlannedResource } from "./plan";

// This file says what becomes of the data of a removed or replaced resource. Bramble knows where
// its own components keep data. Of the resources of the user's code, it assumes the worst.

/** A resource that Pulumi removes, or replaces by `successor`. */
export interface Ending {
  readonly resource: PlannedResource;
  readonly successor?: PlannedResource;
}

const isClaim = ({ type }: PlannedResource) =>
  /^kubernetes:core\/v1:PersistentVolumeClaim(Patch)?$/.test(type);

const isNamespace = ({ type }: PlannedResource) => type === "kubernetes:core/v1:Namespace";

/** The passwords of Valkey and Hydra have no parent. */
const isOfBramble = ({ urn, name }: PlannedResource) =>
  /\bbramble:\w+:/.test(urn) || /^(valkey-password|hydra-system)/.test(name);

const nameOf = ({ inputs }: PlannedResource) => textsAt(inputs, "metadata.name")[0];

const namespaceOf = (resource: PlannedResource) =>
  textsAt(resource.inputs, isRelease(resource) ? "namespace" : "metadata.namespace")[0];

/** What the `delete` of a command does with the volumes of a namespace: on a server, or locally. */
function leavingOf({ resources }: Plan, namespace: string | undefined): string | undefined {
  const verb = /\b(keep|discard)(?: --namespace|_volumes) ([\w-]+)/g;
  // A local command has the whole script, whose comments name these functions too.
  return resources
    .flatMap(({ inputs }) => [...String(inputs["delete"]).matchAll(verb)])
    .find((found) => found[2] === namespace)?.[1];
}

/** Whether the volume of a claim has the policy `Retain`, by itself or by its class. */
function isRetained({ inputs }: PlannedResource, { resources }: Plan): boolean {
  const [volume] = textsAt(inputs, "spec.volumeName");
  const [kind, name, policy] = volume
    ? [":PersistentVolume", volume, "spec.persistentVolumeReclaimPolicy"]
    : [":StorageClass", textsAt(inputs, "spec.storageClassName")[0], "reclaimPolicy"];
  return resources.some(
    (one) => one.type.endsWith(kind) && nameOf(one) === name && isSet(one.inputs, policy, "Retain"),
  );
}

/**
 * Whether claims may go with a release. The charts of Bramble's catalogue have claims only where
 * their values ask for them.
 */
function mayLoseClaims(release: PlannedResource): boolean {
  const row = Object.values(charts).find(({ namespace }) => namespace === namespaceOf(release));
  if (!row || !isOfBramble(release) || !String(release.inputs["chart"]).includes(row.chart))
    return true;
  if ("keepsData" in row) return false;
  const values = flatten(release.inputs["values"]);
  return [...values.keys()].some((path) => {
    const [storage] =
      /^.*\b(persistence|persistentVolume|volumeClaimTemplates?)\b/.exec(path) ?? [];
    return storage !== undefined && values.get(`${storage}.enabled`) !== false;
  });
}

function losesClaims(namespace: PlannedResource, before: Plan): boolean {
  const name = nameOf(namespace);
  const leaving = leavingOf(before, name);
  if (leaving === "keep") return false;
  const inside = before.resources.filter((one) => name !== undefined && namespaceOf(one) === name);
  // The plan lacks the claims that Argo CD delivers.
  if (inside.length === 0 || (leaving === "discard" && !inside.some(isClaim))) return true;
  return inside.some((one) => {
    if (isClaim(one)) return !isRetained(one, before);
    if (isRelease(one)) return mayLoseClaims(one);
    if (isOfBramble(namespace)) return one.type.endsWith(":StatefulSet");
    return !/:(Service|NetworkPolicy)$/.test(one.type);
  });
}

/**
 * Bramble's passwords open logins, and the keyring holds the earlier keys of the backups. But the
 * commit that takes a rotation back may also take its key out of the keyring.
 */
function keyLoss({ resource, successor }: Ending, after: Plan): string | undefined {
  const { type, name } = resource;
  if (!isOfBramble(resource)) {
    if (type.startsWith("tls:")) return "the key leaves the state";
    return successor && "the value is generated again, and the old one leaves the state";
  }
  const isReverted =
    /^app-backups-password-\d+$/.test(name) ||
    (/^recovery-key-\d+$/.test(name) &&
      !after.resources.some((one) => /^recovery-key-\d+$/.test(one.name) && one.name > name));
  return isReverted
    ? "its rotation is taken back, so the backups since then open only while `keyring` has this key"
    : undefined;
}

/** Describes what may be lost with a resource. The text completes the sentence "<name>: …". */
function lossOf(ending: Ending, before: Plan, after: Plan): string | undefined {
  const { resource, successor } = ending;
  const { type, inputs, retainOnDelete } = resource;
  if (retainOnDelete) return undefined;
  if (isClaim(resource)) {
    // The removal of a patch gives up its fields, and deletes nothing.
    if (isRetained(resource, before) || (type.endsWith("Patch") && !successor)) return undefined;
    return successor
      ? "a claim cannot be changed in this way: a new one would be empty"
      : "the claim is deleted, and its data too unless its volume is retained";
  }
  if (isNamespace(resource) && losesClaims(resource, before))
    return "the namespace is deleted, with any claims in it";
  if (isRelease(resource) && leavingOf(before, namespaceOf(resource)) !== "keep")
    return mayLoseClaims(resource)
      ? "the release is uninstalled, with any claims that its chart does not keep"
      : undefined;
  if (isSet(inputs, "spec.persistentVolumeClaimRetentionPolicy.whenDeleted", "Delete"))
    return "the StatefulSet is deleted with its claims";
  const isKey = type === "tls:index/privateKey:PrivateKey" || type.startsWith("random:");
  return isKey ? keyLoss(ending, after) : undefined;
}

/** The claims of `discardVolumes` in the commands for the hosts that have lost their disk. */
function givenUp({ resources }: Plan) {
  const [, usual] = lostDiskOptions([]);
  return resources.flatMap(({ urn, inputs }) => {
    const [, host, claims = ""] =
      /--node (\S+) --discard '?([^']*?)'? --renewable/.exec(String(inputs["create"])) ?? [];
    return claims
      .split(" ")
      .filter((claim) => claim !== "" && claim !== usual)
      .map((claim) => ({ urn, host, claim }));
  });
}

/** The hosts with `state: gone`. */
const goneHosts = ({ resources }: Plan) =>
  resources.flatMap(
    ({ inputs }) => /k3s-node\.sh forget --node (\S+)/.exec(String(inputs["create"]))?.[1] ?? [],
  );

/** Only the cluster knows which host has a volume, so this names all that are on a host's disk. */
function goneHostLosses(before: Plan, after: Plan): string[] {
  const [, traces] = lostDiskOptions([]);
  const volumes = before.resources.flatMap((one) => {
    const isDatabase = one.type.startsWith("kubernetes:postgresql.cnpg.io/v1:Cluster");
    const path = isDatabase ? "spec.storage.storageClass" : "spec.storageClassName";
    const isLocal = textsAt(one.inputs, path).every((name) => nodeLocalClasses.includes(name));
    const name = `${namespaceOf(one) ?? "default"}/${nameOf(one) ?? one.name}`;
    return (isDatabase || isClaim(one)) && isLocal && name !== traces ? name : [];
  });
  if (volumes.length === 0) return [];
  return goneHosts(after)
    .filter((host) => !goneHosts(before).includes(host))
    .map(
      (host) =>
        `${host}: the volumes on its disk are given up, and go back to their last backups. It may have ${shortList(volumes)}`,
    );
}

/** Describes the data that is lost, one line for each cause. */
export function lossesOf(endings: readonly Ending[], before: Plan, after: Plan): string[] {
  const earlier = givenUp(before);
  return [
    ...endings.flatMap((ending) => {
      const loss = lossOf(ending, before, after);
      return loss === undefined ? [] : `${ending.resource.name}: ${loss}`;
    }),
    ...nfsLosses(before, after),
    ...goneHostLosses(before, after),
    ...givenUp(after)
      .filter(({ urn, claim }) => !earlier.some((one) => one.urn === urn && one.claim === claim))
      .map(
        ({ host = "", claim }) =>
          `${claim}: discardVolumes lets it start empty, if it is lost with the disk of ${host} and has no backup`,
      ),
  ];
}

/**
 * Describes the replaced claims whose data stays, but does not get into the new claim. A claim that
 * Pulumi retains is in the way of a new one with its name.
 */
export function strandedClaims(endings: readonly Ending[], before: Plan, after: Plan) {
  const [refusals, byHand]: [string[], string[]] = [[], []];
  const lostNamespaces = endings.flatMap(({ resource }) =>
    isNamespace(resource) && losesClaims(resource, before) ? [nameOf(resource)] : [],
  );
  for (const { resource: old, successor } of endings) {
    if (successor === undefined || !isClaim(old)) continue;
    // `pulumi up` moves the data of the user's own apps, and the backups have lines of their own.
    if (/\bbramble:(workload:OwnApps|ops:AppBackups)\$/.test(old.urn)) continue;
    // It also replaces the claims of a lost NFS server.
    if (lostServer(before, after) && isSet(old.inputs, "spec.storageClassName", nfsStorageClass))
      continue;
    const isSame = nameOf(old) === nameOf(successor) && namespaceOf(old) === namespaceOf(successor);
    const stays = old.retainOnDelete && !lostNamespaces.includes(namespaceOf(old));
    if (stays && isSame)
      refusals.push(
        `${old.name}: a claim that exists cannot change its class or its volume: keep what it has`,
      );
    else if (stays || isRetained(old, before))
      byHand.push(`${old.name}: the data stays in the old volume, and is not moved to the new one`);
  }
  return { refusals, byHand };
}
