import { isIPv4 } from "node:net";
import { IPv4 } from "ipaddr.js";
import {
  type AddressRange,
  contains,
  formatAddress,
  holds,
  overlaps,
  parseRange,
  serverOf,
} from "./addresses";
import { type Findings, type Problem, when } from "./problems";
import type { Config } from "./schema";

/** An address, its owner, and the setting that assigns it. */
interface Claim {
  readonly path: string;
  readonly what: string;
  readonly address: string;
}

function hostClaims(config: Config): Claim[] {
  return config.hosts.flatMap((host, index) =>
    // Another host may have the address of one that is gone.
    host.state === "gone"
      ? []
      : [
          {
            path: `hosts[${String(index)}].address`,
            what: `host ${host.name}`,
            address: host.address,
          },
        ],
  );
}

/** LoadBalancer addresses of the Services. */
function serviceClaims({ network, media, apps: own, ops }: Config): Claim[] {
  const apps = Object.entries(media.enabled ? media.apps : {}).map(([name, app]) => ({
    path: `media.apps.${name}.address`,
    what: name,
    address: app.enabled ? app.address : undefined,
  }));
  const page = ops.statusPage;
  return [
    { path: "network.ingressAddress", what: "the ingress", address: network.ingressAddress },
    { path: "network.dnsAddress", what: "the DNS server", address: network.dnsAddress },
    ...apps,
    ...Object.entries(own).map(([name, { address }]) => ({
      path: `apps.${name}.address`,
      what: name,
      address,
    })),
    {
      path: "ops.statusPage.address",
      what: "the status page",
      address: page.enabled ? page.address : undefined,
    },
  ].flatMap(({ path, what, address }) => claim(path, what, address));
}

function claim(path: string, what: string, address: string | undefined): Claim[] {
  return address === undefined ? [] : [{ path, what, address }];
}

/** Machines outside the cluster, where they are named by an address. */
function neighbours({ network, storage, ssh, ups, k3s, ops, apps, platform }: Config) {
  const places = {
    "k3s.snapshots.offHost": k3s.snapshots.offHost,
    "ops.appBackups": ops.appBackups,
  };
  const resolvers = {
    "network.nameservers": network.nameservers,
    "ops.probes.dnsServers": ops.probes.dnsServers,
    "platform.certManager.dns01.nameservers": platform.certManager.dns01?.nameservers,
  };
  const numeric = (claims: Claim[]) => claims.filter(({ address }) => /^[\d.]+$/.test(address));
  return {
    routers: [
      ...claim("network.gateway", "your router", network.gateway),
      ...claim("ops.probes.gateway", "your router", ops.probes.gateway),
    ],
    servers: numeric([
      ...claim("storage.nfs.server", "the NFS server", storage.nfs?.server),
      ...claim("ssh.bastion.address", "the bastion", ssh.bastion?.address),
      ...claim("ups.server", "the UPS's server", ups.server?.split(/[@:]/)[1]),
      ...Object.entries(places).flatMap(([path, place]) => [
        ...claim(`${path}.nfs.server`, "the backup server", place?.nfs?.server),
        ...claim(`${path}.ssh.host`, "the backup server", place?.ssh?.host),
      ]),
    ]),
    previous: numeric(
      Object.entries(apps).flatMap(([name, { previous: old }]) =>
        claim(`apps.${name}.previous.url`, "the old system", old && serverOf(old.url).hostname),
      ),
    ),
    resolvers: Object.entries(resolvers).flatMap(([path, list = []]) =>
      list.flatMap((text, at) =>
        claim(`${path}[${String(at)}]`, "a DNS server", text.split(":")[0]),
      ),
    ),
  };
}

interface NamedRange {
  readonly path: string;
  readonly text: string;
  readonly range: AddressRange;
}

function namedRange(path: string, text: string | undefined): NamedRange[] {
  const range = text === undefined ? undefined : parseRange(text);
  return text === undefined || range === undefined ? [] : [{ path, text, range }];
}

function poolRanges(config: Config): NamedRange[] {
  return config.network.pools.flatMap((pool, index) =>
    pool.addresses.flatMap((text, position) =>
      namedRange(`network.pools[${String(index)}].addresses[${String(position)}]`, text),
    ),
  );
}

