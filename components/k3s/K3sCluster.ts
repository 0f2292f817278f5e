import * as pulumi from "@pulumi/pulumi";
import { sshEndpoint } from "../../config/sections/hosts";
import type { K3sConfig, RotationConfig } from "../../config/sections/k3s";
import type { HostConfig } from "../../config/schema";
import type { PreparedHost } from "../host/Host";
import { prepareHosts } from "./prepareHosts";
import { K3sBinary } from "./K3sBinary";
import { renderNodeMarks, revisionOf } from "./k3sConfig";
import { K3sIdentity } from "./K3sIdentity";
import { K3sNode, type K3sShared } from "./K3sNode";
import { baselineOf, K3sRotation, raisedCounters } from "./K3sRotation";
import { renderKubeconfig } from "./kubeconfig";
import { currentKubeconfig } from "./renewedKubeconfig";
import { nothing, step } from "../remote/step";
import { lostDiskOptions, pinnedOption, type PlacedClaim, renewableOption } from "./volumeOptions";
import { configOf, type K3sClusterArgs, registriesOf } from "./plainCluster";
import type { Registries, RegistryLogins } from "./registries";
import { registryFiles } from "./registryFiles";
import { type K3sRelease, withRelease } from "./release";
import type { HostsConfig } from "../../config/hostSections";

/** Arguments for a cluster whose identity and hosts the caller has already created. */
interface PreparedCluster {
  readonly identity: K3sIdentity;
  /** The hosts, including at least one server. They converge one at a time, servers first. */
  readonly hosts: readonly PreparedHost[];
  /** Hosts with `state: gone`: they are dead and must be removed from the cluster. */
  readonly gone: readonly HostConfig[];
  readonly claims?: readonly PlacedClaim[];
  /** Taints are set only after this check of the running cluster, which may use its kubeconfig. */
  readonly beforeTaints?: (() => Promise<unknown>) | undefined;
  readonly k3s: K3sRelease;
  /** The domain of the apps, which pods must not search. */
  readonly domain?: string | undefined;
  readonly registries: Registries;
  /** Username and password by registry; secret. */
  readonly registryLogins?: pulumi.Output<RegistryLogins> | undefined;
}

const rotatedCertificates = (rotation: RotationConfig) =>
  raisedCounters(rotation, ["certificates", "certificateAuthority"]);

/**
 * A k3s cluster with embedded etcd. Given plain arguments, it also checks and prepares the hosts.
 *
 * The nodes depend on each other in a chain, servers first. A node is only created or changed once
 * the previous one is Ready and, on servers, a voting etcd member. So no two nodes are ever down at
 * the same time, and a failure leaves the remaining nodes untouched. Agents at other sites come after
 * the chain, and the cluster is ready without them.
 */
export class K3sCluster extends pulumi.ComponentResource {
  /** The server that runs cluster-wide commands. */
  readonly first: PreparedHost;
  /** Admin kubeconfig for use from other machines; secret. */
  readonly kubeconfig: pulumi.Output<string>;
  /** Ready when every node is Ready and every rotation is complete. */
  readonly ready: pulumi.Resource;
  /** For each agent at another site, by name: a resource that is ready when the agent is. */
  readonly elsewhere = new Map<string, pulumi.Resource>();
  /** Prefix of the children's names, so that a program can have several clusters. */
  private readonly prefix: string;
  private readonly beforeTaints: PreparedCluster["beforeTaints"];

