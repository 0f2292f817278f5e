// Valkey reads its accounts only when it starts. So it gets one for each database that it can ever
// have, and a new app changes nothing of the server.
import { createHash, createHmac } from "node:crypto";

/** The databases below this one belong to the account `default`, which earlier releases gave every app. */
export const firstOwnDatabase = 16;

export const databaseCount = 256;

export const ownDatabases: readonly number[] = [...Array(databaseCount).keys()].slice(
  firstOwnDatabase,
);

/**
 * With the commands of an administrator, an app could give itself more rights, or watch the others.
 * Libraries for queues need the two that are added.
 */
const appCommands = "~* &* +@all -@admin +config|get +client|list";

/** The backup job uses this account too, to have Valkey write its data. */
export const sharedPermissions = `${appCommands} +save db=${[...Array(firstOwnDatabase).keys()].join()}`;

/** The account of a database. Its password follows from the administrator's, which no app gets. */
export function accountOf(database: number, adminPassword: string) {
  const user = `db${database}`;
  const password = createHmac("sha256", adminPassword).update(user).digest("hex").slice(0, 32);
  return { user, password };
}

const lineOf = (user: string, password: string, permissions: string) =>
  `user ${user} on #${createHash("sha256").update(password).digest("hex")} ${permissions}\n`;

/**
 * The lines of Valkey's ACL file for the administrator `bramble`, and for all databases.
 *
 * @see https://valkey.io/topics/acl/
 */
export const accountLines = (adminPassword: string): string =>
  [
    lineOf("bramble", adminPassword, "~* &* +@all"),
    ...ownDatabases.map((database) => {
      const { user, password } = accountOf(database, adminPassword);
      return lineOf(user, password, `${appCommands} db=${database}`);
    }),
  ].join("");
