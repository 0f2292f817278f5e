// Looks for the folders of volumes on the hosts and on the NFS server, and examines them, with Jobs.
import { posix } from "node:path";
import type { core } from "@pulumi/kubernetes/types/output";
import { appsNamespace } from "../../catalogue/network";
import type { Config } from "../../config/schema";
import { nfsExportOf } from "../../config/sections/storage";
import { list } from "../cluster/api";
import { isTrue, type StoredObject } from "../cluster/objects";
import { Unavailable } from "../cluster/patience.ts";
import type { Watch } from "../cluster/waiting";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { checksum } from "../shared/checksum";
import { reservedFor, type Volume } from "./claims";
import { type Examined, hasData } from "./copies";
import {
  type Folder,
  folderOf,
  isSameFolder,
  nameOfFolder,
  parentOf,
  placeOf,
  storageFolder,
} from "./folders";
import { runIn } from "./jobs";
import type { Suspect } from "./suspects";
import type { WantedVolume } from "./wanted";

/** What the places have answered for one volume. */
export interface Findings {
  readonly suspect: Suspect;
  /** The folders that are named like the volume. Old and unfinished copies have other names. */
  readonly folders: readonly Folder[];
  /** The places that could not be searched, each with the reason. */
  readonly silent: readonly { readonly place: Folder; readonly why: string }[];
}

/** The export of the stack's NFS server, unless that is gone. */
export function presentExport(config: Config): Folder | undefined {
  const nfs = config.storage.nfs?.state === "gone" ? undefined : nfsExportOf(config);
  return nfs && { server: nfs.server, path: posix.join(nfs.path, ".").replace(/(?<=.)\/$/, "") };
}

/** The folder that a claim uses, unless its host or its NFS server is gone. */
export function folderInUse(config: Config, { volume, isOnLostNfs }: Suspect): Folder | undefined {
  const folder = isOnLostNfs ? undefined : folderOf(volume);
  const isGone =
    config.cluster.source === "k3s" &&
    folder?.host !== undefined &&
    !config.hosts.some(({ name, state }) => name === folder.host && state === "present");
  return isGone ? undefined : folder;
}

/** The folder that holds a host's volumes, or the export that holds those of all namespaces. */
export const placeHolding = (folder: Folder): Folder =>
  folder.server === undefined ? parentOf(folder) : parentOf(parentOf(folder));

function hostsFor(config: Config, suspect: Suspect, volumes: readonly Volume[]): Folder[] {
  const { why, wanted } = suspect;
  const known = [...reservedFor(wanted.name, volumes).map(folderOf), folderOf(suspect.volume)];
  if (why === "lost") return [];
  // An existing cluster may keep its volumes anywhere.
  if ((why === "new" && !suspect.mayBeOnHost) || config.cluster.source !== "k3s")
    return known.flatMap((one) => (one?.host === undefined ? [] : parentOf(one)));
  const isAsked = ({ name, site }: Config["hosts"][number]) =>
    site === undefined || name === wanted.pin?.host || known.some((one) => one?.host === name);
  return config.hosts
    .filter((host) => host.state === "present" && isAsked(host))
    .map(({ name }) => ({ host: name, path: storageFolder }));
}

function exportFor(config: Config, suspect: Suspect): Folder | undefined {
  const [{ why, wanted }, inUse] = [suspect, folderInUse(config, suspect)];
  // One server may go by two names, and its folder must not be taken for two copies.
  if (inUse?.server !== undefined) return why === "stale" ? placeHolding(inUse) : undefined;
  const isAsked = why !== "moving" || wanted.storageClass === nfsStorageClass;
  return isAsked ? presentExport(config) : undefined;
}

/** A Job's result has room for 4096 bytes. */
const namesPerJob = 20;

const isFolderOf = (claim: string, { server }: Folder, name: string) =>
  server === undefined ? name.endsWith(`_${appsNamespace}_${claim}`) : name === claim;

