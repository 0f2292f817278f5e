// Fills the volume that takes the place of another. Until the switch, no app sees it.
import { isDeepStrictEqual } from "node:util";
import { appsNamespace } from "../../catalogue/network";
import { mebibytesOf } from "../../config/values/quantity";
import type { Template } from "../updates/deployed";
import { runJobs } from "../backup/runJobs";
import { reservePercent } from "../backup/keeperRoom";
import { failed, jobFrom, type Outcome } from "../backup/restorer/jobs.ts";
import { type Kinds, pathOf } from "../cluster/kinds.ts";
import { sharedName } from "../backup/settings";
import { type Api, list, read } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import type { Watch } from "../cluster/waiting";
import {
  type Claim,
  claimsPath,
  createClaim,
  forgetVolume,
  hasLostHost,
  incomingSuffix,
  readClaim,
  release,
  setPolicy,
  type Volume,
  volumeOf,
  volumesPath,
} from "./claims";
import { type Folder, folderOf, nameOfFolder, unusedAt } from "./folders";
import { changeFolder, type Copy, onSource, onTarget, runStep, withScript } from "./jobs";
import { isLocal, type Move } from "./plan";

export const withoutIncoming = (name: string): string => name.slice(0, -incomingSuffix.length);

/** Marks an incoming volume whose folder may have got its lasting name in a switch that failed. */
export const renamedLabel = "bramble.dev/renamed";

export const claimSpecOf = ({ wanted, storageClass }: Move) => ({
  accessModes: [wanted.accessMode],
  storageClassName: storageClass.metadata.name,
  resources: { requests: { storage: wanted.size } },
});

/** In the first run after an update of Bramble, the cluster still has the earlier backup scripts. */
async function refuseEarlierJobs(api: Api, hasCaches: boolean): Promise<void> {
  const path = pathOf("configmaps", appsNamespace, sharedName);
  const script = (await read<Kinds["configmaps"]>(api, path))?.data?.["restic.sh"];
  if (script?.includes(hasCaches ? "WITH_CACHES" : "+draft")) return;
  const loss = hasCaches ? ", which leaves out its folders with a CACHEDIR.TAG" : "";
  throw new Error(`its backup job is of an earlier release${loss}: set it as it was for one run`);
}

/** The copy of one volume. A later run continues it, because a restore reuses the files it finds. */
export class Incoming {
  private readonly name: string;
  private draft: Outcome | undefined;

  constructor(
    private readonly watch: Watch,
    readonly move: Move,
    private readonly copy: Copy,
  ) {
    this.name = move.wanted.name;
  }

  /** Copies the data while its apps run. That takes most of the time, and finds most obstacles. */
  async prepare(): Promise<void> {
    const { watch, move, copy, name } = this;
    const found = await this.step(`measuring ${name}`, withScript(onSource(copy), "measure"));
    await refuseEarlierJobs(watch.api, found.hasCaches === true);
    const metadata = { name: name + incomingSuffix };
    await createClaim(watch.api, { metadata, spec: claimSpecOf(move) });
    const reserve = isLocal(move.storageClass) ? reservePercent : 0;
    const needs = [found.kilobytes, reserve, found.hasOwners].map(String);
    const check = withScript(onTarget(copy), "check", ...needs);
    await this.step(`looking for room for ${name} on ${move.to}`, check);
    await this.freeFolderName();
    this.draft = await this.backUp();
    if (found.result !== "empty") await this.restore(`${copy.data.tag}+draft`, this.draft);
  }

  /** Copies what the apps have written since. Call it while they are stopped. Returns the backup. */
  async complete(): Promise<Outcome> {
    const backup = await this.backUp(this.draft?.places);
    if (backup.isIncomplete) throw new Error(backup.notes.join("; "));
    // A volume that has lost its files must stay empty, so that the restorer brings them back.
    if (backup.result === "empty") await this.delete("*");
    else await this.restore(this.copy.data.tag, backup);
    return backup;
  }

  async volume(): Promise<Volume> {
    const { api } = this.watch;
    const volume = await volumeOf(api, await readClaim(api, this.name + incomingSuffix));
    if (volume === undefined) throw new Error(`the claim ${this.name}${incomingSuffix} is gone`);
    return volume;
  }

  /**
   * Shows that the copy can be renamed later. `Recovery` has compared a folder of that name with the
   * volume, unless it lies on an NFS server that the stack file does not name.
   */
  private async freeFolderName(): Promise<void> {
    const incoming = folderOf(await this.volume());
    if (incoming === undefined || (await freeName(this.watch, this.name, incoming))) return;
    const path = withoutIncoming(incoming.path);
    throw new Error(`both classes keep it in ${path}: move it to a host's disk first`);
  }

