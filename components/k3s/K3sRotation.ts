import * as pulumi from "@pulumi/pulumi";
import type { K3sConfig, RotationConfig } from "../../config/sections/k3s";
import type { PreparedHost } from "../host/Host";
import type { HostTarget } from "../remote/connection";
import { step } from "../remote/step";

interface K3sRotationArgs {
  readonly k3s: K3sConfig;
  /** Prefix of the children's names. */
  readonly prefix: string;
  /** The server on which each rotation starts. */
  readonly first: HostTarget;
  /** All nodes in the order they are restarted, servers first. */
  readonly hosts: readonly PreparedHost[];
  /** Ready when the cluster is healthy. */
  readonly whole: pulumi.Resource;
  /**
   * Agents at other sites, each with its last resource. They restart last, and nothing waits for
   * them.
   */
  readonly elsewhere: readonly (readonly [PreparedHost, pulumi.Resource])[];
}

/**
 * A credential that k3s generates: its counter, its name in the host scripts, and whether agents
 * restart for it too.
 */
interface RotationRow {
  readonly counter: keyof RotationConfig;
  readonly item: string;
  readonly agentsFollow: boolean;
}

const rows: readonly RotationRow[] = [
  { counter: "certificates", item: "certificates", agentsFollow: true },
  { counter: "certificateAuthority", item: "certificate-authority", agentsFollow: true },
  { counter: "secretsKey", item: "secrets-key", agentsFollow: false },
];

/** Counters above one, as `name-N`. Empty if nothing was ever rotated. */
export function raisedCounters(
  counters: RotationConfig,
  names: readonly (keyof RotationConfig)[],
): string[] {
  return names
    .filter((name) => counters[name] > 1)
    .map((name) => `${name}-${String(counters[name])}`);
}

/** Initial rotation state of a new cluster: `item=N` for each counter above one. */
export function baselineOf(counters: RotationConfig): string | undefined {
  const raised = rows.filter(({ counter }) => counters[counter] > 1);
  if (raised.length === 0) return undefined;
  return raised.map(({ counter, item }) => `${item}=${String(counters[counter])}`).join(" ");
}

/**
 * Rotates the credentials that k3s generates: certificates, certificate authorities, and the
 * encryption key of Secrets. A rotation starts once, on the first server. Then the nodes restart
 * one by one, servers first. Nodes that are already up to date or joined later are skipped.
 *
 * Tokens are not handled here: they are files on every node, see tokens.sh.
 */
export class K3sRotation extends pulumi.ComponentResource {
  /** Ready when every node has completed every rotation. */
  readonly done: pulumi.Resource;
  private readonly turns: Map<PreparedHost, pulumi.Resource>;

  constructor(name: string, args: K3sRotationArgs, opts: pulumi.ComponentResourceOptions) {
    super("bramble:k3s:K3sRotation", name, {}, opts);
    this.turns = new Map(args.elsewhere);
    this.done = rows
      .filter(({ counter }) => args.k3s.rotation[counter] > 1)
      .reduce((before, row) => this.rotate(row, args, before), args.whole);
    this.registerOutputs({});
  }

  private rotate(
    { counter, item, agentsFollow }: RotationRow,
    { k3s: { rotation: counters, drainTimeout }, prefix, first, hosts }: K3sRotationArgs,
    before: pulumi.Resource,
  ): pulumi.Resource {
    const rotation = `${item}-${String(counters[counter])}`;
    const run = (
      name: string,
      host: HostTarget,
      args: readonly string[],
      dependsOn: pulumi.Resource[],
      mark?: pulumi.Output<string>,
    ) =>
      step(this, prefix + name, dependsOn, {
        host: { ...host, generation: 1 },
        create: {
          script: "k3s-rotate.sh",
          args: [...args, "--item", item],
          timeoutSeconds: 1200 + drainTimeout,
        },
        stdin: mark,
      });
    const begin = ["begin", "--counter", String(counters[counter])];
    // k3s prepares only the first server for new authorities. After a power cut, the others would
    // not start, and so the cluster would have no quorum.
    const prepared = hosts
      .filter(({ role }) => counter === "certificateAuthority" && role === "server")
      .map((host) => run(`${host.name}-${rotation}-prepared`, host, ["prepare"], [before]));
    const begun = run(`rotation-${rotation}`, first, begin, [before, ...prepared]);
    // No drain for a new Secrets key: some servers cannot read Secrets until all have restarted, so
    // evicted pods would not start.
    const drain = counter === "secretsKey" ? 0 : drainTimeout;
    const follow = (host: PreparedHost, ...turn: pulumi.Resource[]) => {
      const args = ["follow", "--role", host.role, "--drain-timeout", String(drain)];
      return run(`${host.name}-${rotation}`, host, args, turn, begun.stdout);
    };
    const last = hosts
      .filter(({ role }) => agentsFollow || role === "server")
      .reduce((turn, host) => follow(host, turn), begun);
    const verified = run(`rotation-${rotation}-verified`, first, ["verify"], [last]);
    if (agentsFollow)
      for (const [host, turn] of this.turns) this.turns.set(host, follow(host, turn, verified));
    return verified;
  }
}
