import { interpolate, type Resource } from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random/randomPassword";
import { pods } from "../catalogue/network";
import { type ServiceName, type ServiceRow, services as rows } from "../catalogue/services";
import type { Backing, BackingServices } from "../components/ownApps/spec";
import { ChartRelease, type ChartReleaseArgs } from "../components/helm/ChartRelease";
import { createRoute } from "../components/ingress/Routes";
import { keepersOf } from "../components/shared/keepers";
import { childOptions } from "../components/shared/options";
import { hydra as hydraPart, oathkeeper } from "../components/platform/ory/part";
import { chartOf } from "../components/platform/parts";
import type { Part } from "../components/platform/part";
import { postgres as postgresPart } from "../components/platform/postgres/part";
import { valkey as valkeyPart } from "../components/platform/valkey/part";
import { hydraSecret, hydraValues, oathkeeperValues } from "../components/platform/ory/values";
import { Mariadb } from "../components/platform/mariadb/Mariadb";
import { Postgres } from "../components/platform/postgres/Postgres";
import { valkeyHost, valkeyUsersSecret, valkeyValues } from "../components/platform/valkey/values";
import { postgresSettings } from "../config/derived";
import type { Config } from "../config/schema";
import { afterComparison } from "../components/dataChecks/observeData";
import type { WorkloadBase } from "./platform";
import type { Keyring } from "../components/backup/Keyring";
import { databasesOf, type Workload } from "../components/workloads/workloads";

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
  const { services: settings, network } = config;
  const { postgresPasswords, mariadbPasswords, valkeyPassword, hydraSystemSecret } =
    config.secrets.rotated;
  const used = workloads.flatMap(({ service }) => service ?? []);
  const databases = databasesOf(workloads);
  const shared = { mirror, guards };
  const waitingFor = (dependsOn: readonly Resource[]) =>
    childOptions(undefined, { ...base, dependsOn });
  // They have no address of their own, and PostgreSQL takes longest to start.
  const storage = base.dependsOn.filter((need) => need !== base.loadBalancer);
  const forDatabases = { ...waitingFor(storage), transformations: [afterComparison(config)] };
  const install = (
    part: Part,
    defaults: NonNullable<ChartReleaseArgs["defaults"]>,
    secrets: ChartReleaseArgs["secrets"] = [],
    after: readonly Resource[] = [],
  ) => {
    const needs = waitingFor([...storage, ...after]);
    const row = chartOf(part, config);
    return new ChartRelease(row.chart, { ...row, ...shared, backups, defaults, secrets }, needs);
  };

  const backings: Partial<Record<ServiceName, BackingServices[string]>> = {};
  const add = (
    name: ServiceName,
    service: Resource,
    more: (...user: Parameters<BackingServices[string]>) => Partial<Backing>,
  ) => {
    const { pods: to, ports, environment = {} }: ServiceRow = rows[name];
    const route = workloads.find((one) => one.service === name)?.routes[0];
    const peers = [
      { ...to, ports: ports.map((number) => ({ number })) },
      // Its public address belongs to the ingress.
      ...(route === undefined ? [] : [{ ...pods.traefik, ports: [{ number: 8443 }] }]),
    ];
    const usual: Backing = { peers, environment, secrets: {}, ready: [service] };
    backings[name] = (...user) => ({ ...usual, ...more(...user) });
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
        databases: databases.filter(({ server }) => server === "postgres"),
        passwordsSince: postgresPasswords,
        keyring,
      },
      forDatabases,
    );
    add("postgres", postgres, (app) => postgres.variables(app));
    if (used.includes("hydra")) {
      const issuer = `https://${settings.hydra.host}.${network.domain}/`;
      const random = { length: 48, special: false };
      const first = new RandomPassword("hydra-system", random).result;
      const rotated =
        hydraSystemSecret === undefined
          ? []
          : [
              new RandomPassword("hydra-system-rotated", {
                ...random,
                ...keepersOf(hydraSystemSecret),
              }).result,
            ];
      // Hydra encrypts with the first of the list, and decrypts with all.
      const system = keyring
        .keep("hydraSystemSecret", hydraSystemSecret, ...rotated, first)
        .apply(({ value, former }) => [value, ...former].join());
      const dates = [postgresPasswords, hydraSystemSecret].filter(Boolean).join() || undefined;
      const { DATABASE_URL: url } = postgres.variables("hydra").secrets;
      // Hydra knows the scheme by its short name.
      const dsn = url.apply((text) => text.replace(/^postgresql:/, "postgres:"));
      const stringData = { dsn, secretsSystem: system, secretsCookie: system };
      const secrets = [{ name: hydraSecret, stringData }];
      const hydra = install(hydraPart, hydraValues(issuer, dates), secrets, [postgres]);
      const environment = { ...rows.hydra.environment, HYDRA_ISSUER_URL: issuer };
      add("hydra", hydra, () => ({ environment }));
    }
  }
  if (used.includes("mariadb")) {
    const mariadb = new Mariadb(
      "mariadb",
      {
        settings: settings.mariadb,
        databases: databases.filter(({ server }) => server === "mariadb").map(({ name }) => name),
        passwordsSince: mariadbPasswords,
        keyring,
        backups,
        guards,
      },
      forDatabases,
    );
    add("mariadb", mariadb, (database, uses) => {
      const { secrets, ...access } = mariadb.access(database);
      const url = uses.includes("postgres") ? undefined : { DATABASE_URL: secrets.MYSQL_URL };
      return { ...access, secrets: { ...secrets, ...url } };
    });
  }
  if (used.includes("valkey")) {
    const random = { length: 32, special: false, ...keepersOf(valkeyPassword) };
    const generated = new RandomPassword("valkey-password", random).result;
    const password = keyring.keep("valkeyPassword", valkeyPassword, generated).value;
    const [volume] = backups.volumesIn(pods.valkey.namespace);
    const valkey = install(
      valkeyPart,
      valkeyValues(settings.valkey.storage, valkeyPassword, volume),
      [{ name: valkeyUsersSecret, stringData: { default: password } }],
    );
    // Some clients take an empty name for a user's.
    const server = interpolate`redis://default:${password}@${valkeyHost}:6379`;
    const url = interpolate`${server}/0`;
    // First the server: an app that wants another database writes `$(VALKEY_SERVER)/1`.
    add("valkey", valkey, () => ({
      secrets: { VALKEY_SERVER: server, REDIS_URL: url, VALKEY_URL: url },
    }));
  }
  if (used.includes("oathkeeper")) {
    const values = oathkeeperValues(settings.oathkeeper.rules, used.includes("hydra"));
    add("oathkeeper", install(oathkeeper, values), () => ({ callers: [pods.oathkeeper] }));
  }
  return backings;
}
