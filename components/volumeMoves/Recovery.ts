import { posix } from "node:path";
import { hasAppBackups } from "../../config/derived";
import type { Config } from "../../config/schema";
import { pathOf } from "../cluster/kinds.ts";
import { list } from "../cluster/api";
import { runError } from "../engine/runError";
import type { Watch } from "../cluster/waiting";
import type { Outside } from "../engine/outside";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { bindingTo } from "./bindings";
import {
  type Claim,
  forgetVolume,
  holdersOf,
  namespaceOf,
  putVolume,
  release,
  reservedFor,
  type Volume,
  volumesPath,
} from "./claims";
import { describeCopy, type Examined, hasData } from "./copies";
import {
  type Folder,
  folderOf,
  isSameFolder,
  nameOfFolder,
  placeOf,
  storageFolder,
  unusedAt,
} from "./folders";
import { changeFolder, runIn } from "./jobs";
import { classesPath, lostVolumes, reportLoss, type StorageClass } from "./lostNfs";
import { rebind, type Rebinding } from "./rebind";
import { type Findings, folderInUse, onFolder, placeHolding, search } from "./search";
import { endRestore, isOfBramble, isSpare, type Suspect } from "./suspects";
import { type Taken, type Verdict, verdictOn } from "./verdicts";

/** What a lost NFS server has held, in the form that `reportLoss` takes. */
export const lostClaims = (suspects: readonly Suspect[]) =>
  suspects.flatMap(({ isOnLostNfs, claim, volume }) =>
    isOnLostNfs && claim && volume ? { claim, volume } : [],
  );

/**
 * Gives each suspect claim the newest copy of its data, wherever that is. If there is none, the claim
 * gets an empty volume where the stack file wants it, and the restorer fills that. No file is deleted.
 */
export class Recovery {
  private classes: readonly StorageClass[] = [];
  private volumes: readonly Volume[] = [];

  constructor(
    private readonly outside: Pick<Outside, "announce" | "isPreview">,
    private readonly config: Config,
    private readonly watch: Watch,
  ) {}

  /** In a preview, which starts no Job, this only says what it would do. */
  async run(suspects: readonly Suspect[]): Promise<void> {
    const { outside, config, watch } = this;
    await this.announce(suspects);
    if (outside.isPreview) return;
    this.classes = await list<StorageClass>(watch.api, classesPath);
    this.volumes = await list<Volume>(watch.api, volumesPath);
    const verdicts: Verdict[] = [];
    for (const findings of await search(watch, config, suspects, this.volumes)) {
      await this.forgetVanished(findings);
      verdicts.push(await verdictOn(watch, config, findings, this.classes));
    }
    await this.makeFolders(verdicts);
    for (const one of verdicts) if (one.kind === "taken") await this.prepare(one.suspect, one);
    await rebind(
      watch,
      config,
      verdicts.flatMap((one) => this.rebindingOf(one) ?? []),
    );
    for (const one of verdicts) await this.conclude(one);
    await this.forgetLostSpares();
    const open = verdicts.filter((one) => one.kind === "open");
    for (const { line, isFatal } of open) if (!isFatal) await outside.announce(line);
    const errors = open.flatMap(({ line, isFatal }) => (isFatal ? line : []));
    if (errors.length > 0) throw runError(errors.join("\n"));
    if (open.length === 0) await endRestore(watch.api);
  }

  private async announce(suspects: readonly Suspect[]): Promise<void> {
    const { lines, errors } = await reportLoss(this.watch, this.config, lostClaims(suspects));
    if (errors.length > 0) throw runError(errors.join("\n"));
    for (const { claim } of this.config.storage.nfs?.state === "gone" ? lostClaims(suspects) : [])
      if (!isOfBramble(claim))
        lines.push(
          `the claim ${namespaceOf(claim)}/${claim.metadata.name} is deleted: give it another class than ${nfsStorageClass} in the chart or manifest that has made it`,
        );
    const stale = suspects.flatMap(({ why, wanted }) => (why === "stale" ? wanted.name : []));
    if (stale.length > 0)
      lines.push(`this run first looks for the newest data of ${stale.join(", ")}`);
    for (const line of lines) await this.outside.announce(line);
  }

  /** A volume that waits for its claim would get that claim, although its folder is gone. */
  private async forgetVanished({ suspect, folders, silent }: Findings): Promise<void> {
    for (const volume of suspect.volume ? [] : reservedFor(suspect.wanted.name, this.volumes)) {
      const folder = folderOf(volume);
      const isSearched =
        folder?.host !== undefined && folder.path.startsWith(`${storageFolder}/pvc-`);
      if (!isSearched || folders.some((one) => isSameFolder(one, folder))) continue;
      if (!silent.some(({ place }) => place.host === folder.host))
        await forgetVolume(this.watch, volume);
    }
  }

