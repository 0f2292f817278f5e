// A volume and a database get their names from the app's name and the mount path. This refuses the
// edits after which an app would leave its data behind, and start with new and empty data.
import { appsNamespace } from "../../catalogue/network";
import { databaseServers } from "../../catalogue/services";
import { appPath, type Apps, databaseName, formerNames } from "../../config/apps/schema";
import { mediaRows } from "../../config/apps/stackApps";
import { filesFolder, mountsOf } from "../../config/apps/volumes";
import { appsUsing } from "../../config/derived";
import type { Config } from "../../config/schema";
import { databaseTag } from "../backup/restorer/objects.ts";
import { type Api, list } from "../cluster/api";
import { type Database, pathOf, type Stored } from "../cluster/kinds.ts";
import { type Controller, podTemplate, storageOf, withoutCanary } from "../updates/deployed";
import { imageOf } from "../updates/version";
import { type DataFolder, usedFolders, wantedFolders } from "./dataFolders";

/** The apps of one namespace, in the stack file and in the cluster. */
interface Survey {
  readonly config: Config;
  readonly rows: Apps;
  readonly controllers: readonly Controller[];
  readonly claims: readonly Stored[];
  /** The tags of the databases on Bramble's servers. */
  readonly databases: readonly string[];
}

type Row = readonly [name: string, row: Apps[string]];

const isOfApps = ({ metadata }: Stored) =>
  ["apps", "media-stack"].includes(metadata.labels?.["app.kubernetes.io/part-of"] ?? "");

/** No `name` can keep the claims that Bramble adds for writable files and for the media stack. */
const canBeNamed = (claim: string) =>
  !claim.endsWith(filesFolder.slice(1)) && !/^media-(storage$|configs)/.test(claim);

const repositoryOf = (image: string) =>
  image.replaceAll(/^docker\.io\/(library\/)?|(:[^:/@]+)?(@.*)?$/g, "");

/** The volumes and databases in which a running app has data. */
function usedBy(app: Controller, { claims, databases }: Survey) {
  const used = storageOf(podTemplate(app));
  const isWritten = (name: string) =>
    used.folders.some(({ claim, readOnly }) => claim === name && !readOnly);
  return {
    claims: claims
      .filter(isOfApps)
      .map(({ metadata }) => metadata.name)
      .filter((name) => canBeNamed(name) && isWritten(name)),
    databases: databases.filter((tag) => used.databases.includes(tag)),
  };
}

/** What the stack file gives an app, and what of that would be new. */
function wantedBy([name, row]: Row, { config, claims, databases }: Survey) {
  const mounts = mountsOf(name, row);
  const tags = databaseServers
    .filter((server) => appsUsing(config, server).includes(name))
    .map((server) => databaseTag(databaseName(name, row), server));
  return {
    keeps: (claim: string) =>
      mounts.some((one) => one.claim === claim) ||
      JSON.stringify(row.patch ?? {}).includes(`"${claim}"`),
    tags,
    // With a `name`, the owner has asked for that very volume.
    newMounts: mounts.filter(
      ({ claim, volume }) =>
        claim !== undefined &&
        canBeNamed(claim) &&
        volume.name === undefined &&
        !claims.some(({ metadata }) => metadata.name === claim),
    ),
    newTags: tags.filter((tag) => !databases.includes(tag)),
  };
}

function* changedAppRefusals(entry: Row, live: Controller, survey: Survey): Iterable<string> {
  const [name, row] = entry;
  const [used, wanted] = [usedBy(live, survey), wantedBy(entry, survey)];
  const left = used.claims.filter((claim) => !wanted.keeps(claim));
  const [mount] = wanted.newMounts;
  if (mount && left.length > 0) {
    const names = left.map((claim) => `\`name: ${claim}\``).join(" or ");
    yield `bramble:${mount.path}: ${name} would get an empty volume here, and leave ${left.join(" and ")} behind: add ${names} to keep the data, or give the new volume another \`name\` to start empty`;
  }
  const tag = used.databases.find((one) => !wanted.tags.includes(one));
  const [, server = "", database] = /^(\w+)-(.*)$/.exec(tag ?? "") ?? [];
  const isAskedFor = (row.database.name ?? database) !== database;
  if (database === undefined || wanted.newTags.length === 0 || isAskedFor) return;
  const keep = wanted.tags.some((one) => one.startsWith(server))
    ? `set \`database: { name: ${database} }\``
    : `put ${server} back in \`uses\``;
  yield `bramble:${appPath(name, row)}: ${name} would get an empty database, and leave ${database} in ${server} behind: ${keep} to keep the data, or set another \`database.name\` to start empty`;
}

