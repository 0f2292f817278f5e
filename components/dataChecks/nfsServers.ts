import { manualPage } from "../../config/problems/manual";
import type { Config } from "../../config/schema";
import { nfsExportOf } from "../../config/sections/storage";
import { type Api, list } from "../cluster/api";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { type Volume, volumesPath } from "../volumeMoves/claims";
import { lostVolumes } from "../volumeMoves/lostNfs";

/**
 * Warns of volumes that mount another NFS server than the stack file names. It is no error, because
 * the former server may still serve them.
 */
export async function onFormerNfsServers(config: Config, api: Api): Promise<string[]> {
  const wanted = nfsExportOf(config)?.server;
  if (wanted === undefined) return [];
  const [volumes, isLost] = [await list<Volume>(api, volumesPath), await lostVolumes(config, api)];
  const claims = new Map<string, string[]>();
  for (const { spec, status } of volumes.filter((one) => !isLost(one))) {
    const { storageClassName, csi, claimRef } = spec ?? {};
    const server: string = csi?.volumeAttributes?.["server"] ?? wanted;
    if (storageClassName !== nfsStorageClass || server === wanted || status?.phase !== "Bound")
      continue;
    const claim = [claimRef?.namespace, claimRef?.name].join("/");
    claims.set(server, [...(claims.get(server) ?? []), claim]);
  }
  const ifDead =
    config.storage.nfs?.state === "gone"
      ? "name it in storage.nfs.server"
      : "raise storage.nfs.generation";
  return [...claims].map(
    ([server, names]) =>
      `bramble:storage.nfs: ${wanted} applies only to new volumes, and ${server} is still mounted for ${names.join(", ")}: if the NAS has a new address, see ${manualPage("runbooks/new-addresses.md#the-nas-has-a-new-address")}; if it is dead, ${ifDead}`,
  );
}
