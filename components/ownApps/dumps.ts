import { posix } from "node:path";
import { allDumps, serverOptions } from "../../config/apps/dumps";
import type { Config } from "../../config/schema";
import type { Dump } from "../backup/settings";
import { ownAppSpec, pullSecret } from "./spec";

/**
 * The dump that is backed up instead of a database server's files in a claim; `undefined` if the
 * claim has no dump.
 */
export function ownDump(
  claim: string,
  { apps, hosts, cluster }: Pick<Config, "apps" | "hosts" | "cluster">,
): Dump | undefined {
  const found = allDumps(apps).find(({ mount }) => mount?.claim === claim);
  if (found?.mount === undefined) return undefined;
  const { app, row, sidecar, container, dump, folder, mount, port } = found;
  const spec = ownAppSpec(apps, app, row);
  const isPreset = typeof dump === "string";
  return {
    spec: { ...spec, pullSecret: cluster.source === "existing" ? pullSecret : undefined },
    container: sidecar ?? app,
    save: isPreset ? [] : dump.save,
    load: isPreset ? serverOptions(container) : dump.load,
    variables: {
      ...(isPreset && { DUMP_PRESET: dump, DUMP_PORT: String(port) }),
      DUMP_FOLDER: folder,
      DUMP_MOUNT: posix.resolve(mount.mountPath),
      ...(mount.volume.subPath !== undefined && { DUMP_SUBPATH: mount.volume.subPath }),
    },
    isDisabled: !row.enabled,
    address: hosts.find(({ name }) => row.hostNetwork && name === row.node)?.address,
  };
}
