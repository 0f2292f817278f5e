// Gives a claim another volume. Kubernetes cannot do that, so the claim is deleted and made again.
// A record lets a later run end the switch from each of its states:
//
//   the old claim exists          nothing has changed, and the apps may have written again
//   no claim, and no `next`       the old volume gets its claim back
//   no claim, and a `next`        both volumes have all writes, and the new one gets the claim
//   the new claim exists          the old volume is put aside
import { appsNamespace } from "../../catalogue/network";
import { mebibytesOf } from "../../config/values/quantity";
import { type Kinds, pathOf } from "../backup/restorer/objects.ts";
import { type Api, change, create, list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { Unavailable } from "../cluster/patience.ts";
import { until, type Watch } from "../cluster/waiting";
import {
  type Claim,
  createClaim,
  incomingSuffix,
  putVolume,
  readClaim,
  release,
  setPolicy,
  unusedSuffix,
  vacate,
  type Volume,
  volumeOf,
} from "./claims";
import { folderOf, renamed, unusedAt } from "./folders";
import { withoutIncoming } from "./incoming";
import { changeFolder } from "./jobs";
import { followVolume } from "./placement";
import type { Pin } from "./wanted";

export interface Binding {
  readonly claim: Claim;
  readonly volume?: Volume | undefined;
  /** The volume's reclaim policy once it is bound. */
  readonly policy?: string | undefined;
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
}

const label = "bramble.dev/moving";
const recordsPath = pathOf("configmaps", appsNamespace);
const recordName = ({ name }: Switch) => `${name}.moving`;

export async function openSwitches(api: Api): Promise<Switch[]> {
  const path = `${recordsPath}?labelSelector=${encodeURIComponent(`${label}=true`)}`;
  const records = await list<Kinds["configmaps"]>(api, path);
  return records.map(({ data }) => JSON.parse(data?.["switch"] ?? "") as Switch);
}

export async function record(watch: Watch, one: Switch): Promise<void> {
  const [name, data] = [recordName(one), { switch: JSON.stringify(one) }];
  if (await change<object>(watch, `${recordsPath}/${name}`, (live) => ({ ...live, data }))) return;
  const metadata = { name, namespace: appsNamespace, labels: { [label]: "true" } };
  await create(watch.api, recordsPath, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
}

async function bind(watch: Watch, { claim, volume }: Binding): Promise<void> {
  const { accessModes, storageClassName, resources } = claim.spec ?? {};
  if (volume !== undefined) {
    // A folder has no size, so its volume keeps its first capacity when the claim grows.
    const [storage] = [resources?.requests, volume.spec?.capacity]
      .map((sizes) => sizes?.["storage"] ?? "0")
      .sort((one, other) => mebibytesOf(other) - mebibytesOf(one));
    const claimRef = { namespace: appsNamespace, name: claim.metadata.name };
    const spec = { ...volume.spec, accessModes, storageClassName, claimRef, capacity: { storage } };
    await putVolume(watch, { ...volume, spec });
  }
  const spec = { ...claim.spec, volumeName: volume?.metadata.name };
  await createClaim(watch.api, { ...claim, spec });
}

/** Takes the new volume from its incoming claim, and gives its folder the lasting name. */
async function takeIncoming(watch: Watch, name: string, next: Binding): Promise<Binding> {
  const { volume } = next;
  if (volume?.spec?.claimRef?.name !== name + incomingSuffix) return next;
  await release(watch, name + incomingSuffix);
  const folder = folderOf(volume);
  if (folder) await changeFolder(watch, name, folder, "rename", withoutIncoming);
  return { ...next, volume: renamed(volume, withoutIncoming) };
}

/** @returns the error for which the claim has got its old volume back. */
async function claimAgain(watch: Watch, one: Switch): Promise<Error | undefined> {
  let [binding, failure]: [Binding, Error?] = [one.old];
  try {
    if (one.next) binding = await takeIncoming(watch, one.name, one.next);
  } catch (error) {
    if (error instanceof Unavailable) throw error;
    await record(watch, { ...one, next: undefined });
    failure = error as Error;
  }
  await bind(watch, binding);
  return failure;
}

/**
 * Leaves a claim bound to a volume that has all writes, and its apps able to start.
 *
 * @returns the error for which that is the old volume, although the new one was complete.
 */
export async function settle(watch: Watch, one: Switch): Promise<Error | undefined> {
  const [{ api }, { name, old, next }] = [watch, one];
  if ((await readClaim(api, name))?.metadata.deletionTimestamp) await vacate(watch, name);
  const failure = (await readClaim(api, name)) ? undefined : await claimAgain(watch, one);
  const claim = await readClaim(api, name);
  const binding = [next, old].find((its) => its?.volume?.metadata.name === claim?.spec?.volumeName);
  if (binding?.volume === undefined) return failure;
  await until(watch, `binding the volume ${name}`, async () => {
    const live = await readClaim(api, name);
    const both = [live, await volumeOf(api, live)];
    const isBound = both.every((object) => object?.status?.phase === "Bound");
    return isBound ? [] : [{ line: `the claim ${name} is not bound`, patience: 300 }];
  });
  await setPolicy(watch, binding.volume, binding.policy);
  if (binding === next && one.pin && hostsOf(binding.volume).includes(one.pin.host))
    await followVolume(watch, name, one.pin);
  return failure;
}

/** Keeps the old volume of a settled switch as an old copy, and deletes the record. */
export async function close(watch: Watch, one: Switch): Promise<void> {
  const [{ api }, { name, app, time }, { volume }] = [watch, one, one.old];
  const [host] = hostsOf(volume ?? {});
  const hasLeft = host !== undefined && (await api(`/api/v1/nodes/${host}`)) === undefined;
  const { volumeName } = (await readClaim(api, name))?.spec ?? {};
  if (volume && !hasLeft && volumeName !== volume.metadata.name) {
    const asOldCopy = ({ metadata, spec }: Volume): Volume => ({
      metadata: { ...metadata, labels: { "app.kubernetes.io/name": app } },
      spec: { ...spec, claimRef: { ...spec?.claimRef, name: name + unusedSuffix } },
    });
    await putVolume(watch, asOldCopy(renamed(volume, unusedAt(time))));
    const folder = folderOf(volume);
    if (folder) await changeFolder(watch, name, folder, "aside", unusedAt(time));
  }
  await api(`${recordsPath}/${recordName(one)}`, "DELETE");
}