  /** Makes a draft or, at the places of that draft, the backup of the files at rest. */
  private async backUp(places: readonly string[] = []): Promise<Outcome> {
    const { data } = this.copy;
    const variables = { KEEPER: places.join(" "), WITH_CACHES: "yes" };
    const job = jobFrom(data.cronJob, "checkpoint", { nodeName: data.hosts[0], variables });
    return (await runJobs(this.watch, [data], () => job)).get(data.tag) ?? failed("no backup");
  }

  private async restore(TAG: string, { generation }: Outcome): Promise<void> {
    const pod = onTarget(this.copy, { TAG, COPY: `@${String(generation)}` });
    const { result } = await this.step(`copying ${this.name} to ${this.move.to}`, pod);
    if (result !== "restored") throw new Error("its backup was not restored");
    await this.delete(".before-restore-*");
  }

  private async delete(pattern: string): Promise<void> {
    const pod = withScript(onTarget(this.copy), "delete", pattern);
    await this.step(`copying ${this.name} to ${this.move.to}`, pod);
  }

  private step(doing: string, pod: Template) {
    return runStep(this.watch, { claim: this.name, namespace: appsNamespace, doing }, pod);
  }
}

/** An incoming claim or volume that no move can continue with. */
interface Abandoned {
  readonly name: string;
  readonly volume: Volume | undefined;
}

export async function abandonedCopies(api: Api, moves: readonly Move[]): Promise<Abandoned[]> {
  const [claims, volumes] = await Promise.all([
    list<Claim>(api, claimsPath),
    list<Volume>(api, volumesPath),
  ]);
  const isUseful = ({ metadata, spec = {} }: Claim, volume: Volume | undefined) => {
    const move = moves.find(({ wanted }) => wanted.name + incomingSuffix === metadata.name);
    if (!move?.copy || !volume || metadata.deletionTimestamp) return false;
    const { accessModes, storageClassName } = claimSpecOf(move);
    return (
      isDeepStrictEqual(
        [spec.accessModes, spec.storageClassName],
        [accessModes, storageClassName],
      ) &&
      mebibytesOf(spec.resources?.requests?.["storage"] ?? "") === mebibytesOf(move.wanted.size) &&
      hostsOf(volume).every((host) => host === move.copy?.host)
    );
  };
  const claimed = claims.flatMap((claim) => {
    const volume = volumes.find(({ metadata }) => metadata.name === claim.spec?.volumeName);
    return isUseful(claim, volume) ? [] : { name: claim.metadata.name, volume };
  });
  const released = volumes.flatMap((volume) => {
    const { claimRef, persistentVolumeReclaimPolicy: policy } = volume.spec ?? {};
    const isLeft = policy === "Retain" && !claims.some((one) => one.metadata.uid === claimRef?.uid);
    return isLeft && claimRef?.namespace === appsNamespace
      ? { name: claimRef.name ?? "", volume }
      : [];
  });
  // Somebody else's claim may have the same ending, above all in an existing cluster.
  const own = claims
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/part-of"] === appsNamespace)
    .map(({ metadata }) => metadata.name + incomingSuffix);
  return [...claimed, ...released].filter(({ name }) => own.includes(name));
}

/** Deletes a copy that no app has ever used. */
export async function discard(watch: Watch, { name, volume }: Abandoned): Promise<void> {
  await release(watch, name);
  if (volume === undefined) return;
  if (await hasLostHost(watch.api, volume)) return forgetVolume(watch, volume);
  const [folder, claim] = [folderOf(volume), withoutIncoming(name)];
  if (folder && volume.metadata.labels?.[renamedLabel]) await freeName(watch, claim, folder);
  if (folder?.server === undefined) {
    await setPolicy(watch, volume, "Delete");
    return;
  }
  // The NFS driver keeps a folder whatever the volume's policy is. The volume goes even after a
  // failure, because the next copy gets the same folder.
  await changeFolder(watch, claim, folder, "delete").finally(() => forgetVolume(watch, volume));
}

/**
 * Puts aside the folder that has the lasting name of a copy.
 *
 * @returns false if the claim uses that folder.
 */
async function freeName(watch: Watch, claim: string, incoming: Folder): Promise<boolean> {
  const folder = { ...incoming, path: withoutIncoming(incoming.path) };
  const inUse = folderOf(await volumeOf(watch.api, await readClaim(watch.api, claim)));
  // One server may go by two names, so only the paths are compared.
  if (folder.path === inUse?.path) return false;
  const aside = unusedAt(watch.clock.now());
  if (await changeFolder(watch, claim, folder, "aside", aside))
    watch.tell(`another copy of ${claim} is now in ${aside(nameOfFolder(folder))}`);
  return true;
}
