import type { core } from "@pulumi/kubernetes/types/output";
import { type Api, list } from "../cluster/api";
import { databaseTag } from "../backup/restorer/objects.ts";
import { type Database, pathOf, type Stored } from "../cluster/kinds.ts";
import type { WantedClaim } from "../backup/settings";
import type { Sparse } from "../shared/sparse";
import type { Volume } from "../volumeMoves/claims";
import type { Apps } from "../../config/apps/schema";
import { mebibytesOf } from "../../config/values/quantity";

type Claim = Stored & Sparse<Pick<core.v1.PersistentVolumeClaim, "metadata" | "spec">>;

/**
 * Compares the data in the cluster with the stack file. Errors are changes that the volumes cannot
 * take. Warnings name data that no app uses any more.
 *
 * @param isLost whether a volume is replaced by an empty one, which may have any size.
 * @param apps the user's apps in the stack file.
 */
export async function compareData(
  api: Api,
  wanted: readonly WantedClaim[],
  databaseTags: readonly string[],
  isLost: (volume: Volume | undefined) => boolean = () => false,
  apps: Apps = {},
) {
  const [claims, volumes, databases, accounts] = await Promise.all([
    list<Claim>(api, "/api/v1/persistentvolumeclaims"),
    list<Volume>(api, "/api/v1/persistentvolumes"),
    list<Database>(api, pathOf("databases", "postgres")),
    list<Stored>(api, "/apis/apps/v1/namespaces/mariadb/deployments"),
  ]);
  const wantedFor = (one: Sparse<core.v1.ObjectReference>) =>
    wanted.find(({ namespace, name }) => namespace === one.namespace && name === one.name);
  const errors = claims.flatMap(({ metadata, spec }) => {
    if (isLost(volumes.find((one) => one.metadata.name === spec?.volumeName))) return [];
    const { storage = "0" } = spec?.resources?.requests ?? {};
    const { path = "", size = storage } = wantedFor(metadata) ?? {};
    return mebibytesOf(size) < mebibytesOf(storage)
      ? [
          `bramble:${path}: ${size} is less than the ${storage} that the volume has, and volumes cannot shrink: set ${storage} or more`,
        ]
      : [];
  });
  // `pulumi up` itself discards the claim into which an interrupted move was copying.
  const isLeft = (one: Sparse<core.v1.ObjectReference>) =>
    !wantedFor(one) && !one.name?.endsWith(".incoming");
  const orphanWarning = (kind: string, name: string, app = name) => {
    const [what, deletion] = [`The ${kind} ${name}`, `bramble apps delete ${app}`];
    return Object.hasOwn(apps, app)
      ? `${what} is kept, but ${app} no longer uses it, so it gets no more backups. To use it again, put its line back. To delete only what ${app} does not use: ${deletion}`
      : `${what} belongs to no app. It is kept, but gets no more backups. To delete it: ${deletion}`;
  };
  const unused = claims
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/part-of"] === "media-stack")
    .flatMap(({ metadata }) => (wantedFor(metadata) ? [] : metadata.name));
  const warnings = [
    ...(unused.length > 0
      ? [
          `The media stack no longer uses ${unused.join(", ")}. These volumes are not backed up any more; they stay, unless the stack is turned off with media.storage.discardVolumes. To delete the settings of one app: bramble apps delete <app>`,
        ]
      : []),
    ...claims
      .filter(
        ({ metadata }) =>
          metadata.labels?.["app.kubernetes.io/part-of"] === "apps" && isLeft(metadata),
      )
      .map(({ metadata: { name, labels } }) =>
        orphanWarning("volume", name, labels?.["app.kubernetes.io/name"]),
      ),
    ...volumes.flatMap(({ metadata, spec: { claimRef } = {}, status }) => {
      if (status?.phase === "Bound" || claimRef?.namespace !== "apps" || !isLeft(claimRef))
        return [];
      const name = claimRef.name?.replace(/\.unused$/, "") ?? "";
      if (name === claimRef.name) return orphanWarning("volume", name);
      const app = metadata.labels?.["app.kubernetes.io/name"] ?? name;
      return `The old copy of ${name} is still kept from its move. To delete it: bramble apps delete ${app}`;
    }),
    ...databases
      .filter(
        ({ metadata }) =>
          metadata.annotations?.["pulumi.com/waitFor"] &&
          !databaseTags.includes(databaseTag(metadata.name)),
      )
      .map(({ metadata: { name } }) => orphanWarning("database", name)),
    ...accounts.flatMap(({ metadata: { name: tag, labels } }) => {
      const name = tag.slice(databaseTag("", "mariadb").length);
      return labels?.["app.kubernetes.io/component"] === "account" && !databaseTags.includes(tag)
        ? orphanWarning("database", name)
        : [];
    }),
  ];
  return { errors: [...new Set(errors)], warnings };
}
