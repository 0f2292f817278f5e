import type { Destination, Place } from "./destination";
import type { DestinationConfig } from "../../config/sections/destination";
import type { Config } from "../../config/schema";
import { outside } from "../engine/outside";
import { searchedHosts } from "../../config/derived";
import { dataDisksFirst } from "./keeperRoom";

/** The configured destination. The schema ensures that there is exactly one. */
export function destinationOf({ s3, nfs, ssh }: DestinationConfig): Destination {
  if (s3 !== undefined) return { kind: "s3", ...s3 };
  if (nfs !== undefined) return { kind: "nfs", ...nfs };
  if (ssh !== undefined) return { kind: "ssh", ...ssh };
  throw new Error("the configuration's rules let copies without a destination through");
}

/** The account and the folder with which a keeper stores backups and snapshots. See copies.sh. */
const keeperAccount = { user: "bramble-copies", path: "/var/lib/bramble-copies/store" } as const;

/** The hosts that keep backups or may have kept some, as places. */
export function hostPlaces(config: Config): Extract<Place, { kind: "ssh" }>[] {
  const hosts = dataDisksFirst(searchedHosts(config));
  return hosts.map(({ name, address, port = config.ssh.port, hostKey = "" }) => ({
    ...{ kind: "ssh", host: address, port, hostKey, hostName: name },
    ...keeperAccount,
  }));
}

/**
 * The host to which a server copies its snapshots: the same as in the last run, or else another
 * host. A server copies to itself only if there is no other.
 */
export function keeperOf(server: string, places: ReturnType<typeof hostPlaces>) {
  const others = places.filter(({ hostName }) => hostName !== server);
  const { inputs } =
    outside()?.recorded("command:remote:Command", `${server}-snapshot-destination`) ?? {};
  const before = JSON.stringify(inputs ?? {});
  return others.find(({ host }) => before.includes(`\\nhost=${host}\\n`)) ?? others[0] ?? places[0];
}
