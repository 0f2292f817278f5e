import { readFile } from "node:fs/promises";
import { networkInterfaces, release } from "node:os";
import { contains, formatAddress, parseAddress, parseRange } from "../../config/values/addresses";
import { outputOf } from "../../components/shared/run";

export interface OwnNetwork {
  /** Such as `192.168.1.0/24`. */
  readonly subnet: string;
  readonly gateway: string;
  /** This machine's address. */
  readonly address: string;
}

export function isIn(subnet: string, address: string): boolean {
  const range = parseRange(subnet);
  return range !== undefined && contains(range, parseAddress(address) ?? -1);
}

/** The routers of the default routes, from Linux's /proc/net/route or macOS's `netstat -rn`. */
function gatewaysIn(routes: string): string[] {
  const linux = [...routes.matchAll(/^\S+\t0{8}\t([0-9A-F]{8})\t(?:\w+\t){4}0{8}\t/gm)];
  return [
    ...linux.map(([, hex = ""]) => Buffer.from(hex, "hex").reverse().join(".")),
    ...[...routes.matchAll(/^default +([\d.]+) /gm)].map(([, address = ""]) => address),
  ];
}

/**
 * Finds the first network that has a router and at least 64 addresses. That size rules out the
 * tunnel of a VPN.
 *
 * @param addresses the addresses of this machine, such as `192.168.1.7/24`.
 */
export function networkFrom(routes: string, addresses: readonly string[]): OwnNetwork | undefined {
  for (const gateway of gatewaysIn(routes)) {
    const cidr = addresses.find((one) => isIn(one, gateway)) ?? "";
    const [address = "", bits] = cidr.split("/");
    const range = parseRange(cidr);
    if (range === undefined || Number(bits) > 26) continue;
    return { subnet: `${formatAddress(range.first)}/${bits ?? ""}`, gateway, address };
  }
  return undefined;
}

/** The network that this machine is on; undefined without one. */
export async function ownNetwork(): Promise<OwnNetwork | undefined> {
  // Unreadable routes count as no network. The callers then tell the user which addresses they
  // assume.
  const routes = await (
    process.platform === "darwin"
      ? outputOf("/usr/sbin/netstat", ["-rn", "-f", "inet"])
      : readFile("/proc/net/route", "utf8")
  ).catch(() => "");
  const addresses = Object.values(networkInterfaces())
    .flatMap((all = []) => all.flatMap(({ cidr }) => cidr ?? []))
    // The 172.x network of WSL connects only Linux and Windows, so no host is on it.
    .filter((cidr) => !(/microsoft/i.test(release()) && cidr.startsWith("172.")));
  return networkFrom(routes, addresses);
}
