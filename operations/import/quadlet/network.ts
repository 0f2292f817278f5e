import type { Library } from "./library";
import { withoutEmpty } from "../source";
import { cut } from "./syntax";
import type { Fields } from "../model";
import type { Option, Reader } from "./options";
import type { Unit } from "./unit";

const published =
  /^(?:(?:\[(?<v6>.+)\]|(?<v4>\d+(?:\.\d+){3})?):(?=.*:))?(?:(?<host>\d+(?:-\d+)?)?:)?(?<target>\d+(?:-\d+)?)(?:\/(?<protocol>tcp|udp|sctp))?$/i;

function portsOf({ value, place }: Option): Fields[] {
  const { v4, v6, host, target = "", protocol = "tcp" } = published.exec(value)?.groups ?? {};
  const [first = 0, last = first] = target.split("-").map(Number);
  const [from = 0, to = from] = host?.split("-").map(Number) ?? [];
  const isUneven = host !== undefined && to - from !== last - first;
  if (first < 1 || last < first || Math.max(last, to) > 65_535 || isUneven) {
    throw new Error(
      `${place}: "${value}" is no port: write one such as 8080:80, with its variables set in [Service]`,
    );
  }
  return Array.from({ length: last - first + 1 }, (_, index) =>
    withoutEmpty({
      host_ip: v4 ?? v6,
      target: first + index,
      published: from > 0 ? String(from + index) : undefined,
      protocol: protocol.toLowerCase(),
    }),
  );
}

/** The container whose network this option joins, such as a VPN. */
export function joinedBy(option: Option, { need, maker }: Library): Unit | undefined {
  if (option.flag !== "network") return undefined;
  const [kind, name = ""] = cut(option.value, ":");
  if (kind.endsWith(".container")) return need(kind, option);
  return kind === "container" ? maker(kind, name, option.unit) : undefined;
}

/** Podman's default networks, on which containers cannot resolve each other's names. */
const unnamed = /^(bridge|default|podman|private|pasta|slirp4netns)$/;

/**
 * The ports and networks of a container.
 *
 * @param names the names by which other containers on its networks call it.
 */
export function networkOf(reader: Reader, names: readonly string[], library: Library): Fields {
  const { all, values } = reader;
  const aliases = [...names, ...values("hostname"), ...values("network-alias")];
  const networks = new Map<string, Fields>();
  let mode: string | undefined;
  const several = all("network").length > 1;
  for (const option of all("network")) {
    const [list, settings = ""] = cut(option.value, ":");
    const joined = joinedBy(option, library);
    if (joined !== undefined) mode = `service:${joined.name}`;
    else if (/^(host|none|container|ns)$/.test(list)) mode = option.value;
    // Keep the default network if there are several: beside an internal one, it is the route out.
    else if (several || !unnamed.test(list)) {
      const pairs = settings.split(",").map((pair) => cut(pair, "="));
      const own = (key: string) =>
        pairs.flatMap(([name, value = ""]) => (name === key ? value : []));
      for (const name of list.split(",")) {
        const fields = {
          aliases: unnamed.test(name) ? [] : [...new Set([...aliases, ...own("alias")])],
          ipv4_address: [...values("ip"), ...own("ip")].at(-1),
        };
        networks.set(library.declare("network", name, option), withoutEmpty(fields));
      }
    }
  }
  return {
    network_mode: mode,
    networks: Object.fromEntries(networks),
    ports: all("publish").flatMap(portsOf),
    extra_hosts: values("add-host").flatMap((value) => {
      const [hosts, address = ""] = cut(value, ":");
      return hosts.split(";").map((host) => `${host}=${address}`);
    }),
  };
}
