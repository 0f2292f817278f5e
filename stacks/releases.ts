import { OwnReleases } from "../components/helm/OwnReleases";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import { childOptions, type ClusterScope } from "../components/shared/options";
import type { Settings } from "./loadSettings";
import { ownReleases } from "../config/sections/releases";
import type { Config } from "../config/schema";
import type { WorkloadBase } from "./platform";
import { restorerNamespace } from "../components/workloads/backups";

/** Installs the user's own charts, after the platform's CRDs, which they may use. */
export function releases(
  config: Pick<Config, "releases" | "cluster" | "media">,
  secrets: Settings["appSecrets"],
  { provider, anchor, kubectl }: ClusterScope & { readonly kubectl: KubectlPlace },
  base: WorkloadBase,
): void {
  const rows = ownReleases(config);
  if (rows.length === 0) return;
  const dependsOn = [...base.dependsOn, ...base.largeDefinitions, ...(base.ingress?.ready ?? [])];
  const restorer = restorerNamespace(config);
  new OwnReleases(
    "releases",
    { ...base, releases: rows, secrets, restorer, kubectl },
    childOptions(undefined, { provider, anchor, dependsOn }),
  );
}
