import { manualPage } from "../../../config/problems/manual";
import type { HostConfig } from "../../../config/schema";
import type { HostState, LostHost } from "../../lib/inspect/hostStates";
import { namesOf } from "../../lib/ssh/run";

/** The role of each host in a restore. */
export interface RestorePlan {
  /** Identifies this restore on every host, so that an interrupted one can be resumed. */
  readonly id: string;
  /** Snapshot name, or `none` to keep the server's current data. */
  readonly snapshot: string;
  readonly from: "local" | "off-host" | "none";
  /** The server that is restored first, on its own. */
  readonly first: HostState;
  /** Servers that join it afterwards, one at a time. */
  readonly servers: readonly HostConfig[];
  /** Hosts that run agents. */
  readonly agents: readonly HostConfig[];
  /** Blank hosts, which the next `pulumi up` adds as nodes. */
  readonly blank: readonly HostConfig[];
  /** Hosts that have a new address, each with its former one. */
  readonly moves: readonly { readonly host: HostConfig; readonly former: string }[];
  /** Lost hosts that the restore skips. */
  readonly without: readonly string[];
}

export interface PlanInput extends Pick<RestorePlan, "snapshot" | "from" | "without"> {
  /** Name of the server to restore first. */
  readonly on: string;
  readonly states: readonly HostState[];
  readonly lost: readonly LostHost[];
}

/**
 * Assigns a role to each host.
 *
 * @throws Error with one line per reason. An unreachable server may still serve the old data, so it
 * must be switched on or listed in `without`.
 */
export function planRestore(input: PlanInput): RestorePlan {
  const { snapshot, from, on, states, lost, without } = input;
  const unaccounted = lost.filter(({ host }) => !without.includes(host.name));
  if (unaccounted.length > 0) {
    throw new Error(
      unaccounted
        .map(({ host, reason }) => `${reason}; or give it up: --without ${host.name}`)
        .join("\n"),
    );
  }
  const included = states.filter(({ host }) => !without.includes(host.name));
  const first = included.find(({ host }) => host.name === on && host.role === "server");
  if (first === undefined) throw new Error(`${on} is no server of the stack that can be reached`);
  if (from === "none" && !first.data) {
    throw new Error(`${on} has no data of etcd: name a server that has, with --on, or a snapshot`);
  }
  const others = included.filter(({ host }) => host.name !== on);
  return {
    // `without` is part of the ID, so skipping another host starts a new restore. In a resumed one,
    // the servers could wait for that host forever.
    id: [`${snapshot}@${on}`, ...[...without].sort()].join("+"),
    snapshot,
    from,
    first,
    servers: others.filter(({ role }) => role === "server").map(({ host }) => host),
    agents: others.filter(({ role }) => role === "agent").map(({ host }) => host),
    blank: others.filter(({ role }) => role === "none").map(({ host }) => host),
    moves: included.flatMap(({ host, formerAddress: former }) => (former ? { host, former } : [])),
    without,
  };
}

/** Describes the steps of a plan, for the dry run and the confirmation. */
export function describePlan(plan: RestorePlan): string[] {
  const { first, servers, agents, blank, moves, without, from, snapshot } = plan;
  const { name } = first.host;
  const all = [first.host, ...servers, ...agents];
  const data = from === "none" ? "its own data" : snapshot;
  return [
    ...(first.active ? [`save a snapshot of the present state on ${name}`] : []),
    `stop k3s on ${namesOf(all)}; pods go on running, the API is away`,
    ...moves.map(({ host, former }) => `move ${host.name} from ${former} to ${host.address}`),
    `make ${name} the only member, with ${data}; its old data stays in /var/lib/rancher/k3s/server/db`,
    `start ${name} and wait until it serves`,
    ...servers.map(
      (host) =>
        `${host.name}: put its data aside in /var/lib/bramble/kept, join ${name}, wait until it votes`,
    ),
    ...(agents.length > 0 ? [`start ${namesOf(agents)}`] : []),
    `wait until ${namesOf(all)} are Ready and vote, count the pods`,
    ...(moves.length > 0
      ? [`afterwards, by you: pulumi up, see ${manualPage("runbooks/new-addresses.md")}`]
      : []),
    ...(blank.length > 0
      ? [`afterwards, by you: pulumi up, which makes ${namesOf(blank)} nodes`]
      : []),
    ...(without.length > 0
      ? [
          `afterwards, by you: wipe ${without.join(", ")} before they come back, see ${manualPage("runbooks/rebuild.md")}`,
        ]
      : []),
  ];
}
