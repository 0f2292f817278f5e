import { mediaAppSettings } from "../../components/media/mediaSettings";
import { namespaceOf } from "../../components/ownApps/connections";
import type { AppBackupSettings } from "../../components/backup/settings";
import { dataNamespaces } from "../../components/workloads/backups";
import { stackWorkloads, type Workload } from "../../components/workloads/workloads";
import { enabledApps } from "../../config/apps/schema";
import { mountsOf } from "../../config/apps/volumes";
import { valueAt } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import type { PlannedResource } from "../plan/plan";
import { isOutsideComponents } from "./outsideComponents";

/** A place in which an app keeps its data. */
export interface Volume {
  /**
   * `<namespace>/<claim>` or `<namespace>/<database>`. A folder of a host or of a NAS has no claim,
   * and is `<namespace>/<app>:<path in the container>`.
   */
  readonly name: string;
  /** Whether a job of this stack backs it up. */
  readonly isBackedUp: boolean;
}

/** The claims and databases in a list of what is to be backed up. */
function dataIn({ namespace, backedUp }: Pick<AppBackupSettings, "namespace" | "backedUp">) {
  return backedUp.flatMap((one) => {
    if ("claim" in one) return `${namespace}/${one.claim}`;
    return "server" in one ? `${namespace}/${one.name}` : [];
  });
}

function claimsIn({ namespace, claims, service }: Workload): string[] {
  // A database server is backed up by its databases. A release's claim has no name.
  if (service === "mariadb") return [];
  return claims.flatMap(({ name }) => (name === "" ? [] : `${namespace}/${name}`));
}

/** The folders of hosts and NAS shares to which apps may write. */
function writableFolders({ apps, media }: Config): string[] {
  const shipped = media.enabled ? mediaAppSettings(media) : [];
  return [
    ...Object.entries(enabledApps(apps)),
    ...shipped.map((one) => [one.row.name, one.given] as const),
  ].flatMap(([app, row]) =>
    mountsOf(app, row)
      .filter(({ volume }) => (volume.nfs ?? volume.hostPath) !== undefined)
      .filter(({ volume }) => !volume.readOnly && volume.type !== "Socket")
      .map(({ mountPath }) => `${namespaceOf(row)}/${app}:${mountPath}`),
  );
}

/** The claim that a resource is, or those that it makes. A StatefulSet adds a number for each pod. */
function renderedClaims({ type, name, inputs }: PlannedResource): string[] {
  const text = (value: unknown, key: string) => {
    const found = valueAt(value, ["metadata", key]);
    return typeof found === "string" ? found : undefined;
  };
  const [namespace, own] = [text(inputs, "namespace") ?? "default", text(inputs, "name") ?? name];
  if (type === "kubernetes:core/v1:PersistentVolumeClaim") return [`${namespace}/${own}`];
  const templates = valueAt(inputs, ["spec", "volumeClaimTemplates"]);
  if (!Array.isArray(templates)) return [];
  return templates.map((template) => `${namespace}/${text(template, "name") ?? ""}-${own}`);
}

/**
 * The data of a stack's apps, and of Grafana, but no metrics or logs. The settings name what Bramble makes,
 * because an app that Argo CD delivers has no resources.
 *
 * @param config unset if the folder does not run Bramble's program.
 */
export function volumesOf(
  config: Config | undefined,
  resources: readonly PlannedResource[],
): Volume[] {
  const workloads = config ? stackWorkloads(config) : [];
  const saved = new Set(config ? dataNamespaces(config).flatMap(dataIn) : []);
  const names = new Set([
    ...workloads.flatMap(claimsIn),
    ...workloads.flatMap(dataIn),
    ...(config ? writableFolders(config) : []),
    ...resources.filter(isOutsideComponents).flatMap(renderedClaims),
  ]);
  return [...names].sort().map((name) => ({ name, isBackedUp: saved.has(name) }));
}