/** Refuses another folder of the same volume, as after a change of `subPath` or `PGDATA`. */
function* folderRefusals([name, row]: Row, live: Controller, survey: Survey): Iterable<string> {
  const [used, wanted] = [usedFolders(podTemplate(live)), wantedFolders(name, row)];
  const lacks = (all: readonly DataFolder[], { claim, folder }: DataFolder) =>
    !all.some((one) => one.claim === claim && one.folder === folder);
  const named = ({ folder }: DataFolder) => (folder === "." ? "the top" : `the folder ${folder}`);
  for (const claim of usedBy(live, survey).claims) {
    const left = used.find((one) => one.claim === claim && lacks(wanted, one));
    const fresh = wanted.find((one) => one.claim === claim && lacks(used, one));
    if (left && fresh)
      yield `bramble:${fresh.path}: ${name} would look for its data at ${named(fresh)} of ${claim}, and has it at ${named(left)}: take the change of \`subPath\` or of the data folder back, or, if you mean it, set \`enabled: false\` in a run of its own first`;
  }
}

/** Refuses a new app that looks like a removed one under another name. */
function* newAppRefusals(entry: Row, removed: readonly Controller[], survey: Survey) {
  const [name, row] = entry;
  const wanted = wantedBy(entry, survey);
  const hasNewDatabase = wanted.newTags.length > 0 && row.database.name === undefined;
  // A pod does not show whether it uses Valkey, but one with the same image will have.
  const hasNewValkey = row.uses.includes("valkey") && row.database.name === undefined;
  const former = removed.find((one) => {
    const { claims, databases } = usedBy(one, survey);
    const startsEmpty =
      (wanted.newMounts.length > 0 && claims.some((claim) => !wanted.keeps(claim))) ||
      (hasNewDatabase && databases.length > 0) ||
      hasNewValkey;
    const image = imageOf({ template: podTemplate(one) });
    return startsEmpty && repositoryOf(image) === repositoryOf(row.image);
  })?.metadata.name;
  if (former !== undefined)
    yield `bramble:${appPath(name, row)}: ${name} would start empty, and this run removes ${former}, which has the same image: add \`formerly: ${former}\` to keep the data, or remove ${former} in a run of its own`;
}

function* refusalsIn(survey: Survey): Iterable<string> {
  const rows = Object.entries(survey.rows);
  const isOf = ([name, row]: Row, { metadata }: Controller) =>
    [name, ...formerNames(row)].includes(withoutCanary(metadata.name));
  const removed = survey.controllers.filter((one) => !rows.some((entry) => isOf(entry, one)));
  for (const entry of rows.filter(([, { enabled }]) => enabled)) {
    const live = survey.controllers.find((one) => isOf(entry, one));
    if (live)
      yield* [...changedAppRefusals(entry, live, survey), ...folderRefusals(entry, live, survey)];
    else if (!entry[1].shipped) yield* newAppRefusals(entry, removed, survey);
  }
}

/** The objects of a cluster, or of the plan of an earlier revision. */
interface Present {
  readonly deployments: readonly Controller[];
  readonly cronJobs: readonly Controller[];
  readonly claims: readonly Stored[];
  readonly inPostgres: readonly Stored[];
}

/** {@link emptyStarts} in a cluster. */
export async function refusedEmptyStarts(config: Config, api: Api): Promise<string[]> {
  const [deployments, cronJobs, claims, inPostgres] = await Promise.all([
    list<Controller>(api, "/apis/apps/v1/deployments"),
    list<Controller>(api, "/apis/batch/v1/cronjobs"),
    list<Stored>(api, "/api/v1/persistentvolumeclaims"),
    list<Database>(api, pathOf("databases", "postgres")),
  ]);
  return emptyStarts(config, { deployments, cronJobs, claims, inPostgres });
}

/** A line for each app that the stack file would start on new data, without being asked to. */
export function emptyStarts(config: Config, present: Present): string[] {
  const { deployments, cronJobs, claims, inPostgres } = present;
  const within = <T extends Stored>(all: readonly T[], namespace: string) =>
    all.filter(({ metadata }) => metadata.namespace === namespace);
  const databases = [
    ...inPostgres.map(({ metadata }) => databaseTag(metadata.name)),
    // Each MariaDB database has a Deployment that is named like its tag.
    ...within(deployments, "mariadb").map(({ metadata }) => metadata.name),
  ];
  const { apps, media } = config;
  const namespaces = {
    [appsNamespace]: apps,
    [media.namespace]: media.enabled ? mediaRows(media) : {},
  };
  return Object.entries(namespaces).flatMap(([namespace, rows]) => {
    const controllers = within([...deployments, ...cronJobs], namespace).filter(isOfApps);
    return [
      ...refusalsIn({ config, rows, controllers, claims: within(claims, namespace), databases }),
    ];
  });
}
