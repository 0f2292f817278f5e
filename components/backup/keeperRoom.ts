// Warns before a keeper runs out of room: from its disk, or from the stack file if it cannot be asked.
import { z } from "zod";
import { ownClaims } from "../../config/apps/volumes";
import { appBackupDestination, hasAppBackups } from "../../config/derived";
import { keepers } from "../../config/keepers";
import type { Config, HostConfig } from "../../config/schema";
import { mebibytesOf } from "../../config/values/quantity";

/** The output of `copies.sh status`. */
export const storeStatus = z.object({
  /** The mount point of the disk that has the store; empty for the system disk. */
  disk: z.string(),
  isReadable: z.boolean(),
  /** The store is on a link or a mount that Bramble did not make, and is never moved. */
  isPlacedByUser: z.boolean(),
  hasAppBackups: z.boolean(),
  sizeKb: z.number(),
  freeKb: z.number(),
});

export type StoreStatus = z.output<typeof storeStatus>;

/** The stores of the hosts that have answered, by the name of the host. */
type Stores = ReadonlyMap<string, StoreStatus | null | undefined>;

interface StoreProblem {
  readonly found: string;
  readonly fix: string;
  /** Backups to this host fail already. */
  readonly isFailure?: boolean;
}

/** The share of a host's disk that backups leave free. k3s evicts pods below 5 %. */
export const reservePercent = 10;

const warningPercent = 20;

/** Sizes are limits, which small apps never reach. So up to this sum, in GiB, only free space counts. */
const largeCard = 64;

const gi = (kilobytes: number) => `${String(Number((kilobytes / 2 ** 20).toFixed(1)))}Gi`;

/**
 * The order in which hosts become keepers. It changes no keeper of a running stack, because
 * `choose_keepers` in repository.sh prefers the hosts that have backups.
 */
export const dataDisksFirst = (hosts: readonly HostConfig[]): HostConfig[] =>
  hosts.toSorted((one, other) => Number(!one.dataDisk) - Number(!other.dataDisk));

function diskOf(store: StoreStatus | undefined): string {
  if (store?.isPlacedByUser) return "the disk that you chose";
  return store && store.disk !== "" ? store.disk : "its system disk";
}

/** The hosts that have the apps' backups, and those that would get them next. */
function likelyKeepers(config: Config, stores: Stores): string[] {
  if (!hasAppBackups(config) || appBackupDestination(config)) return [];
  const names = dataDisksFirst(keepers(config)).map(({ name }) => name);
  const present = names.filter((name) => stores.get(name)?.hasAppBackups);
  return [...new Set([...present, ...names])].slice(0, Math.max(2, present.length));
}

function roomProblem(
  { apps }: Config,
  { dataDisk }: HostConfig,
  store: StoreStatus | undefined,
): StoreProblem | undefined {
  const kept = `keeps the backups on ${diskOf(store)}`;
  const ways = `give it a ${dataDisk ? "larger " : ""}dataDisk, set a destination in ops.appBackups`;
  if (store && store.freeKb * 100 < store.sizeKb * warningPercent) {
    const percent = Math.floor((store.freeKb * 100) / store.sizeKb);
    return {
      found: `${kept}, which has ${percent} % free (${gi(store.freeKb)}), and backups stop below ${reservePercent} %`,
      fix: `free some space, ${ways}, or lower ops.appBackups.keep`,
      isFailure: percent < reservePercent,
    };
  }
  const volumes = [...ownClaims(apps).values()]
    .filter(({ volume }) => volume.backup)
    .map(({ path, size }) => ({ path, kb: mebibytesOf(size) * 1024 }))
    .sort((one, other) => other.kb - one.kb);
  const total = volumes.reduce((sum, { kb }) => sum + kb, 0);
  const room = store ? store.sizeKb * (1 - reservePercent / 100) : dataDisk ? Infinity : 0;
  if (total <= Math.max(room, largeCard * 2 ** 20)) return undefined;
  return {
    found: `${kept}${store ? ` of ${gi(store.sizeKb)}` : ""}, and the volumes to back up may grow to ${gi(total)}`,
    fix: `${store ? "" : "unless that disk is larger, "}${ways}, or set \`backup: false\` in ${volumes[0]?.path ?? ""}`,
  };
}

/** What is wrong with the store of a host. `found` continues a sentence that names the host. */
export function storeProblem(
  config: Config,
  host: HostConfig,
  stores: Stores,
): StoreProblem | undefined {
  const store = stores.get(host.name) ?? undefined;
  if (store?.isReadable === false) {
    return {
      found: `cannot read its backups on ${diskOf(store)}`,
      fix: "mount that disk and reboot the host, or run `pulumi up` again if it was interrupted",
      isFailure: true,
    };
  }
  const isKeeper = likelyKeepers(config, stores).includes(host.name);
  const room = isKeeper ? roomProblem(config, host, store) : undefined;
  if (!store || store.isPlacedByUser || store.disk === (host.dataDisk ?? "")) return room;
  return {
    found: `still keeps the backups on ${diskOf(store)}`,
    ...room,
    fix: `\`pulumi up\` moves them to ${host.dataDisk ?? "the system disk"} once no job uses them, if 15 % of that disk stay free`,
  };
}
