// Decides, from what the search has found, which folder a claim gets. It changes nothing.
import { posix } from "node:path";
import { manualPage } from "../../config/problems/manual";
import type { Config } from "../../config/schema";
import { hostsOf } from "../cluster/nodes";
import type { Watch } from "../cluster/waiting";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { isOfKind } from "./bindings";
import { namespaceOf } from "./claims";
import { chosenOf, describeCopy, doubtAbout, type Examined, hasData, newestOf } from "./copies";
import { type Folder, folderOf, isSameFolder, placeOf } from "./folders";
import type { StorageClass } from "./lostNfs";
import { changesPlace } from "./plan";
import { examine, type Findings, folderInUse, placeHolding, presentExport } from "./search";
import { isOfBramble, type Suspect } from "./suspects";

interface Compared {
  readonly newest: Examined;
  /** The copies that are put aside, except the one in use. */
  readonly older: readonly Examined[];
}

/** The claim gets a copy that it does not use now. */
export interface Taken extends Compared {
  readonly kind: "taken";
  /** The copy that it leaves, unless that is missing. */
  readonly inUse: Examined | undefined;
  /** The user has named it, so not even a newer backup replaces it. */
  readonly isChosen: boolean;
}

/**
 * - `open`: nothing can be decided. With `isFatal`, the run must not go on.
 * - `kept`: the claim keeps what it has.
 * - `lost`: no place has its data. The restorer fills `folder`, or else a new volume.
 * - `dropped`: it is lost, and the stack file does not ask for it.
 */
export type Verdict = { readonly suspect: Suspect } & (
  | { readonly kind: "open"; readonly line: string; readonly isFatal: boolean }
  | ({ readonly kind: "kept" } & Partial<Compared>)
  | Taken
  | { readonly kind: "lost"; readonly folder: Folder | undefined }
  | { readonly kind: "dropped" }
);

function unsearched({ suspect: { wanted }, silent }: Findings): string {
  const places = silent.map(({ place, why }) => `${placeOf(place)} cannot be searched: ${why}`);
  return `the newest data of ${wanted.name} may be elsewhere, because ${places.join("; ")}`;
}

function whereToRestore(config: Config, suspect: Suspect): Verdict {
  const { wanted, isWanted, claim, volume } = suspect;
  const [inUse, nfs] = [folderInUse(config, suspect), presentExport(config)];
  if (!claim?.spec?.volumeName) return { suspect, kind: "kept" };
  if (inUse && !changesPlace({ wanted, claim, volume }))
    return { suspect, kind: "lost", folder: inUse };
  if (!isWanted && (isOfBramble(claim) || !nfs)) return { suspect, kind: "dropped" };
  const path = posix.join(nfs?.path ?? "", namespaceOf(claim), wanted.name);
  const folder = nfs && wanted.storageClass === nfsStorageClass ? { ...nfs, path } : undefined;
  return { suspect, kind: "lost", folder };
}

/** Without a claim there is no backup job, and so no move. */
function misplaced({ wanted }: Suspect, newest: Examined, classes: readonly StorageClass[]) {
  if (isOfKind(wanted, newest.folder, classes)) return undefined;
  const change = newest.folder.server ? "set `shared: true`" : "remove `shared` and `storageClass`";
  return `bramble:${wanted.path}: the newest data of ${wanted.name} is in ${describeCopy(newest)}, and can move only once its app has been deployed: ${change} for one run`;
}

/** A volume of another class has no folder to look at, so it may have any write. */
function opaqueCopy({ volume, isOnLostNfs }: Suspect): Examined[] {
  if (volume === undefined || isOnLostNfs || folderOf(volume)) return [];
  const [host = volume.spec?.storageClassName] = hostsOf(volume);
  return [{ folder: { host, path: volume.metadata.name }, result: "unchanged", isWritten: true }];
}

/** What a place that has not answered means. Undefined: the claim can do without its answer. */
function withoutAnswer(config: Config, findings: Findings, isThere: boolean): Verdict | undefined {
  const { suspect, silent, folders } = findings;
  const [{ why, wanted }, own] = [suspect, folderInUse(config, suspect)];
  if (silent.length === 0) return undefined;
  const warning = { suspect, kind: "open", line: unsearched(findings), isFatal: false } as const;
  if (own && silent.some(({ place }) => isSameFolder(place, placeHolding(own))))
    return why === "moving" ? { suspect, kind: "kept" } : warning;
  // Whatever takes the name of a folder on the NFS server has to know what is there.
  const needsNfs =
    wanted.storageClass === nfsStorageClass && silent.some(({ place }) => place.server);
  if (why !== "new" && (needsNfs || (why === "stale" && !isThere))) {
    const fix = `→ bring it back, and run this again. If it is lost for good, see ${manualPage("runbooks/rebuild.md")}`;
    return { ...warning, line: `${warning.line}\n${fix}`, isFatal: true };
  }
  const hasNoOther = folders.every((one) => isSameFolder(one, own));
  return hasNoOther && (why === "stale" || why === "new") ? warning : undefined;
}

export async function verdictOn(
  watch: Watch,
  config: Config,
  findings: Findings,
  classes: readonly StorageClass[],
): Promise<Verdict> {
  const { suspect, folders } = findings;
  const { why, wanted, claim } = suspect;
  const [own, opaque] = [folderInUse(config, suspect), opaqueCopy(suspect)];
  const others = folders.filter((one) => !isSameFolder(one, own));
  const isThere = opaque.length > 0 || why === "moving" || others.length < folders.length;
  const unanswered = withoutAnswer(config, findings, isThere);
  if (unanswered) return unanswered;
  if (others.length === 0)
    return isThere ? { suspect, kind: "kept" } : whereToRestore(config, suspect);

  // A rebuild usually finds one folder in the right place, and need not read all its files.
  const [only, ...more] = others;
  if (!claim && only && more.length === 0 && isOfKind(wanted, only, classes)) {
    const newest = { folder: only, result: "unchanged", isWritten: true };
    return { suspect, kind: "taken", newest, older: [], inUse: undefined, isChosen: false };
  }
  const examined = await examine(watch, wanted, own ? [own, ...others] : others);
  const copies = [...opaque, ...examined.filter(({ isMissing }) => !isMissing)];
  const inUse = opaque[0] ?? copies.find(({ folder }) => folder === own);
  if (inUse === undefined && !copies.some(hasData)) return whereToRestore(config, suspect);
  const refuse = (line: string): Verdict => ({ suspect, kind: "open", line, isFatal: true });
  const chosen = chosenOf(copies);
  const newest = chosen ?? newestOf(copies);
  if (newest === undefined) return refuse(doubtAbout(wanted.name, copies, inUse));
  const older = copies.filter((one) => one !== newest && one !== inUse);
  if (newest === inUse) return { suspect, kind: "kept", newest, older };
  const refusal = claim === undefined ? misplaced(suspect, newest, classes) : undefined;
  if (refusal !== undefined) return refuse(refusal);
  return { suspect, kind: "taken", newest, older, inUse, isChosen: chosen !== undefined };
}