/**
 * Reports names and addresses that are used more than once. The problem is reported at the later
 * setting and names both owners.
 */
function duplicates(claims: readonly Claim[]): Problem[] {
  const owners = new Map<string, Claim>();
  return claims.flatMap((claim) => {
    const owner = owners.get(claim.address);
    if (owner === undefined) {
      owners.set(claim.address, claim);
      return [];
    }
    return [
      {
        path: claim.path,
        message: `${claim.address} is already the address of ${owner.what} (${owner.path}): give ${claim.what} its own`,
      },
    ];
  });
}

/** The addresses and ranges of a configuration. */
function layoutOf(config: Config) {
  const { network, k3s } = config;
  return {
    hosts: hostClaims(config),
    virtualIp: claim("k3s.virtualIp", "the API's virtual address", k3s.virtualIp),
    services: serviceClaims(config),
    ...neighbours(config),
    pools: poolRanges(config),
    dhcp: namedRange("network.dhcpRange", network.dhcpRange),
    subnet: namedRange("network.subnet", network.subnet),
    inner: [
      ...namedRange("k3s.clusterCidr", k3s.clusterCidr),
      ...namedRange("k3s.serviceCidr", k3s.serviceCidr),
    ],
  };
}

type Layout = ReturnType<typeof layoutOf>;

/** Reports each address that lies in one of the ranges. */
function within(
  claims: readonly Claim[],
  ranges: readonly NamedRange[],
  problem: (claim: Claim, range: NamedRange) => Problem,
): Problem[] {
  return claims.flatMap((one) =>
    ranges.filter(({ range }) => holds(range, one.address)).map((range) => problem(one, range)),
  );
}

const inPool = ({ path, address, what }: Claim, pool: NamedRange): Problem => ({
  path,
  message: `${address} (${what}) lies in MetalLB's range ${pool.text} (${pool.path}): move one of them`,
});

const inCluster = ({ address, what }: Claim, { path, text }: NamedRange): Problem => ({
  path,
  message: `${text} contains ${what} (${address}): choose a range your network does not use`,
});

/** Checks that each address has only one owner and that ranges do not overlap. */
function ownerProblems({ hosts, virtualIp, services, pools, dhcp, inner }: Layout): Problem[] {
  const fixed = [...hosts, ...virtualIp];
  const ranges = [...dhcp, ...pools, ...inner];
  return [
    ...duplicates([...fixed, ...services]),
    ...within(fixed, pools, inPool),
    ...services.flatMap(({ path, address }) =>
      when(
        pools.length > 0 && !pools.some(({ range }) => holds(range, address)),
        path,
        `${address} lies in no pool: add it to network.pools or choose an address from ${pools.map(({ text }) => text).join(", ")}`,
      ),
    ),
    ...within(fixed, dhcp, ({ path, address, what }, { text }) => ({
      path,
      message: `${address} (${what}) lies in the DHCP range ${text}: your router may give it to another machine`,
    })),
    ...ranges.flatMap((right, index) =>
      ranges
        .slice(0, index)
        .filter((left) => overlaps(left.range, right.range))
        .map((left) => ({
          path: right.path,
          message: `${right.text} overlaps ${left.text} (${left.path}): make them disjoint`,
        })),
    ),
    ...within(fixed, inner, inCluster),
  ];
}

/** Checks that the cluster takes no address from another machine. */
function neighbourFindings(layout: Layout, { platform, cluster }: Config): Findings {
  const { routers, servers, previous, resolvers, virtualIp, services, subnet } = layout;
  const pools = platform.metallb.enabled ? layout.pools : [];
  const inner = cluster.source === "k3s" ? layout.inner : [];
  // One of the user's own apps may be the NFS or DNS server.
  const taken = [...virtualIp, ...services.filter(({ path }) => !path.startsWith("apps."))];
  const others = [...servers, ...previous, ...resolvers].filter(
    ({ address }) => !services.some((service) => service.address === address),
  );
  return {
    problems: [
      ...within(routers, pools, inPool),
      ...within(routers, inner, inCluster),
      ...routers.flatMap((router) => virtualIp.flatMap((one) => duplicates([router, one]))),
      ...servers
        .filter(({ path }) => !path.startsWith("ssh."))
        .flatMap((server) => taken.flatMap((one) => duplicates([server, one]))),
    ],
    warnings: [
      ...within(others, pools, inPool),
      ...within([...servers, ...previous], inner, inCluster),
      ...subnet.flatMap((lan) =>
        inner.flatMap(({ path, text, range }) =>
          when(
            overlaps(range, lan.range),
            path,
            `${text} overlaps ${lan.text} (${lan.path}): hosts and pods reach no machine in it; choose another range before the first \`pulumi up\``,
          ),
        ),
      ),
    ],
  };
}

