import type { Resource } from "@pulumi/pulumi";
import { neverEvicted } from "../catalogue/eviction";
import { pods } from "../catalogue/network";
import type { ServiceName } from "../catalogue/services";
import type { Backing, BackingServices } from "../components/ownApps/spec";
import { ChartRelease, type ChartReleaseArgs } from "../components/helm/ChartRelease";
import { createRoute } from "../components/ingress/Routes";
import { childOptions } from "../components/shared/options";
import { hydra as hydraPart, oathkeeper } from "../components/platform/ory/part";
import { chartOf } from "../components/platform/parts";
import type { Part } from "../components/platform/part";
import { postgres as postgresPart } from "../components/platform/postgres/part";
import { valkey as valkeyPart } from "../components/platform/valkey/part";
import { oathkeeperValues } from "../components/platform/ory/values";
import { Mariadb } from "../components/platform/mariadb/Mariadb";
import { Postgres } from "../components/platform/postgres/Postgres";
import { postgresSettings } from "../config/derived";
import type { Config } from "../config/schema";
import { afterComparison } from "../components/dataChecks/observeData";
import type { WorkloadBase } from "./platform";
import type { Keyring } from "../components/keyring/Keyring";
import { databasesOf, type Workload } from "../components/workloads/workloads";
import { backingOf } from "../components/ownApps/backing";
import { prepareHydra } from "../components/platform/ory/prepareHydra";
import { prepareNumbers } from "../components/platform/valkey/prepareNumbers";
import { prepareValkey } from "../components/platform/valkey/prepareValkey";

/**
 * Installs the backing services that the user's apps use.
 *
 * @returns what an app gets for each of them.
 */
export function services(
  config: Config,
  workloads: readonly Workload[],
  base: WorkloadBase,
  keyring: Keyring,
): BackingServices {
  const { mirror, guards, ingress, largeDefinitions, backups } = base;
  const { postgresPasswords, mariadbPasswords } = config.secrets.rotated;
  const used = workloads.flatMap(({ service }) => service ?? []);
  const databases = databasesOf(workloads);
  const shared = { mirror, guards };
  const waitingFor = (dependsOn: readonly Resource[]) =>
    childOptions(undefined, { ...base, dependsOn });
  // The services do not wait for MetalLB: they need no address, and PostgreSQL is slow to start.
  const storage = base.dependsOn.filter((need) => need !== base.loadBalancer);
  const forDatabases = { ...waitingFor(storage), transformations: [afterComparison(config)] };
  const install = (
    part: Part,
    release: Pick<ChartReleaseArgs, "defaults" | "secrets">,
    after: readonly Resource[] = [],
  ) => {
    const needs = waitingFor([...storage, ...after]);
    const row = chartOf(part, config);
    return new ChartRelease(row.chart, { ...row, ...shared, backups, ...release }, needs);
  };

  const backings: Partial<Record<ServiceName, BackingServices[string]>> = {};
  const add = (
    name: ServiceName,
    service: Resource,
    credentials: (...user: Parameters<BackingServices[string]>) => Partial<Backing>,
  ) => {
    const route = workloads.find((workload) => workload.service === name)?.routes[0];
    const usual = backingOf(name, service, route !== undefined);
    backings[name] = (...user) => ({ ...usual, ...credentials(...user) });
    if (ingress === undefined || route === undefined) return;
    createRoute(route, ingress.settings, waitingFor([service, ...ingress.ready]));
  };

  if (used.includes("postgres")) {
    const postgres = new Postgres(
      "postgres",
      {
        release: { ...chartOf(postgresPart, config), ...shared, needs: largeDefinitions },
        backups,
        settings: postgresSettings(config),
        priority: neverEvicted(config),
        databases: databases.filter(({ server }) => server === "postgres"),
        passwordsSince: postgresPasswords,
        keyring,
      },
      forDatabases,
    );
    add("postgres", postgres, (app) => postgres.variables(app));
    if (used.includes("hydra")) {
      const { DATABASE_URL: url } = postgres.variables("hydra").secrets;
      const { release, variables } = prepareHydra(config, keyring, url);
      add("hydra", install(hydraPart, release, [postgres]), () => variables);
    }
  }
  if (used.includes("mariadb")) {
    const mariadb = new Mariadb(
      "mariadb",
      {
        settings: config.services.mariadb,
        priority: neverEvicted(config),
        databases: databases.filter(({ server }) => server === "mariadb").map(({ name }) => name),
        passwordsSince: mariadbPasswords,
        keyring,
        backups,
        guards,
      },
      forDatabases,
    );
    add("mariadb", mariadb, (database, uses) => mariadb.access(database, uses));
  }
  const numbers = prepareNumbers(config, keyring);
  if (used.includes("valkey")) {
    const [volume] = backups.volumesIn(pods.valkey.namespace);
    const { release, variablesOf } = prepareValkey(config, keyring, volume, neverEvicted(config));
    add("valkey", install(valkeyPart, release), (database) => {
      const number = numbers.get(database);
      return number === undefined ? {} : variablesOf(number);
    });
  }
  if (used.includes("oathkeeper")) {
    const defaults = oathkeeperValues(config.services.oathkeeper.rules, used.includes("hydra"));
    add("oathkeeper", install(oathkeeper, { defaults }), () => ({ callers: [pods.oathkeeper] }));
  }
  return backings;
}
