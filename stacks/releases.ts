import type { Resource } from "@pulumi/pulumi";
import type { Backups } from "../components/backup/AppBackups";
import type { Connected } from "../components/cluster/ClusterProvider";
import { OwnReleases } from "../components/helm/OwnReleases";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import { childOptions, type ClusterScope } from "../components/options";
import type { Settings } from "../config/load";
import { localPath } from "../config/localFiles";
import { ownReleases } from "../config/releases";
import type { Config } from "../config/schema";
import { restorerNamespace } from "./appBackups";
import type { PlatformHandle } from "./platform";

/** Installs the user's own charts, after the platform's CRDs, which they may use. */
export function releases(
  config: Config,
  secrets: Settings["appSecrets"],
  { provider, anchor, kubectl, api }: ClusterScope & Connected & { readonly kubectl: KubectlPlace },
  needs: readonly Resource[],
  { guards, ingress, largeDefinitions }: PlatformHandle,
  backups: Backups,
): void {
  const rows = ownReleases(config);
  if (rows.length === 0) return;
  const mirror = config.charts.mirror && localPath(config.charts.mirror);
  const dependsOn = [...needs, ...largeDefinitions, ...(ingress?.ready ?? [])];
  const restorer = restorerNamespace(config);
  const goneHosts = config.hosts.filter(({ state }) => state === "gone").map(({ name }) => name);
  new OwnReleases(
    "releases",
    {
      releases: rows,
      secrets,
      mirror,
      guards,
      ingress,
      backups,
      restorer,
      goneHosts,
      kubectl,
      api,
    },
    childOptions(undefined, { provider, anchor, dependsOn }),
  );
}
