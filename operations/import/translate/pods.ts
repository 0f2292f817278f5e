import { isDatabase } from "./backing";
import type { Source } from "../source";

/** Containers that become one app. */
export interface Pod {
  readonly main: Source;
  /** The container whose network they all use. */
  readonly owner: Source;
  /** The others, in the order in which they start. */
  readonly sidecars: Source[];
  /** The sidecars that run to completion before the app starts. */
  readonly tasks: Source[];
  readonly isBehindVpn: boolean;
}

export const membersOf = ({ main, sidecars }: Pod): Source[] => [main, ...sidecars];

function isVpn({ image, name, cap_add: added, devices }: Source): boolean {
  // These let traffic in, but do not carry the outgoing traffic.
  if (/tailscale|zerotier|netbird|cloudflared/.test(image)) return false;
  const all = `${image} ${name} ${added.join()} ${JSON.stringify(devices)}`;
  return /vpn|gluetun|wireguard|tunnel|NET_ADMIN|\/dev\/net\/tun/i.test(all);
}

/** The services that must complete before this one starts. */
export const awaitedTasks = ({ depends_on: all }: Source): string[] =>
  Object.keys(all).filter((name) => all[name]?.condition === "service_completed_successfully");

/** Each sidecar waits for the one before it, so what it needs has to come first. */
function inOrder(sidecars: readonly Source[]): Source[] {
  const seen = new Set<Source>();
  const withNeeds = (source: Source): Source[] => {
    if (seen.has(source)) return [];
    seen.add(source);
    return [...sidecars.filter(({ name }) => name in source.depends_on).flatMap(withNeeds), source];
  };
  return sidecars.flatMap(withNeeds);
}

/** Groups containers that share a network, and puts those that run once before what waits for them. */
export function podsOf(sources: readonly Source[]): Pod[] {
  const named = new Map<string, Source>(
    sources.flatMap((one) => [
      [`container:${one.container_name ?? one.name}`, one] as const,
      [`service:${one.name}`, one] as const,
    ]),
  );
  const ownerOf = (source: Source, depth = 0): Source | undefined => {
    if (!/^(service|container):/.test(source.network_mode)) return source;
    const next = named.get(source.network_mode);
    return next && depth < 10 ? ownerOf(next, depth + 1) : undefined;
  };
  const once = new Set(sources.flatMap(awaitedTasks));
  const groups = new Map<Source, Source[]>();
  for (const source of sources.filter(({ name }) => !once.has(name))) {
    const owner = ownerOf(source);
    if (owner === undefined) {
      const why = `it needs ${source.network_mode}`;
      source.note("network_mode", `is left out, as ${why}: import both together`, "stops");
    } else groups.set(owner, [...(groups.get(owner) ?? []), ...(source === owner ? [] : [source])]);
  }
  const placed = new Map<string, string>();
  const tasksOf = (source: Source, app: string, owner: Source): Source[] =>
    awaitedTasks(source).flatMap((name) => {
      const [task, other] = [named.get(`service:${name}`), placed.get(name)];
      if (other !== undefined && other !== app) {
        source.note("depends_on", `does not wait for ${name}, which runs before ${other} only`);
      }
      if (task === undefined || other !== undefined) return [];
      // Skip a task that uses another container's network: in this pod it would bypass its VPN.
      if (ownerOf(task) !== owner && !/^(|bridge|host|none)$/.test(task.network_mode)) return [];
      // Skip a task that depends on the app: each would wait for the other.
      if (app in task.depends_on) return [];
      placed.set(name, app);
      if (name !== `run-${app}`) task.note("image", `runs before each start of ${app}`, "minor");
      return [...tasksOf(task, app, owner), task];
    });
  const pods = [...groups].map(([owner, guests]): Pod => {
    const isBehindVpn = guests.length > 0 && isVpn(owner);
    const main = (isBehindVpn ? guests[0] : undefined) ?? owner;
    const others = guests.filter((one) => one !== main);
    const tasks = [owner, ...guests].flatMap((one) => tasksOf(one, main.name, owner));
    const sidecars = inOrder([
      ...(main === owner ? [] : [owner]),
      ...others.filter(isDatabase),
      ...tasks,
      ...others,
    ]);
    for (const one of others.filter((each) => each.healthcheck && main.name in each.depends_on)) {
      one.healthcheck = undefined;
      one.note("healthcheck", `is left out: it needs ${main.name}, which would wait for it`);
    }
    return { main, owner, sidecars, tasks, isBehindVpn };
  });
  for (const source of sources.filter(({ name }) => once.has(name) && !placed.has(name))) {
    source.note("image", "is left out: it runs once, and no app in its network waits", "stops");
  }
  return pods;
}
