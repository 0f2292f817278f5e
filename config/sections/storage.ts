import { join } from "node:path/posix";
import { z } from "zod";
import { chartOverrides } from "./charts";
import type { ClusterConfig } from "./cluster";
import { absolutePath, dnsLabel, nonEmpty } from "../values/fields";
import type { HostConfig } from "./hosts";
import type { MediaConfig } from "./media";
import { problem, type Problems } from "../problems/problems";

export const storage = z.strictObject({
  nfs: z
    .strictObject({
      server: nonEmpty.optional().describe("Name or address of the NFS server."),
      host: dnsLabel
        .optional()
        .describe("Instead of `server`: a host of this cluster that exports its SSD."),
      path: absolutePath.describe("Exported directory."),
      mountOptions: z
        .array(z.string())
        .default(["nfsvers=4.1", "hard"])
        .describe("Options with which hosts mount new volumes."),
      driver: z.strictObject(chartOverrides).prefault({}).describe("Chart of csi-driver-nfs."),
    })
    .optional()
    .describe("NFS for shared volumes (class `nfs-client`, ReadWriteMany)."),
});

/** What the rules of this section read. */
interface Sections {
  readonly storage: z.output<typeof storage>;
  readonly cluster: ClusterConfig;
  readonly hosts: readonly HostConfig[];
  readonly media: MediaConfig;
}

export function* storageProblems({ storage: { nfs }, media, cluster, hosts }: Sections): Problems {
  if (nfs === undefined) {
    // On a k3s cluster of Bramble, only `storage.nfs` provides the class `nfs-client`.
    for (const key of ["mediaClass", "configClass"] as const) {
      if (media.enabled && cluster.source === "k3s" && media.storage[key] === "nfs-client")
        yield problem(
          `media.storage.${key}`,
          "nfs-client needs an NFS server: set storage.nfs, name another class (local-path keeps the data on one host), or set media.enabled to false",
        );
    }
  } else if ((nfs.server === undefined) === (nfs.host === undefined)) {
    const message =
      "name either `server` (a NAS) or `host` (a host that exports its SSD), not both";
    yield problem("storage.nfs", message);
  } else if (nfs.host !== undefined && !hosts.some(({ name }) => name === nfs.host)) {
    yield problem("storage.nfs.host", `${nfs.host} is not the name of a host in \`hosts\``);
  }
}

/** Refuses to export a whole data disk: k3s keeps the cluster's keys in a folder at its top. */
export function* exportProblems({ storage: { nfs }, hosts }: Sections): Problems {
  const disk = hosts.find(({ name }) => name === nfs?.host)?.dataDisk;
  if (nfs === undefined || disk === undefined) return;
  if (join(disk, "/").startsWith(join(nfs.path, "/")))
    yield problem(
      "storage.nfs.path",
      `${nfs.path} would export k3s's data on ${disk} too: name a folder on that disk, such as ${join(disk, "nfs")}`,
    );
}