  /** Makes the empty folders, with one Job for each place. That also shows that a new NAS works. */
  private async makeFolders(verdicts: readonly Verdict[]): Promise<void> {
    const folders = verdicts.flatMap((one) => (one.kind === "lost" ? (one.folder ?? []) : []));
    const places = new Map(folders.map(placeHolding).map((one) => [nameOfFolder(one), one]));
    for (const place of places.values()) {
      const paths = folders
        .filter((one) => isSameFolder(placeHolding(one), place))
        .map(({ path }) => posix.relative(place.path, path));
      const doing = `making the folders of volumes on ${placeOf(place)}`;
      await runIn(this.watch, { claim: "folders", doing }, place, ["make", ...paths]).catch(
        (error: unknown) => {
          throw runError(`${doing} has failed: ${(error as Error).message}`);
        },
      );
    }
  }

  /** Readies a copy that no claim uses. A backup may be newer still, which the restorer finds out. */
  private async prepare(suspect: Suspect, { newest: { folder }, isChosen }: Taken): Promise<void> {
    const [{ config, watch, classes }, { wanted, claim }] = [this, suspect];
    // found-volumes.sh has done all this for the folders that it has found.
    if (!claim && this.volumesOf(suspect, folder).length > 0) return;
    if (!isChosen && !wanted.isNotBackedUp && hasAppBackups(config))
      await onFolder(watch, wanted, folder, ["hold"]);
    // The NFS driver gives a new claim the folder of its name by itself.
    const { volume } = bindingTo(config, suspect, folder, classes, watch.clock.now());
    if (!claim && volume && folder.host) await putVolume(watch, volume);
  }

  private volumesOf({ wanted }: Suspect, folder: Folder): Volume[] {
    const reserved = reservedFor(wanted.name, this.volumes);
    return reserved.filter((one) => isSameFolder(folderOf(one), folder));
  }

  private rebindingOf(verdict: Verdict): Rebinding | undefined {
    const { suspect } = verdict;
    const [{ claim }, own] = [suspect, folderInUse(this.config, suspect)];
    if (claim && verdict.kind === "lost" && !isSameFolder(verdict.folder, own))
      return { suspect, claim, folder: verdict.folder, leavesCopy: false };
    if (!claim || verdict.kind !== "taken") return undefined;
    const { newest, inUse, isChosen } = verdict;
    const watched = inUse && !isChosen ? own : undefined;
    return { suspect, claim, folder: newest.folder, leavesCopy: inUse !== undefined, watched };
  }

  private async conclude(verdict: Verdict): Promise<void> {
    const { suspect } = verdict;
    const { wanted, claim, volume } = suspect;
    if (verdict.kind === "dropped" && claim) await this.drop(claim, volume);
    if (verdict.kind === "lost" && !this.rebindingOf(verdict)) await this.hurry(wanted.name);
    if (verdict.kind === "taken" && (claim || verdict.older.length > 0)) {
      const { newest, inUse } = verdict;
      const left = inUse && hasData(inUse) ? `; ${describeCopy(inUse)} stays as an old copy` : "";
      await this.outside.announce(
        `the volume ${wanted.name} goes on with ${describeCopy(newest)}${left}`,
      );
    }
    if (verdict.kind === "taken" || verdict.kind === "kept")
      for (const one of verdict.older ?? []) await this.putAside(suspect, one);
  }

  private async putAside(suspect: Suspect, copy: Examined): Promise<void> {
    const [{ watch }, { name }, aside] = [this, suspect.wanted, unusedAt(this.watch.clock.now())];
    for (const volume of this.volumesOf(suspect, copy.folder))
      if (volume.metadata.name !== suspect.volume?.metadata.name) await forgetVolume(watch, volume);
    await changeFolder(watch, name, copy.folder, "aside", aside);
    const now = describeCopy({
      ...copy,
      folder: { ...copy.folder, path: aside(copy.folder.path) },
    });
    if (hasData(copy))
      await this.outside.announce(`another copy of ${name} is kept aside in ${now}`);
  }

  /** A kubelet waits up to two minutes before it tries again to mount a folder that was missing. */
  private async hurry(claim: string): Promise<void> {
    for (const { metadata, status } of await holdersOf(this.watch.api, claim))
      if (status.phase === "Pending" && metadata.labels?.["pod-template-hash"])
        await this.watch.api(pathOf("pods", metadata.namespace, metadata.name), "DELETE");
  }

  private async drop(claim: Claim, volume: Volume | undefined): Promise<void> {
    await release(this.watch, claim.metadata.name, { namespace: namespaceOf(claim), isLost: true });
    if (volume) await forgetVolume(this.watch, volume);
  }

  /** Deletes the objects of the old and unfinished copies that a lost NFS server has held. */
  private async forgetLostSpares(): Promise<void> {
    const isLost = await lostVolumes(this.config, this.watch.api);
    for (const volume of (await list<Volume>(this.watch.api, volumesPath)).filter(isLost)) {
      const { name = "", namespace } = volume.spec?.claimRef ?? {};
      if (volume.status?.phase !== "Bound") await forgetVolume(this.watch, volume);
      else if (isSpare(name)) await this.drop({ metadata: { name, namespace } }, volume);
    }
  }
}
