import { pods, type Pods } from "./network";

/** A service that apps can name under `uses`. */
export interface ServiceRow {
  readonly description: string;
  /** The pods that apps connect to. */
  readonly pods: Pods;
  readonly ports: readonly number[];
  /** Variables of the apps that use it, besides those that depend on the stack. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The Service that browsers reach at `https://<host>.<network.domain>`. Default: none. */
  readonly route?: { readonly service: string; readonly port: number };
}

/** All backing services of the user's apps. Each is installed only if an app uses it. */
export const services = {
  postgres: { description: "Databases", pods: pods.postgres, ports: [5432] },
  mariadb: { description: "Databases for MySQL's clients", pods: pods.mariadb, ports: [3306] },
  valkey: { description: "Cache and queues", pods: pods.valkey, ports: [6379] },
  hydra: {
    description: "Login by OAuth 2 and OpenID Connect",
    pods: pods.hydra,
    ports: [4444, 4445],
    environment: {
      HYDRA_ADMIN_URL: "http://hydra-admin.hydra.svc:4445",
      HYDRA_PUBLIC_URL: "http://hydra-public.hydra.svc:4444",
    },
    route: { service: "hydra-public", port: 4444 },
  },
  oathkeeper: {
    description: "Gateway that checks each request",
    pods: pods.oathkeeper,
    ports: [4455, 4456],
    environment: {
      OATHKEEPER_PROXY_URL: "http://oathkeeper-proxy.oathkeeper.svc:4455",
      OATHKEEPER_API_URL: "http://oathkeeper-api.oathkeeper.svc:4456",
    },
    route: { service: "oathkeeper-proxy", port: 4455 },
  },
} as const satisfies Record<string, ServiceRow>;

/** Name of a backing service under `uses`. */
export type ServiceName = keyof typeof services;

export const serviceNames = Object.keys(services) as ServiceName[];

/** The services that give each app a database. */
export const databaseServers = ["postgres", "mariadb"] as const;

export type DatabaseServer = (typeof databaseServers)[number];

/** Name of the MariaDB server, its Service, its claim, and the Secret with root's password. */
export const mariadbName = pods.mariadb.name;

/** Where MariaDB listens, as the variables that its own clients read. */
export const mariadbAddress = {
  MYSQL_HOST: `${mariadbName}.${pods.mariadb.namespace}.svc`,
  MYSQL_PORT: "3306",
};

/** DNS name of the primary, which CloudNativePG's Service `<cluster>-rw` follows. */
export const postgresHost = `${pods.postgres.name}-rw.${pods.postgres.namespace}.svc`;

/** The Secret that CloudNativePG creates for the superuser. Only backup jobs get its password. */
export const superuserSecret = `${pods.postgres.name}-superuser`;