  /** @param name name of the cluster, also used in the kubeconfig. */
  constructor(
    name: string,
    given: K3sClusterArgs | PreparedCluster,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const checked = "identity" in given ? given : { ...given, config: configOf(name, given) };
    super("bramble:k3s:K3sCluster", name, {}, opts);
    this.prefix = "identity" in checked ? "" : `${name}-`;
    const args = "identity" in checked ? checked : this.prepare(name, checked, opts);
    const { identity, k3s } = args;
    const { virtualIp, rotation } = k3s;
    // A rotated kubeconfig is read after the taints are set, so the check would wait for itself.
    this.beforeTaints = rotatedCertificates(rotation).length > 0 ? undefined : args.beforeTaints;
    const servers = args.hosts.filter(({ role }) => role === "server");
    const hosts = [...servers, ...args.hosts.filter(({ role, site }) => role === "agent" && !site)];
    const [first] = servers;
    if (first === undefined) throw new Error(`cluster ${name} has no server`);
    this.first = first;
    const shared: K3sShared = {
      identity,
      k3s,
      domain: args.domain,
      registries: registryFiles({
        registries: args.registries,
        logins: args.registryLogins,
        kubeletLogsIn: k3s.signedImages.length > 0,
      }),
      servers,
    };

    const permit = this.baseline(rotation, this.permitInitialisation(virtualIp));
    // A dead member still counts towards the etcd quorum. Remove it before disturbing other nodes.
    const gone = args.gone.map(
      (host) =>
        new GoneNode({ host, survivor: first, permit, claims: args.claims }, { parent: this }),
    );
    const forgotten = gone.map((node) => node.forgotten);
    const reachable = hosts.flatMap((host) => host.reachable);
    const nodes: K3sNode[] = [];
    // After one server has rotated the token, no other server starts with the old one. So the new
    // token must be staged on all servers first. This is a promise because the other nodes do not
    // exist yet when the first one is created.
    const tokens = Promise.resolve().then(() =>
      rotation.serverToken > 1
        ? nodes.slice(0, servers.length).flatMap(({ staged }) => staged)
        : [],
    );
    for (const host of hosts) {
      const before = nodes.at(-1);
      const turn = before === undefined ? [permit, ...forgotten, ...reachable] : [before.last];
      nodes.push(this.node(host, shared, turn, tokens));
    }

    const converged = nodes.map(({ last }) => last);
    const whole = step(this, `${this.prefix}nodes-ready`, converged, {
      host: first,
      create: {
        script: "k3s-node.sh",
        args: [
          "await-ready",
          ...["--nodes", hosts.map((host) => host.name).join(" ")],
          ...(virtualIp === undefined ? [] : ["--virtual-ip", virtualIp]),
        ],
        timeoutSeconds: 1500,
      },
    });
    const generations = revisionOf(...hosts.map(({ generation }) => String(generation)));
    const labelled = this.label(`${this.prefix}node-labels`, hosts, generations, whole);
    const moved = gone.reduce<pulumi.Resource>(
      (before, node) => node.moveVolumes(before),
      labelled,
    );
    const elsewhere = args.hosts
      .filter(({ site }) => site !== undefined)
      .map((host) => [host, this.nodeElsewhere(host, shared, moved)] as const);
    for (const [host, ready] of elsewhere) this.elsewhere.set(host.name, ready);
    const rotating = { k3s, prefix: this.prefix, first, hosts, whole: moved, elsewhere };
    this.ready =
      baselineOf(rotation) === undefined
        ? moved
        : new K3sRotation(`${name}-rotation`, rotating, { parent: this }).done;
    const stored = this.readKubeconfig(name, k3s, nodes.slice(0, 1));
    this.kubeconfig = stored.apply((text) => currentKubeconfig(text, servers));
    this.registerOutputs({});
  }

  private prepare(
    name: string,
    { config, privateKey, registryLogins }: K3sClusterArgs & { readonly config: HostsConfig },
    { dependsOn }: pulumi.ComponentResourceOptions = {},
  ): PreparedCluster {
    const options = { parent: this, dependsOn };
    const identity = new K3sIdentity(name, config.k3s.rotation, options, this.prefix);
    const key = privateKey === undefined ? undefined : pulumi.secret(privateKey);
    const k3s = withRelease(config.k3s, config.hosts);
    const secrets = { sshPrivateKey: key };
    return {
      identity,
      hosts: prepareHosts({ ...config, k3s }, secrets, identity.clusterId, options).prepared,
      gone: config.hosts.filter(({ state }) => state === "gone"),
      k3s,
      registries: registriesOf(config),
      registryLogins: registryLogins && pulumi.secret(registryLogins),
    };
  }

  private node(
    host: PreparedHost,
    shared: K3sShared,
    turn: readonly pulumi.Resource[],
    stagedElsewhere: Promise<pulumi.Resource[]>,
  ): K3sNode {
    const binary = new K3sBinary(host, shared.k3s, { parent: this }).staged;
    return new K3sNode({ host, shared, binary, turn, stagedElsewhere }, { parent: this });
  }

  /** An agent at another site. Its link may be down, so nothing else may depend on it. */
  private nodeElsewhere(host: PreparedHost, shared: K3sShared, whole: pulumi.Resource) {
    const { last } = this.node(host, shared, [whole, ...host.reachable], Promise.resolve([]));
    const joined = step(this, `${host.name}-ready`, [last], {
      host: this.first,
      create: {
        script: "k3s-node.sh",
        args: ["await-ready", "--nodes", host.name],
        timeoutSeconds: 900,
      },
      update: nothing,
    });
    return this.label(`${host.name}-labels`, [host], String(host.generation), joined);
  }

  /**
   * Sets labels and taints. It runs again for a rebuilt node, which has lost the labels that a
   * kubelet must not set itself.
   */
  private label(name: string, hosts: PreparedHost[], revision: string, joined: pulumi.Resource) {
    const marks = renderNodeMarks(hosts);
    const check = hosts.some(({ taints }) => taints.length > 0) ? this.beforeTaints : undefined;
    return step(this, name, [joined], {
      host: this.first,
      create: { script: "k3s-labels.sh", args: ["converge"], timeoutSeconds: 300 },
      // The check begins in a later tick, when the kubeconfig exists.
      stdin: check
        ? Promise.resolve()
            .then(check)
            .then(() => marks)
        : marks,
      revision,
    });
  }

