// Valkey's databases have numbers, and no names. A name keeps its number for good, also while no app
// has that name, because its keys stay in Valkey and in the backups.
import { createHash } from "node:crypto";
import { appsNamespace } from "../../../catalogue/network";
import { formerNames } from "../../../config/apps/schema";
import { databasesIn } from "../../../config/derived";
import type { Config } from "../../../config/schema";
import type { Recorded } from "../../engine/past";
import { ownDatabases } from "./accounts";

/** The number of each database that the stack has had, by name. */
export type Numbers = Readonly<Record<string, number>>;

/** Name of the resource that generates the password of the account `default`. */
export const sharedPassword = "valkey-password";

/**
 * Gives 0 to the databases whose apps an earlier release has deployed with Valkey.
 *
 * @param hadValkey whether the keyring has Valkey's password. It decides if the state has no apps,
 *   as in a rebuild.
 */
export function earlierNumbers(
  config: Config,
  state: readonly Recorded[],
  hadValkey: boolean,
): Numbers {
  const hasApps = state.some(({ inputs }) => inputs?.metadata?.namespace === appsNamespace);
  const clients = state
    .filter(({ dependencies = [] }) =>
      dependencies.some((urn) => urn.endsWith(`::${sharedPassword}`)),
    )
    .map(({ inputs }) => inputs?.metadata?.name);
  const isEarlier = (app: string) =>
    [app, ...formerNames(config.apps[app] ?? {})].some((name) => clients.includes(name)) ||
    (hadValkey && !hasApps);
  const earlier = [...databasesIn(config, "valkey")].filter(([, apps]) => apps.some(isEarlier));
  return Object.fromEntries(earlier.map(([name]) => [name, 0]));
}

/**
 * The number for a new name; undefined if all are taken. The search begins at a place that the name
 * decides, so that a stack file from before that name most likely leads to the same number.
 */
export function freeNumber(name: string, taken: readonly number[]): number | undefined {
  const start = createHash("sha256").update(name).digest().readUInt32BE() % ownDatabases.length;
  return [...ownDatabases.slice(start), ...ownDatabases].find((one) => !taken.includes(one));
}