/** @returns undefined if an export has no folder for the apps at all. */
async function listPlace(watch: Watch, place: Folder, claims: readonly string[]) {
  const isExport = place.server !== undefined;
  const patterns = claims.map((claim) => (isExport ? claim : `pvc-*_${appsNamespace}_${claim}`));
  const [within, names] = [isExport ? appsNamespace : ".", [] as string[]];
  const step = {
    claim: `search-${checksum({ place: nameOfFolder(place) })}`,
    doing: `looking for copies of volumes on ${placeOf(place)}`,
  };
  while (patterns.length > 0) {
    const args = ["list", within, ...patterns.splice(0, namesPerJob)];
    const found = await runIn(watch, step, place, args);
    if (found.result === "empty") return undefined;
    names.push(...(found.names ?? []));
  }
  return names.map((name) => ({ ...place, path: posix.join(place.path, within, name) }));
}

/** Asks each place once, for all volumes that it may have. */
export async function search(
  watch: Watch,
  config: Config,
  suspects: readonly Suspect[],
  volumes: readonly Volume[],
): Promise<Findings[]> {
  const nodes = await list<StoredObject<core.v1.Node>>(watch.api, "/api/v1/nodes");
  const ready = nodes.flatMap((node) => (isTrue(node, "Ready") ? node.metadata.name : []));
  const wishes = suspects.map((suspect) => {
    const all = [...hostsFor(config, suspect, volumes), exportFor(config, suspect) ?? []].flat();
    const places = new Map(suspect.isOwn ? all.map((one) => [nameOfFolder(one), one]) : []);
    return { suspect, places };
  });
  const ask = async (key: string, place: Folder) => {
    if (place.host !== undefined && !ready.includes(place.host)) return "it is down";
    const claims = wishes.flatMap((one) => (one.places.has(key) ? one.suspect.wanted.name : []));
    return listPlace(watch, place, claims).catch((error: unknown) => {
      if (error instanceof Unavailable) throw error;
      return (error as Error).message;
    });
  };
  const everywhere = [...new Map(wishes.flatMap(({ places }) => [...places]))];
  const answers = new Map(
    await Promise.all(
      everywhere.map(async ([key, place]) => [key, await ask(key, place)] as const),
    ),
  );
  return wishes.map(({ suspect, places }) => {
    const [folders, silent]: [Folder[], Findings["silent"][number][]] = [[], []];
    const [{ name }, inUse] = [suspect.wanted, folderInUse(config, suspect)];
    for (const [key, place] of places) {
      const answer = answers.get(key);
      if (typeof answer === "string") silent.push({ place, why: answer });
      else if (answer)
        folders.push(...answer.filter(({ path }) => isFolderOf(name, place, posix.basename(path))));
      else if (inUse && isSameFolder(place, placeHolding(inUse)))
        silent.push({ place, why: `${place.path} has no folder ${appsNamespace}` });
    }
    return { suspect, folders, silent };
  });
}

/** Runs a verb of move.sh on the folder of a volume. */
export function onFolder(
  watch: Watch,
  { name: claim, user }: Pick<WantedVolume, "name" | "user">,
  folder: Folder,
  [verb = "", ...args]: readonly string[],
) {
  const step = { claim, doing: `looking at ${nameOfFolder(folder)}` };
  return runIn(watch, step, parentOf(folder), [verb, posix.basename(folder.path), ...args], user);
}

/** Finds out all that `newestOf` needs to know about the copies of a volume. */
export async function examine(
  watch: Watch,
  wanted: WantedVolume,
  folders: readonly Folder[],
): Promise<Examined[]> {
  const copies: Examined[] = [];
  for (const folder of folders)
    copies.push({
      isWritten: true,
      ...(await onFolder(watch, wanted, folder, ["examine"])),
      folder,
    });
  const resting = copies.filter((one) => hasData(one) && !one.isWritten);
  const examined: Examined[] = [];
  for (const copy of copies) {
    const asked = resting.flatMap((one) => (one === copy ? [] : (one.mark ?? [])));
    const isAsked = hasData(copy) && asked.length > 0;
    const { names: marks = [] } = isAsked
      ? await onFolder(watch, wanted, copy.folder, ["marks", ...asked])
      : {};
    examined.push({ ...copy, marks });
  }
  return examined;
}
