// Gives claims other volumes without copying anything, by the switches that also end a move.
import { siteOf } from "../../config/rules/sites";
import type { Config } from "../../config/schema";
import { list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { runError } from "../engine/runError";
import type { Watch } from "../cluster/waiting";
import { bindingTo } from "./bindings";
import {
  type Claim,
  createClaim,
  namespaceOf,
  release,
  reservedFor,
  type Volume,
  volumesPath,
} from "./claims";
import { newestOf } from "./copies";
import type { Folder } from "./folders";
import { classesPath, type StorageClass } from "./lostNfs";
import { groupOf, type Placed } from "./scheduling";
import { examine } from "./search";
import type { Suspect } from "./suspects";
import { close, record, settle, type Switch } from "./switches";
import { wantedVolumes } from "./wanted";

export interface Rebinding {
  readonly suspect: Suspect;
  readonly claim: Claim;
  /** Unset: a new, empty volume. */
  readonly folder: Folder | undefined;
  /** Whether the volume that it leaves still exists, and so stays as an old copy. */
  readonly leavesCopy: boolean;
  /** That old copy, if its app may write to it until it stops. */
  readonly watched?: Folder | undefined;
}

/** The host for a new volume: that of the stack file, or of the other volumes of its apps. */
function hostFor(
  config: Config,
  one: Rebinding,
  all: readonly Rebinding[],
  volumes: readonly Volume[],
) {
  const { wanted, isOwn } = one.suspect;
  if (one.folder || !isOwn) return one.folder?.host;
  const hosts = groupOf(wanted, wantedVolumes(config)).flatMap(({ name }) => {
    const other = all.find(({ suspect }) => suspect.isOwn && suspect.wanted.name === name);
    return other ? (other.folder?.host ?? []) : reservedFor(name, volumes).flatMap(hostsOf);
  });
  return wanted.pin?.host ?? hosts[0];
}

async function switchesOf(watch: Watch, config: Config, all: readonly Rebinding[]) {
  const classes = await list<StorageClass>(watch.api, classesPath);
  const [volumes, time] = [await list<Volume>(watch.api, volumesPath), watch.clock.now()];
  return all.map((one): Switch => {
    const { suspect, claim, folder, leavesCopy } = one;
    const { wanted, volume } = suspect;
    const host = hostFor(config, one, all, volumes);
    const apps = wanted.pin?.host === host ? (wanted.pin?.apps ?? []) : [];
    const isAtSite = siteOf(config.hosts, host) !== undefined;
    const next = bindingTo(config, suspect, folder, classes, time);
    return {
      name: wanted.name,
      app: wanted.app,
      time,
      pin: host === undefined ? undefined : { host, apps, isAtSite },
      old: { claim, volume, policy: volume?.spec?.persistentVolumeReclaimPolicy },
      next: folder ? next : { ...next, host },
      isLost: !leavesCopy,
    };
  });
}

/** The claims whose old copy has got a write between the comparison and the end of its pods. */
async function writtenMeanwhile(watch: Watch, all: readonly Rebinding[]): Promise<string[]> {
  const names: string[] = [];
  for (const { suspect, folder, watched } of all) {
    if (folder === undefined || watched === undefined) continue;
    const copies = await examine(watch, suspect.wanted, [folder, watched]);
    if (newestOf(copies) !== copies[0]) names.push(suspect.wanted.name);
  }
  return names;
}

/** All claims change together, because an app may have several. Its pods are replaced. */
export async function rebind(watch: Watch, config: Config, all: readonly Rebinding[]) {
  if (all.length === 0) return;
  const switches = await switchesOf(watch, config, all);
  const isWatched = all.some(({ watched }) => watched);
  for (const one of switches) await record(watch, isWatched ? { ...one, next: undefined } : one);
  await Promise.all(
    switches.map(({ name, old, isLost }) =>
      release(watch, name, { namespace: namespaceOf(old.claim), isLost }),
    ),
  );
  const written = await writtenMeanwhile(watch, all);
  if (isWatched && written.length === 0) for (const one of switches) await record(watch, one);
  const failure = await settle(watch);
  for (const one of switches) await close(watch, one);
  if (failure) throw failure;
  if (written.length > 0)
    throw runError(
      `${written.join(", ")} has just been written to, and stays as it is: run this again`,
    );
}

/** Makes the claims of new volumes, each for its host. */
export async function placeClaims(watch: Watch, config: Config, all: readonly Placed[]) {
  const classes = all.length > 0 ? await list<StorageClass>(watch.api, classesPath) : [];
  for (const { wanted, host } of all) {
    const unclaimed = { wanted, claim: undefined, isOnLostNfs: false };
    const { claim } = bindingTo(config, unclaimed, undefined, classes, 0);
    await createClaim(watch.api, claim, host);
  }
}
