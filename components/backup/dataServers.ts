// Tells database servers and queues from their clients, which have to end first: a client may save
// what it has buffered when it is told to end.
import { kindOfImage } from "../../config/apps/databaseImages";
import type { OwnAppConfig } from "../../config/apps/schema";
import type { Config } from "../../config/schema";

const queueImage = /(^|\/)(redis|redis-stack(-server)?|valkey|keydb|dragonfly)([:@][^/]*)?$/;

/** `server_images` in k3s/scripts/touch.sh has to match these images too. */
export const isServerImage = (image: string): boolean =>
  kindOfImage(image) !== undefined || queueImage.test(image);

export const isDataServer = (row: OwnAppConfig | undefined): boolean =>
  row !== undefined && (row.dump !== undefined || isServerImage(row.image));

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
