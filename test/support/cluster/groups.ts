// The groups of apps that the model deploys.
import { shop, worker } from "./FakeStack";
import type { Apps } from "./Model";

export const migration = { before: ["migrate", "4"] };
export const failingMigration = { before: ["migrate", "2", "fail"] };
export const hungMigration = { before: ["migrate", "Infinity"] };
export const network = { networks: ["shop"] };
export const client = { uses: ["store"], environment: { SERVER: "store" } };
export const withoutBackup = { uses: [], volumes: { "/cache": { size: "1Gi", backup: false } } };

/** A worker on the database of `shop`. It has no port, and so no health check. */
export const mailer = (version: string, more: object = {}) => ({
  ...worker,
  port: undefined,
  image: `acme/mailer:${version}`,
  files: { "/etc/version": version },
  ...more,
});

/** A database server that is an app. */
export const store = (version: string) => ({
  image: `mongo:${version}`,
  dump: "mongodb",
  port: 27017,
  volumes: { "/data/db": { size: "1Gi" } },
});

/** The other app of a group changes with `shop`, but has no faults of its own. */
const beside = (version: string) => (version === "1" ? "1" : "2");

/** Each takes the version of `shop`, and more of its settings. */
export const groups = {
  "one app": (version, more?) => ({ shop: shop(version, more) }),
  "a worker in its network": (version, more?) => ({
    mailer: mailer(beside(version), network),
    shop: shop(version, { ...network, ...more }),
  }),
  "a worker with a port that it uses": (version, more?) => ({
    mailer: mailer("1", { port: 80 }),
    shop: shop(version, { uses: ["postgres", "mailer"], ...more }),
  }),
  "a worker that is added": (version, more?) => ({
    ...(version !== "1" && { mailer: mailer("1") }),
    shop: shop(version, more),
  }),
  "a database that is an app": (version, more?) => ({
    store: store(`8.${beside(version)}`),
    shop: shop(version, { ...client, ...more }),
  }),
  "replicas with an autoscaler": (version, more?) => ({
    shop: shop(version, { volumes: {}, replicas: { min: 2, max: 3 }, ...more }),
  }),
  "data without a backup": (version, more?) => ({
    // This app gives the stack its backups.
    blog: { ...worker, database: { name: "blog" } },
    shop: shop(version, { ...withoutBackup, ...more }),
  }),
} satisfies Record<string, Group>;

export type Group = (version: string, more?: object) => Apps;

export const withoutShop = ({ shop: _, ...others }: Apps): Apps => others;