/** Kinds of addresses that no machine of a network has, by the library's names. */
const specialKinds: Readonly<Record<string, string>> = {
  unspecified: "reserved (0.0.0.0/8)",
  loopback: "for loopback",
  linkLocal: "link-local",
  multicast: "for multicast",
  broadcast: "for broadcast",
  future: "reserved (240.0.0.0/4)",
};

/** Why an address is no use. The library's `reserved` also has ranges that work in a LAN. */
function specialKind(address: string, allowed: readonly string[]): string | undefined {
  if (!isIPv4(address)) return "no IPv4 address";
  const parsed = IPv4.parse(address);
  const isFuture = parsed.range() === "reserved" && parsed.match(IPv4.parseCIDR("240.0.0.0/4"));
  const kind = isFuture ? "future" : parsed.range();
  return allowed.includes(kind) ? undefined : specialKinds[kind];
}

function specialProblems(layout: Layout): Problem[] {
  const { hosts, virtualIp, services, routers, servers, previous, resolvers } = layout;
  const problem = (path: string, text: string, kind: string | undefined) =>
    when(kind !== undefined, path, `${text} is ${kind ?? ""}: write the one in your network`);
  const ofAddresses = (claims: readonly Claim[], ...allowed: string[]) =>
    claims.flatMap(({ path, address }) => problem(path, address, specialKind(address, allowed)));
  const ofRanges = (ranges: readonly NamedRange[], ...allowed: string[]) =>
    ranges.flatMap(({ path, text, range: { first, last } }) => {
      const [kind] = [first, last].flatMap((end) => specialKind(formatAddress(end), allowed) ?? []);
      return when(kind !== undefined, path, `${text} is ${kind ?? ""}: choose a private range`);
    });
  return [
    ...ofAddresses([...hosts, ...virtualIp, ...services, ...previous]),
    ...ofAddresses(routers, "linkLocal"),
    // The end of a tunnel, or a server on the host itself.
    ...ofAddresses([...servers, ...resolvers], "linkLocal", "loopback"),
    ...ofRanges([...layout.pools, ...layout.dhcp, ...layout.subnet]),
    ...ofRanges(layout.inner, "future", "broadcast"),
  ];
}

/**
 * kube-vip and MetalLB announce addresses by ARP, which ends at the router, and from any host that
 * wins their election.
 */
