// Reads which volumes and databases are in use, by the stack file or by anything in the cluster.
import { appsNamespace, pods as places } from "../../../catalogue/network";
import { type Controller, podTemplate } from "../../../components/updates/deployed";
import { readLedger } from "../../../components/backup/observe";
import { tagOf, templateOf } from "../../../components/backup/restorer/jobs.ts";
import { databaseTag } from "../../../components/backup/restorer/objects.ts";
import { type CronJob, pathOf, type Stored } from "../../../components/cluster/kinds.ts";
import { sharedName } from "../../../components/backup/settings";
import { type Api, list } from "../../../components/cluster/api";
import { qualifiedName, type StoredObject } from "../../../components/cluster/objects";
import { isRestored } from "../../../components/volumeMoves/suspects";
import { restorerNamespace } from "../../../components/workloads/backups";
import { stackWorkloads } from "../../../components/workloads/workloads";
import { mountsOf } from "../../../config/apps/volumes";
import type { Config } from "../../../config/schema";
import type { core } from "@pulumi/kubernetes/types/output";
import { nameLabel } from "../findApp";
import { tagOfClaim } from "./tags";

export type Volume = StoredObject<core.v1.PersistentVolume>;
export type Claim = StoredObject<core.v1.PersistentVolumeClaim>;
type Pod = StoredObject<core.v1.Pod>;

export const hasEnded = ({ status }: Pod): boolean =>
  ["Succeeded", "Failed"].includes(status?.phase ?? "");

export const partOf = ({ metadata }: Pick<StoredObject, "metadata">) =>
  metadata.labels?.["app.kubernetes.io/part-of"];

/** The tags that the stack file asks for, also those of disabled apps and those without backups. */
const declaredTags = (config: Config): string[] =>
  stackWorkloads(config).flatMap(({ namespace, service, claims, backedUp }) => [
    ...(service ? [service] : []),
    ...claims.map(({ name }) => tagOfClaim(config, namespace, name)),
    ...backedUp.map(({ tag }) => tag),
  ]);

export async function readUsage(api: Api, config: Config) {
  const [claims, volumes, pods, cronJobs, databases, ledger = {}, ...others] = await Promise.all([
    list<Claim>(api, "/api/v1/persistentvolumeclaims"),
    list<Volume>(api, "/api/v1/persistentvolumes"),
    list<Pod>(api, "/api/v1/pods"),
    list<Controller & CronJob>(api, "/apis/batch/v1/cronjobs"),
    list<Stored>(api, pathOf("databases", places.postgres.namespace)),
    readLedger(api, restorerNamespace(config)),
    ...["deployments", "statefulsets", "daemonsets"].map((kind) =>
      list<Controller>(api, `/apis/apps/v1/${kind}`),
    ),
  ]);
  const controllers = [...cronJobs, ...others.flat()];
  const mounts = [
    ...pods.filter((pod) => !hasEnded(pod)),
    ...controllers.map((one) => ({ metadata: one.metadata, spec: podTemplate(one).spec })),
  ].flatMap((user) => (user.spec?.volumes ?? []).map((volume) => ({ user, volume })));

  /** Who uses it, by tag. */
  const users = new Map<string, string>();
  for (const one of cronJobs) users.set(tagOf(templateOf(one)) ?? "", qualifiedName(one));
  for (const { user, volume } of mounts) {
    const claim = volume.persistentVolumeClaim?.claimName;
    if (claim) users.set(tagOfClaim(config, user.metadata.namespace, claim), qualifiedName(user));
  }
  for (const one of databases) users.set(databaseTag(one.metadata.name), qualifiedName(one));
  // Each database of MariaDB has a Deployment that is named like its tag.
  for (const one of controllers)
    if (one.metadata.namespace === places.mariadb.namespace)
      users.set(one.metadata.name, qualifiedName(one));
  const declared = declaredTags(config);
  for (const tag of declared) users.set(tag, "the stack file");

  /** The folders of hosts and NFS servers that are mounted without a claim. */
  const paths = [
    ...mounts.map(({ volume }) => volume.hostPath?.path ?? volume.nfs?.path),
    ...Object.entries(config.apps)
      .flatMap(([app, row]) => mountsOf(app, row))
      .map(({ volume }) =>
        [volume.hostPath ?? volume.nfs?.replace(/^.*?:/, ""), volume.subPath].join("/"),
      ),
  ].filter((one) => one !== undefined);
  const deployed = controllers
    .filter((one) => partOf(one) !== sharedName)
    .filter(({ metadata }) => [appsNamespace, config.media.namespace].includes(metadata.namespace))
    .flatMap(({ metadata }) => metadata.labels?.[nameLabel] ?? []);
  /** The tags of the volumes whose move has not ended; see components/volumeMoves/. */
  const moving = (await list<Stored>(api, pathOf("configmaps", appsNamespace))).flatMap(
    ({ metadata: { name } }) =>
      name.endsWith(".moving") ? `apps.${name.slice(0, -".moving".length)}` : [],
  );
  return {
    isRestored: await isRestored(api),
    moving,
    claims,
    volumes,
    pods,
    ledger,
    users,
    declared,
    paths,
    deployed,
  };
}

export type Usage = Awaited<ReturnType<typeof readUsage>>;
