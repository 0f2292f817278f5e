// Gives a claim another volume. Kubernetes cannot do that, so the claim is deleted and made again.
// A record lets a later run end the switch from each of its states:
//
//   the old claim exists          nothing has changed, and the apps may have written again
//   no claim, and no `next`       the old volume gets its claim back
//   no claim, and a `next`        both volumes have all writes, and the new one gets the claim
//   the new claim exists          the old volume is put aside
//
// The volumes of one stop all go the same way, because an app cannot run on two hosts.
import { mebibytesOf } from "../../config/values/quantity";
import { type Kinds, pathOf } from "../cluster/kinds.ts";
import { type Api, change, create, list, read } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { Unavailable } from "../cluster/patience.ts";
import { until, type Watch } from "../cluster/waiting";
import {
  type Claim,
  createClaim,
  hasLostHost,
  forgetVolume,
  incomingSuffix,
  namespaceOf,
  putVolume,
  readClaim,
  release,
  setPolicy,
  unusedSuffix,
  vacate,
  type Volume,
  volumeOf,
  volumesPath,
} from "./claims";
import { folderOf, renamed, unusedAt } from "./folders";
import { renamedLabel, withoutIncoming } from "./incoming";
import { changeFolder } from "./jobs";
import { followVolume } from "./placement";
import type { Pin } from "./wanted";

export interface Binding {
  readonly claim: Claim;
  readonly volume?: Volume | undefined;
  /** The volume's reclaim policy once it is bound. */
  readonly policy?: string | undefined;
  /** Where a volume is made for a claim that has none. */
  readonly host?: string | undefined;
}

/** Users' clusters store this type as JSON: add fields, but never rename or remove one. */
export interface Switch {
  readonly name: string;
  readonly app: string;
  readonly time: number;
  readonly pin?: Pin | undefined;
  readonly old: Binding;
  /** Set once the old claim is gone, if nobody has written since the copy. */
  readonly next?: Binding | undefined;
  /** The old volume has no folder any more, so it leaves no old copy. */
  readonly isLost?: boolean | undefined;
}

const label = "bramble.dev/moving";
const recordsPath = ({ old }: Switch) => pathOf("configmaps", namespaceOf(old.claim));
const recordName = ({ name }: Switch) => `${name}.moving`;
const claimOf = (api: Api, { name, old }: Switch) => readClaim(api, name, namespaceOf(old.claim));

export async function openSwitches(api: Api): Promise<Switch[]> {
  const path = `/api/v1/configmaps?labelSelector=${encodeURIComponent(`${label}=true`)}`;
  const records = await list<Kinds["configmaps"]>(api, path);
  return records.map(({ data }) => JSON.parse(data?.["switch"] ?? "") as Switch);
}