  /**
   * Allows the first server to initialize the cluster, once. Later runs change nothing: a server
   * without data then joins the others or fails, but never initializes a second cluster.
   */
  private permitInitialisation(address: string | undefined): pulumi.Resource {
    const virtualIp = address === undefined ? [] : ["--virtual-ip", address];
    return step(this, `${this.prefix}initialisation`, [this.first.prepared], {
      host: { ...this.first, generation: 1 },
      create: { script: "k3s.sh", args: ["permit-initialise", ...virtualIp], timeoutSeconds: 60 },
      update: nothing,
      constant: true,
    });
  }

  /** Records the initial counters: a new cluster with counters above one has nothing to rotate. */
  private baseline(rotation: RotationConfig, permit: pulumi.Resource): pulumi.Resource {
    const counters = baselineOf(rotation);
    if (counters === undefined) return permit;
    return step(this, `${this.prefix}rotation-baseline`, [permit], {
      host: { ...this.first, generation: 1 },
      create: {
        script: "k3s-rotate.sh",
        args: ["baseline", "--counters", counters],
        timeoutSeconds: 60,
      },
      constant: true,
    });
  }

  /**
   * Reads the admin kubeconfig with a command whose inputs stay constant. Otherwise the kubeconfig
   * would be unknown during a preview, which would then show everything in the cluster as changed.
   * Only a certificate rotation changes the inputs.
   */
  private readKubeconfig(
    name: string,
    { rotation, virtualIp }: K3sConfig,
    firstNodes: readonly K3sNode[],
  ): pulumi.Output<string> {
    const rotated = rotatedCertificates(rotation);
    const after = rotated.length === 0 ? firstNodes.map(({ serving }) => serving) : [this.ready];
    const command = step(this, `${this.prefix}kubeconfig`, after, {
      host: { ...this.first, generation: 1 },
      create: { script: "k3s-kubeconfig.sh", args: [], timeoutSeconds: 60 },
      secret: true,
      constant: true,
      revision: rotated.length === 0 ? undefined : rotated.join(" "),
    });
    const address = virtualIp ?? sshEndpoint(this.first).address;
    return pulumi.secret(command.stdout.apply((text) => renderKubeconfig(text, name, address)));
  }
}

interface GoneNodeArgs {
  readonly host: HostConfig;
  readonly survivor: PreparedHost;
  readonly claims: readonly PlacedClaim[] | undefined;
  /** Records on the survivor whether the cluster is new. A new cluster has no node to remove. */
  readonly permit: pulumi.Resource;
}

/**
 * A dead host. It is removed from the cluster through a surviving server and never contacted.
 *
 * Some of the host's resources would act on it when deleted. They keep their names but now
 * target the survivor and do nothing. After that, the host can be deleted from the configuration.
 */
class GoneNode extends pulumi.ComponentResource {
  /** Ready when the host is no longer a member of the cluster. */
  readonly forgotten: pulumi.Resource;
  /**
   * Moves the host's volumes to other nodes. Call it last: the node with room for them may only
   * join in this run.
   */
  readonly moveVolumes: (after: pulumi.Resource) => pulumi.Resource;

  constructor(
    { host, survivor, permit, claims = [] }: GoneNodeArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    const { name, discardVolumes } = host;
    // Uses the type token of the former K3sNode, so that Pulumi updates the same resources.
    super("bramble:k3s:K3sNode", name, {}, opts);
    this.forgotten = step(this, `${name}-forgotten`, [survivor.prepared, permit], {
      host: survivor,
      // Runs only once: the survivor may be rebuilt while the dead host is still in the stack file.
      update: nothing,
      create: {
        script: "k3s-node.sh",
        args: ["forget", "--node", name, ...lostDiskOptions(discardVolumes)],
        timeoutSeconds: 900,
      },
    });
    const create = {
      script: "k3s-node.sh",
      args: ["reassign", "--node", name, ...renewableOption, ...pinnedOption(claims)],
      timeoutSeconds: 3600,
    } as const;
    this.moveVolumes = (before) =>
      step(this, `${name}-reassigned`, [before], { host: survivor, create, update: nothing });
    // These wait for `forgotten`. If that finds the host alive and fails, the host keeps the
    // `delete` commands that uninstall it.
    for (const part of ["teardown", "membership", "stopped", "drained"]) {
      step(this, `${name}-${part}`, [this.forgotten], { host: survivor, create: nothing });
    }
    this.registerOutputs({});
  }
}