function subnetFindings(layout: Layout, { hosts, k3s, platform, network }: Config): Findings {
  const { virtualIp, services, routers } = layout;
  const pools = platform.metallb.enabled ? layout.pools : [];
  const first = hosts.find(({ role, state }) => role === "server" && state === "present");
  const [lan] = [...layout.subnet, ...namedRange("", first && `${first.address}/24`)];
  if (lan === undefined) return { problems: [], warnings: [] };
  const { range } = lan;
  const isKnown = network.subnet !== undefined;
  const name = isKnown
    ? `network.subnet (${lan.text})`
    : `${formatAddress(range.first)}/24 (set network.subnet if your network is larger)`;
  const outside = (claims: readonly Claim[], fix: string) =>
    claims.flatMap(({ path, address }) =>
      when(!holds(range, address), path, `${address} is outside ${name}: ${fix}`),
    );
  const isServer = ({ address }: Claim) =>
    hosts.some((host) => host.address === address && host.role === "server");
  const electors = virtualIp.length > 0 ? layout.hosts.filter(isServer) : [];
  const announces = (one: Claim) =>
    !electors.includes(one) && !hosts.some(({ address, site }) => address === one.address && site);
  const ends = range.last - range.first > 1 ? [range.first, range.last].map(formatAddress) : [];
  const endName = (address: string) =>
    `the ${address === ends[0] ? "network" : "broadcast"} address of ${name}`;

  const unusable = [...layout.hosts, ...virtualIp, ...services, ...routers, ...layout.servers]
    .filter(({ address }) => ends.includes(address))
    .map(({ path, address }) => ({
      path,
      message: `${address} is ${endName(address)}: choose another`,
    }));
  const unheard = [
    ...outside(virtualIp, "it is announced by ARP, so choose a free address beside the servers"),
    ...outside(
      electors,
      "this server would announce k3s.virtualIp where nobody asks for it, so move it, make it an agent, or remove k3s.virtualIp",
    ),
  ];
  // A second interface may be in another network, and `subnet` may be that of some agents only.
  const isSure =
    isKnown &&
    k3s.virtualIpInterface === undefined &&
    [...virtualIp, ...electors].some(({ address }) => holds(range, address));
  const usualRouter = formatAddress(range.first + 1);
  return {
    problems: [...(isKnown ? unusable : []), ...(isSure ? unheard : [])],
    warnings: [
      ...(isKnown ? [] : unusable),
      ...(isSure ? [] : unheard),
      ...outside(
        pools.length > 0 ? layout.hosts.filter(announces) : [],
        "it needs a route to the other hosts, and MetalLB may announce addresses from it where nobody asks for them; for an agent elsewhere, set its `site`",
      ),
      ...outside(
        routers.filter(({ path }) => path === "network.gateway"),
        "correct one of them",
      ),
      ...pools.flatMap(({ path, text, range: pool }) => [
        ...when(
          !contains(range, pool.first) || !contains(range, pool.last),
          path,
          `${text} is outside ${name}: MetalLB announces by ARP, so choose addresses beside the hosts, or give your router a route to these`,
        ),
        ...ends.flatMap((end) =>
          when(holds(pool, end), path, `${text} holds ${end}, ${endName(end)}: leave it out`),
        ),
        ...when(
          routers.length === 0 && holds(pool, usualRouter),
          path,
          `${text} holds ${usualRouter}, which is usually the router: leave it out, or set network.gateway`,
        ),
      ]),
    ],
  };
}

/** Checks that the ranges of k3s are large enough. */
function sizeFindings({ k3s: { clusterCidr, serviceCidr }, hosts, cluster }: Config): Findings {
  if (cluster.source === "existing") return { problems: [], warnings: [] };
  const bitsOf = (block: string) => IPv4.parseCIDR(block)[1];
  const count = Math.max(1, hosts.filter(({ state }) => state === "present").length);
  const needed = 24 - Math.ceil(Math.log2(count));
  const few = when(
    bitsOf(serviceCidr) > 25,
    "k3s.serviceCidr",
    `${serviceCidr} is too small: each Service takes an address, so use a /24 or larger`,
  );
  // The DNS server gets the tenth address.
  const isUnusable = bitsOf(serviceCidr) > 28;
  return {
    problems: [
      ...when(
        bitsOf(clusterCidr) > needed,
        "k3s.clusterCidr",
        `${clusterCidr} is too small: each host takes a /24, so this cluster needs a /${String(needed)} or larger`,
      ),
      ...when(
        bitsOf(clusterCidr) < 8,
        "k3s.clusterCidr",
        `${clusterCidr} is too large: Kubernetes takes a /8 at most`,
      ),
      ...(isUnusable ? few : []),
    ],
    warnings: isUnusable ? [] : few,
  };
}

/** Checks all addresses and ranges. What could work with a route or a larger network only warns. */
export function addressFindings(config: Config): Findings {
  const layout = layoutOf(config);
  const all = [
    neighbourFindings(layout, config),
    subnetFindings(layout, config),
    sizeFindings(config),
  ];
  return {
    problems: [
      ...specialProblems(layout),
      ...ownerProblems(layout),
      ...all.flatMap(({ problems }) => problems),
    ],
    warnings: all.flatMap(({ warnings }) => warnings),
  };
}
