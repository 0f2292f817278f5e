// Tells database servers and queues from their clients, which have to end first: a client may save
// what it has buffered when it is told to end.
import type { OwnAppConfig } from "../../config/apps/schema";
import type { Config } from "../../config/schema";
import { dataProgramOf } from "../../catalogue/databases";

export const isServerImage = (image: string): boolean => dataProgramOf(image) !== undefined;

export const isDataServer = (row: OwnAppConfig | undefined): boolean =>
  row !== undefined && (Boolean(row.dump) || isServerImage(row.image));

/**
 * The apps that can reach a server. They need not have any data of their own.
 *
 * @param among only the servers of these names. Default: all, and the shared Valkey.
 */
export function clientsOf(
  apps: Config["apps"],
  among = [...Object.keys(apps), "valkey"],
): string[] {
  const servers = among.filter((name) => name === "valkey" || isDataServer(apps[name]));
  const networks = servers.flatMap((name) => apps[name]?.networks ?? []);
  const reaches = (row: OwnAppConfig) =>
    row.uses.some((one) => servers.includes(one)) ||
    row.networks.some((one) => networks.includes(one));
  return Object.entries(apps).flatMap(([name, row]) =>
    !isDataServer(row) && reaches(row) ? name : [],
  );
}
