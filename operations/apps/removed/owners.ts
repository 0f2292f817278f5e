// Tells whose a volume or a database is. Its name cannot: `notes-db-data` may be /data of notes-db,
// or /db/data of notes. But Pulumi keeps the settings of each update, also after a destroy.
import { z } from "zod";
import { databaseTag, isDatabaseTag } from "../../../components/backup/restorer/objects.ts";
import { nfsStorageClass } from "../../../components/platform/csi-driver-nfs/values";
import { apps as appRows, formerNames } from "../../../config/apps/schema";
import { ownClaims } from "../../../config/apps/volumes";
import { databasesIn } from "../../../config/derived";
import { readValue } from "../../../config/read/parse";
import type { Config } from "../../../config/schema";
import {
  ownReleases,
  releasesByNamespace,
  releases as releaseRows,
} from "../../../config/sections/releases";
import { pulumiCli } from "../../lib/pulumi/cli";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { isShipped, nameOfTag, withoutReason } from "./tags";

export interface Owners {
  /** By tag, the apps that have used it last, each also by its former names. */
  readonly last: ReadonlyMap<string, readonly string[]>;
  /** By tag, all apps that have ever used it. */
  readonly ever: ReadonlyMap<string, readonly string[]>;
  /** The names of all apps, also of those without data. */
  readonly names: ReadonlySet<string>;
  /** The tags of the volumes that have been on the NFS server. */
  readonly shared: ReadonlySet<string>;
}

/** What `pulumi stack history --json` prints. A secret has no value. */
const history = z.array(
  z.object({ config: z.record(z.string(), z.object({ value: z.string().optional() })).nullish() }),
);

/** The valid rows of a section. The history also has the updates that were refused. */
function validRows<Row>(rows: z.ZodType<Record<string, Row>>, text = ""): Record<string, Row> {
  const given = z.record(z.string(), z.unknown()).catch({}).parse(readValue(text));
  return Object.fromEntries(
    Object.entries(given).flatMap(([name, row]) =>
      Object.entries(rows.safeParse({ [name]: row }).data ?? {}),
    ),
  );
}

function usersIn(config: Config): (readonly [tag: string, apps: readonly string[]])[] {
  return [
    ...[...ownClaims(config.apps)].map(([claim, { users }]) => [`apps.${claim}`, users] as const),
    ...(["postgres", "mariadb"] as const).flatMap((server) =>
      [...databasesIn(config, server)].map(
        ([name, users]) => [databaseTag(name, server), users] as const,
      ),
    ),
    ...ownReleases(config).flatMap(({ name, namespace, backup }) =>
      (backup?.claims ?? []).map((claim) => [`releases.${namespace}.${claim}`, [name]] as const),
    ),
    // The claims that no stack file has listed.
    ...[...releasesByNamespace(config)].map(
      ([namespace, all]) => [`releases.${namespace}.*`, all.map(({ name }) => name)] as const,
    ),
  ];
}

/** @param updates Pulumi's history, the newest first. */
export function ownersIn(present: Config, updates: unknown): Owners {
  const sections = history.parse(updates).map(({ config }) => {
    const texts = ["apps", "releases"].map((key) => config?.[`bramble:${key}`]?.value);
    return [texts.join("\n"), texts] as const;
  });
  const earlier = [...new Map(sections).values()].map(([apps, releases]) => ({
    ...present,
    apps: validRows(appRows, apps),
    releases: validRows(releaseRows, releases),
  }));
  const [last, ever] = [new Map<string, string[]>(), new Map<string, string[]>()];
  const [names, shared] = [new Set<string>(), new Set<string>()];
  const renames: string[][] = [];
  // What an app gave up before it was renamed also goes by its later names.
  const allNames = (app: string) => renames.find((all) => all.includes(app)) ?? [app];
  for (const config of [present, ...earlier]) {
    for (const [app, row] of Object.entries(config.apps))
      if (row.formerly !== undefined) renames.push([app, ...formerNames(row)]);
    for (const name of Object.keys({ ...config.apps, ...config.releases }).flatMap(allNames))
      names.add(name);
    for (const [tag, users] of usersIn(config)) {
      if (!last.has(tag)) last.set(tag, users.flatMap(allNames));
      ever.set(tag, [...new Set([...(ever.get(tag) ?? []), ...users.flatMap(allNames)])]);
    }
    for (const [claim, { volume }] of ownClaims(config.apps))
      if (volume.shared || volume.storageClass === nfsStorageClass) shared.add(`apps.${claim}`);
  }
  return { last, ever, names, shared };
}

export async function readOwners(target: StackTarget & { readonly config: Config }) {
  const args = ["stack", "history", "--json", "--page-size", "0", "--stack", target.stack];
  return ownersIn(target.config, JSON.parse(await pulumiCli(args, target.directory)));
}

/**
 * - `owner`: the app has used it last, or the user has named the volume or the database itself.
 * - `former`: other apps have gone on using it.
 * - `likely`: nothing is known of it, and its name fits no other app.
 * - `possible`: nothing is known of it, and its name also fits an app with a longer name.
 */
type Relation = "owner" | "former" | "likely" | "possible";

/** What an app has to do with a volume or a database; undefined if nothing. */
export function relationOf(owners: Owners, app: string, tag: string): Relation | undefined {
  const [last, name] = [owners.last.get(tag), nameOfTag(tag)];
  const isOwnData = tag.startsWith("apps.") || isDatabaseTag(tag);
  if (last?.includes(app)) return "owner";
  if (owners.ever.get(tag)?.includes(app)) return "former";
  if (name === app && !owners.names.has(app) && (isOwnData || isShipped(tag))) return "owner";
  const charts = owners.ever.get(tag.replace(/^(releases\.[^.]+\.).+/, "$1*"));
  if (last === undefined && charts?.includes(app)) return charts.length > 1 ? "possible" : "owner";
  if (last !== undefined || !isOwnData) return undefined;
  if (name === app) return "likely";
  const fits = (one: string) => `${name}-`.startsWith(`${one}-`);
  if (!fits(app) || [...owners.names].some((one) => fits(one) && one.length > app.length))
    return undefined;
  return isDatabaseTag(tag) || name.includes("-", app.length + 1) ? "possible" : "likely";
}

/** The tag of the data in a snapshot. A volume's own name may end like the reason of a backup. */
export const dataTagOf = ({ last }: Owners, snapshotTag: string): string =>
  last.has(snapshotTag) ? snapshotTag : withoutReason(snapshotTag);
