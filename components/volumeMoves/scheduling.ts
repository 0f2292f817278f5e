// Finds the apps that no host could run, because of where their volumes are. It only reads.
import { linkedApps, mountsOf } from "../../config/apps/volumes";
import { taintsOf, untolerated } from "../../config/rules/sites";
import type { Config } from "../../config/schema";
import { type Api, list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import { type Claim, claimsPath, reservedFor, type Volume, volumesPath } from "./claims";
import { isLocal, type Move } from "./plan";
import type { WantedVolume } from "./wanted";

/** A volume, and the host that has it or is to get it. */
export interface Placed {
  readonly wanted: WantedVolume;
  readonly host: string;
}

const isOnDisk = ({ accessMode, storageClass }: WantedVolume) =>
  accessMode === "ReadWriteOnce" &&
  (storageClass === undefined || nodeLocalClasses.includes(storageClass));

/** The volumes that have to be on one host with this one, because running apps link them. */
export function groupOf(wanted: WantedVolume, all: readonly WantedVolume[]): WantedVolume[] {
  const local = all.filter(isOnDisk);
  const links = local.map(({ users }) => users);
  const apps = wanted.users.flatMap((app) => linkedApps(app, links));
  return local.filter(({ users }) => users.some((app) => apps.includes(app)));
}

/** The fields of an app's `patch` that choose its host. */
interface Patch {
  readonly nodeSelector?: Readonly<Record<string, string>> | null;
  readonly tolerations?: readonly unknown[] | null;
}

function apart({ apps }: Config, placed: readonly Placed[], canMove: boolean): string[] {
  const hosts = [...new Set(placed.map(({ host }) => host))].sort();
  if (hosts.length < 2) return [];
  const users = [...new Set(placed.flatMap(({ wanted }) => wanted.users))].sort();
  const mounts = users.flatMap((app) => (apps[app] ? mountsOf(app, apps[app]) : []));
  const link = mounts.find(({ volume }) => volume.name !== undefined && volume.size === undefined);
  const [first = ""] = users;
  const where = placed.map(({ wanted, host }) => `${wanted.name} is on ${host}`).join(", ");
  const fix = canMove
    ? `set apps.${link?.app ?? first}.node to ${hosts.join(" or ")}, which moves the other volumes there`
    : "deploy them once without sharing a volume, and then set `node`";
  return [
    `bramble:${link?.path ?? `apps.${first}.volumes`}: ${users.join(", ")} can run only on a host that has all their volumes, but ${where}: ${fix}`,
  ];
}

/** The apps that the host of their volume would not take. */
function unwelcome({ apps, hosts }: Config, { wanted, host }: Placed): string[] {
  const row = hosts.find(({ name }) => name === host);
  return wanted.users.flatMap((app) => {
    const { nodeSelector, tolerations } = (apps[app]?.patch ?? {}) as Patch;
    const selected = nodeSelector?.["kubernetes.io/hostname"] ?? host;
    const is = `the volume ${wanted.name} is on ${host}`;
    if (selected !== host)
      return `bramble:apps.${app}.patch: asks for ${selected}, but ${is}: set \`node: ${selected}\` instead, which moves the volume`;
    if (row === undefined || untolerated(taintsOf(row), tolerations) === undefined) return [];
    return row.site === undefined
      ? `bramble:apps.${app}.node: ${is}, whose taint keeps ${app} off: name another host, which moves the volume, or tolerate the taint in \`patch\``
      : `bramble:apps.${app}.node: ${is}, which is at another site: name that host, or another one, which moves the volume`;
  });
}

/**
 * Returns a line for each group of apps that could not run, and the new volumes that have to be made
 * beside others. Kubernetes would make those wherever the first of their apps starts.
 */
export async function checkScheduling(
  api: Api,
  config: Config,
  all: readonly WantedVolume[],
  moves: readonly Move[],
): Promise<{ conflicts: string[]; unplaced: Placed[] }> {
  // With `node`, the moves bring all volumes of a group together.
  const free = all.filter((one) => isOnDisk(one) && one.pin === undefined && one.users.length > 0);
  if (free.length === 0) return { conflicts: [], unplaced: [] };
  const [claims, volumes] = await Promise.all([
    list<Claim>(api, claimsPath),
    list<Volume>(api, volumesPath),
  ]);
  const claimOf = ({ name }: WantedVolume) => claims.find(({ metadata }) => metadata.name === name);
  const isGone = (host: string) =>
    config.hosts.some((one) => one.name === host && one.state === "gone");
  const volumesOf = (wanted: WantedVolume) =>
    reservedFor(wanted.name, volumes).filter(({ status }) => status?.phase !== "Released");
  const placed = free.flatMap((wanted) => {
    const { copy, storageClass } = moves.find((move) => move.wanted === wanted) ?? {};
    const moved = copy && storageClass && (isLocal(storageClass) ? [copy.host] : []);
    const hosts = moved ?? volumesOf(wanted).flatMap(hostsOf).slice(0, 1);
    return hosts.filter((host) => !isGone(host)).map((host) => ({ wanted, host }));
  });
  const placedWith = (wanted: WantedVolume) => {
    const group = groupOf(wanted, free);
    return placed.filter((one) => group.includes(one.wanted));
  };
  const conflicts = [
    ...placed.flatMap(({ wanted }) => {
      const group = placedWith(wanted);
      return apart(
        config,
        group,
        group.every((one) => claimOf(one.wanted)),
      );
    }),
    ...placed.flatMap((one) => unwelcome(config, one)),
  ];
  const unplaced = free
    .filter((one) => one.users.length > 1 && !claimOf(one) && volumesOf(one).length === 0)
    .flatMap((wanted) =>
      placedWith(wanted)
        .slice(0, 1)
        .map(({ host }) => ({ wanted, host })),
    );
  return { conflicts: [...new Set(conflicts)], unplaced };
}
