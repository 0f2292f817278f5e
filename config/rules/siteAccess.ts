// What a host at another site can reach at home. Others may be able to get at such a host.
import { posix } from "node:path";
import { claimsOf, mountsOf } from "../apps/volumes";
import { hasAppBackups } from "../derived";
import { problem, type Problems, valuesIn } from "../problems/problems";
import type { Config, HostConfig } from "../schema";
import { nodeOf } from "../apps/placement";

const appsOn = ({ apps }: Config, host: string) =>
  Object.entries(apps).filter(([name]) => nodeOf(apps, name) === host);

/** The apps whose backup jobs run on a host. */
function backedUpOn(config: Config, host: string): string[] {
  if (!hasAppBackups(config)) return [];
  return appsOn(config, host)
    .filter(([name, row]) => claimsOf(config.apps, name, row).some(({ volume }) => volume.backup))
    .map(([name]) => name);
}

/**
 * The apps on a host that may mount Bramble's NFS export. Only folders are compared, because the
 * server may have any name.
 */
function exportUsersOn(config: Config, host: string): string[] {
  const { nfs } = config.storage;
  if (nfs?.host === undefined) return [];
  const isExported = (folder: unknown) =>
    typeof folder === "string" && posix.join(folder, "/").startsWith(posix.join(nfs.path, "/"));
  return appsOn(config, host)
    .filter(
      ([name, row]) =>
        mountsOf(name, row).some(
          ({ volume }) => volume.media === true || isExported(volume.nfs?.replace(/^[^:]*:/, "")),
        ) ||
        [...valuesIn(row.patch)].some(([path, value]) => path.includes("nfs") && isExported(value)),
    )
    .map(([name]) => name);
}

/**
 * Whether the NFS export admits a host. Root on that host can then read and change all of it.
 * Backups count wherever they go: a restore also mounts the former destinations, which only the
 * keyring knows, and the export may be one of them.
 */
export const needsExport = (config: Config, { name, site }: HostConfig): boolean =>
  site === undefined || [...exportUsersOn(config, name), ...backedUpOn(config, name)].length > 0;

/** Warns of apps that give a host at another site more than their own data. */
export function* siteAccessWarnings(config: Config): Problems {
  const andExport = config.storage.nfs?.host === undefined ? "" : ", and all of storage.nfs.path";
  for (const { name, site, state } of config.hosts) {
    if (site === undefined || state !== "present") continue;
    const backedUp = backedUpOn(config, name);
    const mounting = exportUsersOn(config, name);
    if (backedUp[0] !== undefined)
      yield problem(
        `apps.${backedUp[0]}.node`,
        `${name} is at another site, and gets the keys to the backups of all apps${andExport}: if others can get at that host, set \`backup: false\` on the volumes of ${backedUp.join(", ")}`,
      );
    if (mounting[0] !== undefined)
      yield problem(
        `apps.${mounting[0]}.node`,
        `${name} is at another site, and may read and change all of storage.nfs.path: if others can get at that host, keep the volumes of ${mounting.join(", ")} out of that folder`,
      );
  }
}
