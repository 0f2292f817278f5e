import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Image, imageReference, images } from "../../../catalogue/images";
import { pods } from "../../../catalogue/network";
import { resourcesOf } from "../../../config/apps/container";
import type { Config } from "../../../config/schema";
import { renderTask } from "../../app/renderPod";
import type { GivenSpec } from "../../app/spec";
import { databaseTag, gateVariable } from "../../backup/restorer/objects.ts";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { mariadbAddress, mariadbName } from "../../../catalogue/services";
import { codeChecksum } from "../../shared/programText";

export type MariadbSettings = Config["services"]["mariadb"];

const { namespace } = pods.mariadb;

export const mariadbImage = ({ version }: MariadbSettings): Image => ({
  ...images.mariadb,
  tag: version,
});

/** Name of a database's account pod, and of the Secret with its user's password. */
export const accountName = (database: string): string => databaseTag(database, "mariadb");

/**
 * Running pods carry checksums that counted the comments of their scripts. The same code keeps its
 * checksum, so that the database does not restart. Delete a row once its script's code has changed.
 */
const runningChecksums: Readonly<Record<string, string>> = {
  "6bbf9953fccf69ce": "e72d417d2389eac7",
  "898d63717ff2b8d8": "1a635dc8529e7701",
};

function scripts(...names: string[]) {
  const files = Object.fromEntries(
    names.map((name) => [
      `/scripts/${name}`,
      readFileSync(join(__dirname, "../../backup/container", name), "utf8"),
    ]),
  );
  const code = codeChecksum(files);
  return { files, configChecksum: runningChecksums[code] ?? code };
}

const password = (secret: string) => ({ secret, key: "password" });

const tmp = { volume: { name: "tmp", emptyDir: {} }, mount: { mountPath: "/tmp" } };

const common = (settings: MariadbSettings) => ({
  namespace,
  partOf: namespace,
  image: imageReference(mariadbImage(settings)),
  // The user `mysql` of the image.
  user: 999,
  security: leastPrivilege,
});

/**
 * The server. Its spec does not depend on the apps, so adding or removing an app does not restart
 * it.
 */
export function serverSpec(settings: MariadbSettings): GivenSpec {
  const volume = { name: "data", persistentVolumeClaim: { claimName: mariadbName } };
  const login = ["--no-defaults", "--host=127.0.0.1", "--user=root", "--skip-ssl"];
  return {
    ...common(settings),
    component: "server",
    description: "The databases of the apps that use mariadb",
    command: ["bash", "/scripts/mariadb-server.sh", "--event-scheduler=ON"],
    ...scripts("mariadb-server.sh"),
    environment: { DATA: "/var/lib/mysql/data", MYSQL_PWD: password(mariadbName) },
    ports: [{ name: "mysql", number: Number(mariadbAddress.MYSQL_PORT) }],
    // Not a TCP check: MariaDB logs each connection that ends without a login.
    health: { command: ["mariadb-admin", ...login, "ping"] },
    keptClaims: [{ name: mariadbName, size: settings.storage, accessMode: "ReadWriteOnce" }],
    volumes: [{ volume, mount: { mountPath: "/var/lib/mysql" } }, tmp],
    ...resourcesOf(settings.resources, resources("50m", "256Mi", "768Mi")),
  };
}

/**
 * The account pod of a database, like CloudNativePG's `Database` for PostgreSQL. It creates the
 * user, and is ready while the database has its data. With backups, the restorer creates the
 * database.
 */
export function accountSpec(
  settings: MariadbSettings,
  database: string,
  isBackedUp: boolean,
): GivenSpec {
  const name = accountName(database);
  const READY = "/tmp/ready";
  const shared = {
    ...common(settings),
    // The limit is high because a migration loads its dump in this pod.
    ...resources("5m", "16Mi", "256Mi"),
    command: ["bash", "/scripts/mariadb.sh"],
    ...scripts("common.sh", "sql-dumps.sh", "mariadb.sh"),
    volumes: [tmp],
  };
  const step = (ACTION: string, more = {}) => {
    const passwords = { MYSQL_PWD: password(mariadbName), PASSWORD: password(name) };
    const environment = { ACTION, DATABASE: database, READY, ...mariadbAddress, ...passwords };
    return renderTask({ ...shared, name: ACTION, environment: { ...environment, ...more } });
  };
  const command = ["test", "-e", READY];
  const watch = {
    ...step("watch", isBackedUp ? { [gateVariable]: name } : { IS_NOT_BACKED_UP: "yes" }),
    // A restore may take days.
    startupProbe: { exec: { command }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 1e6 },
  };
  return {
    ...shared,
    component: "account",
    description: `Looks after the database ${database} and its user`,
    health: { command },
    pod: { initContainers: [step("account")] },
    containers: [watch],
  };
}
