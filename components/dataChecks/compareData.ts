import type { core } from "@pulumi/kubernetes/types/output";
import { type Api, list } from "../cluster/api";
import { type Database, databaseTag, pathOf, type Stored } from "../backup/restorer/objects.ts";
import type { WantedClaim } from "../backup/settings";
import type { Sparse } from "../shared/sparse";
import { manualPage } from "../../config/problems/manual";
import { mebibytesOf } from "../../config/values/quantity";
import { hostsOf } from "../cluster/nodes";

type Claim = Stored & Sparse<Pick<core.v1.PersistentVolumeClaim, "metadata" | "spec">>;

const howToMove = `or move its data: see ${manualPage("runbooks/restore.md#move-a-volume")}`;

/**
 * Refuses another storage class: Kubernetes cannot change a claim's class, not even to the default.
 */
function classErrors({ metadata, spec }: Claim, wanted: WantedClaim | undefined): string[] {
  if (wanted?.classPath === undefined) return [];
  const liveClass = spec?.storageClassName ?? "";
  const wasNamed = metadata.managedFields?.some(
    ({ manager = "", fieldsV1 }) =>
      manager.startsWith("pulumi") && JSON.stringify(fieldsV1 ?? {}).includes("f:storageClassName"),
  );
  if (wanted.storageClass === undefined ? !wasNamed : wanted.storageClass === liveClass) return [];
  return [
    `bramble:${wanted.classPath}: the volume ${metadata.name} has the class ${liveClass}, which cannot change: set it as it was, ${howToMove}`,
  ];
}

type Volume = Sparse<Pick<core.v1.PersistentVolume, "spec" | "status">>;

/** Refuses to pin an app to a host that lacks its volume: the pod would never be scheduled. */
function hostErrors(volume: Volume, wanted: WantedClaim | undefined, gone: readonly string[]) {
  const { status } = volume;
  const hosts = hostsOf(volume).filter((host) => !gone.includes(host));
  const { node, name = "" } = wanted ?? {};
  if (!node || hosts.length === 0 || hosts.includes(node.name) || status?.phase === "Released")
    return [];
  return [
    `bramble:${node.path}: ${node.name} does not have the volume ${name}, which is on the disk of ${hosts.join(", ")}: name that host, ${howToMove}`,
  ];
}

/**
 * Compares the data in the cluster with the stack file. Errors are changes that the volumes cannot
 * take. Warnings name data that no app uses any more.
 */
export async function compareData(
  api: Api,
  wanted: readonly WantedClaim[],
  databaseTags: readonly string[],
  goneHosts: readonly string[] = [],
) {
  const [claims, volumes, databases, accounts] = await Promise.all([
    list<Claim>(api, "/api/v1/persistentvolumeclaims"),
    list<Sparse<core.v1.PersistentVolume>>(api, "/api/v1/persistentvolumes"),
    list<Database>(api, pathOf("databases", "postgres")),
    list<Stored>(api, "/apis/apps/v1/namespaces/mariadb/deployments"),
  ]);
  const wantedFor = (one: Sparse<core.v1.ObjectReference>) =>
    wanted.find(({ namespace, name }) => namespace === one.namespace && name === one.name);
  const sizeErrors = claims.flatMap(({ metadata, spec }) => {
    const { storage = "0" } = spec?.resources?.requests ?? {};
    const { path = "", size = storage } = wantedFor(metadata) ?? {};
    return mebibytesOf(size) < mebibytesOf(storage)
      ? [
          `bramble:${path}: ${size} is less than the ${storage} that the volume has, and volumes cannot shrink: set ${storage} or more`,
        ]
      : [];
  });
  const errors = [
    ...sizeErrors,
    ...claims.flatMap((claim) => classErrors(claim, wantedFor(claim.metadata))),
    ...volumes.flatMap((one) => hostErrors(one, wantedFor(one.spec?.claimRef ?? {}), goneHosts)),
  ];
  const orphanWarning = (kind: string, name: string, app?: string) => {
    const first = app !== undefined && name.startsWith(app) ? app : "<its first name>";
    return `The ${kind} ${name} belongs to no app and is not backed up any more. Renamed the app? Add \`formerly: ${first}\` to it.`;
  };
  const unused = claims
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/part-of"] === "media-stack")
    .flatMap(({ metadata }) => (wantedFor(metadata) ? [] : metadata.name));
  const warnings = [
    ...(unused.length > 0
      ? [
          `The media stack no longer uses ${unused.join(", ")}. These volumes are not backed up any more; they stay, unless the stack is turned off with media.storage.discardVolumes.`,
        ]
      : []),
    ...claims
      .filter(
        ({ metadata }) =>
          metadata.labels?.["app.kubernetes.io/part-of"] === "apps" && !wantedFor(metadata),
      )
      .map(
        ({ metadata: { name, labels } }) =>
          `${orphanWarning("volume", name, labels?.["app.kubernetes.io/name"])} To delete it: kubectl -n apps delete pvc ${name}`,
      ),
    ...volumes.flatMap(({ spec: { claimRef } = {}, status }) =>
      status?.phase !== "Bound" && claimRef?.namespace === "apps" && !wantedFor(claimRef)
        ? orphanWarning("volume", claimRef.name ?? "")
        : [],
    ),
    ...databases
      .filter(
        ({ metadata }) =>
          metadata.annotations?.["pulumi.com/waitFor"] &&
          !databaseTags.includes(databaseTag(metadata.name)),
      )
      .map(({ metadata: { name } }) => orphanWarning("database", name, name)),
    ...accounts.flatMap(({ metadata: { name: tag, labels } }) => {
      const name = tag.slice(databaseTag("", "mariadb").length);
      return labels?.["app.kubernetes.io/component"] === "account" && !databaseTags.includes(tag)
        ? orphanWarning("database", name, name)
        : [];
    }),
  ];
  return { errors: [...new Set(errors)], warnings };
}