export async function record(watch: Watch, one: Switch): Promise<void> {
  const [name, data] = [recordName(one), { switch: JSON.stringify(one) }];
  const path = recordsPath(one);
  if (await change<object>(watch, `${path}/${name}`, (live) => ({ ...live, data }))) return;
  const metadata = { name, namespace: namespaceOf(one.old.claim), labels: { [label]: "true" } };
  await create(watch.api, path, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
}

async function bind(watch: Watch, { claim, volume, host }: Binding): Promise<void> {
  const { accessModes, storageClassName, resources } = claim.spec ?? {};
  if (volume !== undefined) {
    // A folder has no size, so its volume keeps its first capacity when the claim grows.
    const [storage] = [resources?.requests, volume.spec?.capacity]
      .map((sizes) => sizes?.["storage"] ?? "0")
      .sort((one, other) => mebibytesOf(other) - mebibytesOf(one));
    const claimRef = { namespace: namespaceOf(claim), name: claim.metadata.name };
    const spec = { ...volume.spec, accessModes, storageClassName, claimRef, capacity: { storage } };
    await putVolume(watch, { ...volume, spec });
  }
  const spec = { ...claim.spec, volumeName: volume?.metadata.name };
  await createClaim(watch.api, { ...claim, spec }, host);
}

/** Hosts change before volumes move, so a volume may have left its host, or the cluster, since. */
async function asItIs(api: Api, binding: Binding): Promise<Binding> {
  const { volume } = binding;
  if (volume === undefined) return binding;
  const live = (await read<Volume>(api, `${volumesPath}/${volume.metadata.name}`)) ?? volume;
  // The claim then gets an empty volume, which the restorer fills.
  return { ...binding, volume: (await hasLostHost(api, live)) ? undefined : live };
}

const copyOf = ({ name, next }: Switch) =>
  next?.volume?.spec?.claimRef?.name === name + incomingSuffix ? next.volume : undefined;

/** Takes the new volume from its incoming claim, and gives its folder the lasting name. */
async function takeNext(watch: Watch, one: Switch): Promise<Binding> {
  const [{ name, old, next = old }, volume] = [one, copyOf(one)];
  if (volume === undefined) return asItIs(watch.api, next);
  if (await hasLostHost(watch.api, volume)) throw new Error("its new host has left the cluster");
  await release(watch, name + incomingSuffix);
  const folder = folderOf(volume);
  if (folder) await changeFolder(watch, name, folder, "rename", withoutIncoming);
  return { ...next, volume: renamed(volume, withoutIncoming) };
}

/** Makes the new volume an unfinished copy again, which a later run discards. */
async function takeOld(watch: Watch, one: Switch): Promise<Binding> {
  const copy = copyOf(one);
  if (copy) {
    const metadata = { ...copy.metadata, labels: { [renamedLabel]: "true" } };
    await putVolume(watch, { ...copy, metadata });
  }
  if (one.next) await record(watch, { ...one, next: undefined });
  return asItIs(watch.api, one.old);
}

/** @returns the error for which the claims have got their old volumes back. */
async function claimAgain(watch: Watch, all: readonly Switch[]): Promise<Error | undefined> {
  const each = async (take: typeof takeOld) => {
    const taken: Binding[] = [];
    for (const one of all) taken.push(await take(watch, one));
    return taken;
  };
  let failure: Error | undefined;
  const fallBack = (error: unknown) => {
    if (error instanceof Unavailable) throw error;
    failure = error as Error;
    return each(takeOld);
  };
  const bindings = all.every(({ next }) => next) ? each(takeNext).catch(fallBack) : each(takeOld);
  for (const binding of await bindings) await bind(watch, binding);
  return failure;
}

/**
 * Leaves the claim of each open switch bound to a volume that has all writes, and its apps able to
 * start.
 *
 * @returns the error for which those are the old volumes, although the new ones were complete.
 */
export async function settle(watch: Watch): Promise<Error | undefined> {
  const [open, unclaimed] = [await openSwitches(watch.api), [] as Switch[]];
  for (const one of open) {
    const claim = await claimOf(watch.api, one);
    if (claim && !claim.metadata.deletionTimestamp) continue;
    await vacate(watch, one.name, { namespace: namespaceOf(one.old.claim), isLost: one.isLost });
    unclaimed.push(one);
  }
  const failure = await claimAgain(watch, unclaimed);
  for (const one of open) await finishBinding(watch, one);
  return failure;
}

async function finishBinding(watch: Watch, one: Switch): Promise<void> {
  const [{ api }, { name, old, next }] = [watch, one];
  const claim = await claimOf(api, one);
  if (next?.host && one.pin && claim?.spec?.volumeName !== old.volume?.metadata.name)
    await followVolume(watch, name, one.pin);
  const binding = [next, old].find((its) => its?.volume?.metadata.name === claim?.spec?.volumeName);
  if (binding?.volume === undefined) return;
  await until(watch, `binding the volume ${name}`, async () => {
    const live = await claimOf(api, one);
    const both = [live, await volumeOf(api, live)];
    const isBound = both.every((object) => object?.status?.phase === "Bound");
    return isBound ? [] : [{ line: `the claim ${name} is not bound`, patience: 300 }];
  });
  await setPolicy(watch, binding.volume, binding.policy);
  if (binding === next && one.pin && hostsOf(binding.volume).includes(one.pin.host))
    await followVolume(watch, name, one.pin);
}

/** Keeps the old volume of a settled switch as an old copy, and deletes the record. */
export async function close(watch: Watch, one: Switch): Promise<void> {
  const [{ api }, { name, app, time }, { volume }] = [watch, one, one.old];
  const { volumeName } = (await claimOf(api, one))?.spec ?? {};
  const isLeft = volume !== undefined && volumeName !== volume.metadata.name;
  if (isLeft && one.isLost) await forgetVolume(watch, volume);
  else if (isLeft && !(await hasLostHost(api, volume))) {
    const asOldCopy = ({ metadata, spec }: Volume): Volume => ({
      metadata: { ...metadata, labels: { "app.kubernetes.io/name": app } },
      spec: { ...spec, claimRef: { ...spec?.claimRef, name: name + unusedSuffix } },
    });
    await putVolume(watch, asOldCopy(renamed(volume, unusedAt(time))));
    const folder = folderOf(volume);
    if (folder) await changeFolder(watch, name, folder, "aside", unusedAt(time));
  }
  await api(`${recordsPath(one)}/${recordName(one)}`, "DELETE");
}
