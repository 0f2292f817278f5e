import type { Priority } from "../../../catalogue/eviction";
import { type Image, imageReference, images } from "../../../catalogue/images";
import { pods } from "../../../catalogue/network";
import type { Config } from "../../../config/schema";
import { mergeValues } from "../../../config/values/mergeValues";
import { resources } from "../../shared/resources";
import { withheld } from "../../backup/restorer/objects.ts";

export type PostgresSettings = Pick<
  Config["services"]["postgres"],
  "instances" | "storage" | "version"
> &
  Partial<Pick<Config["services"]["postgres"], "spec">>;

const { name: clusterName, namespace } = pods.postgres;

const apiVersion = "postgresql.cnpg.io/v1";

export const postgresScrape = { name: clusterName, namespace, port: "metrics" } as const;

/** The image that the instances run, and that has the matching `pg_dump`. */
export function postgresImage({ version }: Pick<PostgresSettings, "version">): Image {
  return { ...images.postgres, tag: version };
}

/**
 * Values of CloudNativePG's operator. The memory is what the chart's own values suggest.
 *
 * @see https://github.com/cloudnative-pg/charts/blob/main/charts/cloudnative-pg/values.yaml
 */
export function cloudNativePgValues() {
  return {
    resources: resources("20m", "100Mi", "200Mi"),
    // By default the operator exits, and its webhooks with it, when the API pauses for 10 s. On a
    // busy host, a short pause can delay its calls for over 30 s. A still longer lease would delay a
    // database's failover when the operator's host has died too.
    additionalArgs: ["--leader-lease-duration=65", "--leader-renew-deadline=60"],
    webhook: {
      // The operator calls the API many times before it listens, and the chart allows 30 s.
      startupProbe: { failureThreshold: 60 },
      // The chart offers only a delay for this probe, whose one second is too short while the host
      // unpacks the other images.
      livenessProbe: { initialDelaySeconds: 900 },
    },
  };
}

/** @see https://cloudnative-pg.io/documentation/current/cloudnative-pg.v1/#clusterspec */
export function renderCluster(
  settings: PostgresSettings,
  isBackedUp = false,
  priority: Priority = {},
) {
  const { instances, storage } = settings;
  return {
    apiVersion,
    kind: "Cluster",
    metadata: {
      name: clusterName,
      namespace,
      annotations: { "pulumi.com/waitFor": "condition=Ready" },
    },
    spec: mergeValues(
      {
        instances,
        // The operator restarts no instance for this: it applies to the next pod.
        ...priority,
        ...(isBackedUp && { enableSuperuserAccess: true }),
        imageName: imageReference(postgresImage(settings)),
        // Volumes on a host's disk cannot grow. The operator would retry that, and start no pods.
        storage: { size: storage, resizeInUseVolumes: false },
        // A single instance cannot move, so a PodDisruptionBudget would only block draining its
        // host.
        enablePDB: instances > 1,
        // Apps keep their connections open, so a shutdown always takes this long. A drain does not
        // wait for the 3 minutes that operators before 1.31 have by default.
        smartShutdownTimeout: 15,
        resources: resources("50m", "256Mi", "512Mi"),
      },
      settings.spec ?? {},
    ),
  };
}

/** Name of the Secret with the password of an app's role, beside the cluster. */
export function accountSecret(app: string): string {
  return `account-${app}`;
}

/** Waits until CloudNativePG reports that it has created the object in PostgreSQL. */
const untilApplied = { "pulumi.com/waitFor": "jsonpath={.status.applied}=true" };

/**
 * With CloudNativePG's default locale `C`, `É` does not match `é`, and `Zebra` sorts before `apple`.
 * The operator reads these fields only when it creates a database: an existing one stays as it is.
 */
const unicode = {
  template: "template0",
  encoding: "UTF8",
  localeProvider: "icu",
  icuLocale: "und",
  localeCType: "C.UTF-8",
};

/**
 * Role and database of an app, both named like it. They stay in PostgreSQL when the objects are
 * deleted, and are taken over when they come back. With backups, the restorer creates the database.
 */
export function renderAccount(app: string, isBackedUp = false, extensions: readonly string[] = []) {
  const metadata = { name: app, namespace, annotations: untilApplied };
  const cluster = { name: clusterName };
  return {
    role: {
      apiVersion,
      kind: "DatabaseRole",
      metadata,
      spec: {
        cluster,
        name: app,
        login: true,
        passwordSecret: { name: accountSecret(app) },
        databaseRoleReclaimPolicy: "retain",
      },
    },
    database: {
      apiVersion,
      kind: "Database",
      metadata,
      spec: {
        cluster,
        name: app,
        owner: app,
        databaseReclaimPolicy: "retain",
        ...unicode,
        ...(extensions.length > 0 && { extensions: extensions.map((name) => ({ name })) }),
        ...(isBackedUp && { localeCollate: withheld }),
      },
    },
  };
}
