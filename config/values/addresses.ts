import { isIPv4 } from "node:net";
import { fromByteArray, IPv4 } from "ipaddr.js";

/** An inclusive range of IPv4 addresses, as 32-bit numbers. */
export interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** An IPv4 address as a number; undefined if the text is none. */
export function parseAddress(text: string): number | undefined {
  // ipaddr.js also accepts forms such as 010.0.0.1, which Go refuses.
  return isIPv4(text) ? numberOf(IPv4.parse(text)) : undefined;
}

const numberOf = ({ octets }: IPv4): number => Buffer.from(octets).readUInt32BE();

export function formatAddress(value: number): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return fromByteArray([...bytes]).toString();
}

/**
 * Parses a CIDR block (`10.69.1.0/24`) or a range (`10.69.1.150-10.69.1.180`), the two formats that
 * MetalLB's IPAddressPool supports.
 *
 * @returns the range, or `undefined` if the text is neither.
 * @see https://metallb.universe.tf/configuration/#defining-the-ips-to-assign-to-the-load-balancer-services
 */
export function parseRange(text: string): AddressRange | undefined {
  if (isIPv4(text.replace(/\/\d\d?$/, "")) && IPv4.isValidCIDR(text)) {
    return {
      first: numberOf(IPv4.networkAddressFromCIDR(text)),
      last: numberOf(IPv4.broadcastAddressFromCIDR(text)),
    };
  }
  const [from, to, ...rest] = text.split("-").map((part) => parseAddress(part.trim()));
  if (rest.length > 0 || from === undefined || to === undefined || from > to) return undefined;
  return { first: from, last: to };
}

/** A CIDR block without host bits: `10.42.0.0/16` for `10.42.0.1/16`. Any other text stays. */
export function canonicalCidr(text: string): string {
  const [, bits] = text.split("/");
  const range = parseRange(text);
  return bits && range ? `${formatAddress(range.first)}/${Number(bits)}` : text;
}

export function contains(range: AddressRange, address: number): boolean {
  return address >= range.first && address <= range.last;
}

/** Like {@link contains}, for a text; false for a host name. */
export function holds(range: AddressRange, address: string): boolean {
  return contains(range, parseAddress(address) ?? -1);
}

export function overlaps(left: AddressRange, right: AddressRange): boolean {
  return left.first <= right.last && right.first <= left.last;
}

/** The server of an HTTP or HTTPS URL. */
export function serverOf(url: string) {
  const { protocol, hostname, port } = new URL(url);
  return {
    scheme: protocol.slice(0, -1),
    hostname,
    port: Number(port) || (protocol === "https:" ? 443 : 80),
    isAddress: isIPv4(hostname),
  };
}
