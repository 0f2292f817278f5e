import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type PreparedHost, rebootIfNeeded, type StagedFile } from "../host/Host";
import type { K3sIdentity } from "./K3sIdentity";
import { basename } from "node:path";
import { remoteFile, remoteScript } from "../remote/remoteScript";
import { evictionFile, renderEviction } from "./renderEviction";
import { hardeningFiles } from "./renderHardening";
import { signedImageFiles } from "./signedImages";
import { k3sConfigDirectory } from "./installation";
import { type K3sNodeSettings, renderK3sConfig, renderRegistration, revisionOf } from "./k3sConfig";
import type { HostTarget } from "../remote/connection";
import { lostDiskOptions, renewableOption } from "./volumeOptions";
import { renderKubeVip } from "./kubeVipManifest";
import type { K3sRelease } from "./release";
import { nothing, step } from "../remote/step";

/** Settings that all nodes of a cluster share. */
export interface K3sShared {
  readonly identity: K3sIdentity;
  readonly k3s: K3sRelease;
  /** The domain of the apps, which pods must not search. */
  readonly domain?: string | undefined;
  /** Registry configuration and CA files. */
  readonly registries: readonly StagedFile[];
  /**
   * All servers. A node joins through any of the others and is removed through the first of them.
   */
  readonly servers: readonly HostTarget[];
}

interface K3sNodeArgs {
  readonly host: PreparedHost;
  readonly shared: K3sShared;
  /** Ready when the k3s binary is staged on the host. */
  readonly binary: pulumi.Resource;
  /**
   * Dependencies that must be ready before this node is disturbed: the previous node in the chain.
   */
  readonly turn: readonly pulumi.Resource[];
  /** Files of other nodes that must be staged before k3s changes here. */
  readonly stagedElsewhere: Promise<pulumi.Resource[]>;
}

/**
 * Staging directory for the desired state on a host. k3s.sh installs the files when k3s may
 * restart.
 */
const stagingDirectory = "/etc/bramble/k3s";

/** All files staged for k3s, by path below /etc/bramble/k3s. k3s.sh deletes any others. */
function stagedFiles(
  settings: K3sNodeSettings,
  { shared: { identity, registries, k3s }, host }: K3sNodeArgs,
): StagedFile[] {
  const plain = (name: string, content: string) => ({ name, content, secret: false });
  const token = (name: string, content: pulumi.Output<string>) => ({ name, content, secret: true });
  const files = { ...hardeningFiles(settings), ...signedImageFiles(k3s.signedImages) };
  const { virtualIp: address, virtualIpInterface: networkInterface } = k3s;
  return [
    plain("config.yaml", renderK3sConfig(settings)),
    plain(evictionFile, renderEviction(settings)),
    ...registries,
    ...(host.dataDisk === undefined ? [] : [plain("data-disk", host.dataDisk)]),
    ...(host.proxyFile === undefined ? [] : [{ name: "proxy.env", ...host.proxyFile }]),
    ...Object.entries(files).map(([name, content]) => plain(name, content)),
    ...(settings.role === "server" ? [token("server-token", identity.serverToken)] : []),
    token("agent-token", identity.agentToken),
    ...(host.role === "server" && address !== undefined
      ? [plain("manifests/kube-vip.yaml", renderKubeVip({ address, networkInterface }))]
      : []),
  ];
}

/**
 * One k3s node: its staged configuration, a reboot if one is due, the k3s service, and the commands
 * that remove them. k3s never sees a new configuration file before it is this node's turn.
 */
export class K3sNode extends pulumi.ComponentResource {
  /**
   * Ready when the node is up: a server is a voting etcd member, an agent's kubelet is registered.
   */
  readonly serving: remote.Command;
  /** The last resource of this node, on which the next node in the chain depends. */
  readonly last: pulumi.Resource;
  /** Ready when the node's files are staged, which does not wait for its turn. */
  readonly staged: readonly pulumi.Resource[];

  private readonly settings: K3sNodeSettings;
  /** Server through which this node is removed from the cluster. Unset for a single server. */
  private readonly remover: HostTarget | undefined;

  constructor(args: K3sNodeArgs, opts: pulumi.ComponentResourceOptions) {
    super("bramble:k3s:K3sNode", args.host.name, {}, opts);
    const { host, shared, binary } = args;
    const { identity, servers } = shared;
    const { virtualIp: address, drainTimeout } = shared.k3s;
    const others = servers.filter(({ name }) => name !== host.name);
    const prepared = [host.prepared, binary];
    this.settings = { ...shared.k3s, ...host };
    this.remover = others[0];
    const staged = stagedFiles(this.settings, args);
    const drained = this.drainOrUncordon("away", args, [...prepared, ...args.turn]);
    const turn = [...args.turn, ...drained];
    const back = rebootIfNeeded(host, drainTimeout, {
      parent: this,
      dependsOn: [...prepared, ...turn],
    });
    const virtualIp =
      host.role === "server" && address !== undefined ? ["--virtual-ip", address] : [];
    const room = this.replaceOldNode(host, back);
    const secrets = staged.flatMap(({ content, secret }) => (secret ? [content] : []));
    // The digest is safe to show: the secrets include a random token, which nobody can guess.
    const digest = pulumi.unsecret(pulumi.all(secrets)).apply((texts) => revisionOf(...texts));
    const revision = revisionOf(
      shared.k3s.version,
      // Another binary of the same release has to be installed too.
      ...Object.values(shared.k3s.checksums),
      // Only content that may appear in a preview.
      ...staged.flatMap(({ content, secret }) =>
        secret || typeof content !== "string" ? [] : [content],
      ),
    );
    // The teardown and membership commands are created before k3s, so that a failed first start can
    // be cleaned up too.
    const teardown = step(this, `${host.name}-teardown`, [back, ...turn], {
      host,
      create: { script: "k3s-teardown.sh", args: ["mark"], timeoutSeconds: 660 },
      delete: {
        script: "k3s-teardown.sh",
        args: ["teardown", ...virtualIp],
        // An SD card takes minutes to delete the files of all images.
        timeoutSeconds: 1800,
      },
      stdin: pulumi.interpolate`${identity.clusterId}\n${digest}`,
      revision,
    });
    const member = this.membership(host, identity, teardown);
    this.staged = this.stage(staged, args, prepared);
    const needs = [member, ...room, ...this.staged, ...prepared];
    const dependsOn = args.stagedElsewhere.then((files) => [...needs, ...files]);
    this.serving = step(this, `${host.name}-k3s`, dependsOn, {
      host,
      create: {
        script: "k3s.sh",
        args: [
          "converge",
          ...["--role", host.role, "--version", shared.k3s.version],
          ...(shared.k3s.keepsVersion ? ["--keep-version", "yes"] : []),
          ...["--peers", others.map((server) => server.address).join(" ")],
          ...["--generation", String(host.generation)],
          ...["--drain-timeout", String(drainTimeout)],
          ...["--files", staged.map((file) => file.name).join(" ")],
        ],
        // k3s.sh may have to move all volumes to or from the data disk.
        timeoutSeconds: (host.dataDisk === undefined ? 3600 : 86_400) + drainTimeout,
      },
      // k3s.sh only reads the first line. The second is the time of the last change: Pulumi forgets
      // the inputs of a command that failed, so changing them back would run nothing.
      stdin: pulumi.interpolate`${identity.clusterId}\n${teardown.stdout}`,
      revision,
    });
    this.last =
      this.drainOrUncordon("home", args, [this.serving], teardown.stdout)[0] ?? this.serving;
    this.registerOutputs({});
  }

  private stage(
    files: readonly StagedFile[],
    { host, shared: { domain } }: K3sNodeArgs,
    dependsOn: readonly pulumi.Resource[],
  ): pulumi.Resource[] {
    const options = { parent: this, dependsOn: [...dependsOn] };
    // Goes directly to the k3s directory: it is only read when k3s starts and does not affect a
    // running k3s.
    const path = `${k3sConfigDirectory}/config.yaml.d/20-registration.yaml`;
    // `choose_resolver` in installed.sh reads this line.
    const note = domain === undefined ? "" : `# domain: ${domain}\n`;
    const marks = { host, path, content: renderRegistration(host, this.settings) + note };
    const registration = remoteFile(`${host.name}-registration`, marks, options);
    const staged = files.map(({ name, content, secret }) =>
      remoteFile(
        `${host.name}-${basename(name, ".yaml")}`,
        { host, path: `${stagingDirectory}/${name}`, content, secret },
        options,
      ),
    );
    return [registration, ...staged];
  }

  /**
   * Before a rebuilt host joins, removes the Node and the etcd member of its old disk. The old Node
   * would block the registration, and the dead member would count towards the quorum. Then creates
   * the folders of the old disk's volumes, so that apps without root can write to them.
   *
   * Each generation has its own commands, which run once. If they ran again for another reason,
   * they would use an outdated status and remove a node that has joined since.
   */
  private replaceOldNode(host: PreparedHost, back: pulumi.Resource): pulumi.Resource[] {
    if (host.generation === 1 || this.remover === undefined) return [];
    const generation = `generation-${String(host.generation)}`;
    const standing = step(this, `${host.name}-${generation}-standing`, [back], {
      host,
      create: { script: "k3s.sh", args: ["standing"], timeoutSeconds: 60 },
      update: nothing,
    });
    const room = step(this, `${host.name}-${generation}-room`, [standing], {
      host: this.remover,
      create: {
        script: "k3s-node.sh",
        args: ["make-room", "--node", host.name, ...lostDiskOptions(host.discardVolumes)],
        timeoutSeconds: 900,
      },
      update: nothing,
      stdin: standing.stdout,
    });
    const volumes = step(this, `${host.name}-${generation}-volumes`, [room], {
      host,
      create: { script: "k3s-restore.sh", args: ["make-volumes"], timeoutSeconds: 60 },
      update: nothing,
      stdin: room.stdout,
    });
    const lost = step(this, `${host.name}-${generation}-lost`, [volumes], {
      host: this.remover,
      create: { script: "k3s-node.sh", args: ["lost"], timeoutSeconds: 1800 },
      update: nothing,
      stdin: volumes.stdout,
    });
    return [lost];
  }

  /**
   * Runs a command about an agent on a server, because an agent is not authorized to drain itself.
   * `away` drains the agent before k3s changes, `home` uncordons it afterwards. The Node object
   * records the revision it runs, so pods are only evicted when the revision changes.
   */
  private drainOrUncordon(
    verb: "away" | "home",
    { host, shared }: K3sNodeArgs,
    dependsOn: readonly pulumi.Resource[],
    stdin?: pulumi.Output<string>,
  ): remote.Command[] {
    if (host.role === "server" || this.remover === undefined) return [];
    const { version } = shared.k3s;
    // No drain at another site: its apps can run nowhere else.
    const drainTimeout = host.site === undefined ? shared.k3s.drainTimeout : 0;
    const config = renderK3sConfig(this.settings) + (host.dataDisk ?? "");
    const revision = revisionOf(config, version, String(host.generation));
    const command = step(this, `${host.name}-${verb}`, [...dependsOn], {
      host: { ...this.remover, generation: 1 },
      create: {
        script: "k3s-node.sh",
        args: [
          ...[verb, "--node", host.name, "--revision", revision],
          ...["--drain-timeout", String(drainTimeout)],
        ],
        timeoutSeconds: 900 + drainTimeout,
      },
      ...(stdin && { stdin }),
      constant: true,
    });
    return [command];
  }

  /**
   * Creates the commands whose `delete` takes the node out of the cluster. Pulumi skips them when
   * it destroys the whole cluster. It deletes them in reverse order: another server drains the
   * node, the node stops k3s, and that server deletes the Node.
   *
   * The last server has nothing to remove, but keeps these resources without a `delete`. Dropping
   * them would run their old `delete` on a server that has left.
   */
  private membership(host: HostTarget, identity: K3sIdentity, teardown: pulumi.Resource) {
    const through = (verb: string) => ({
      host: this.remover ?? host,
      args: [verb, "--node", host.name, ...renewableOption],
    });
    const steps = Object.entries({
      membership: through("remove"),
      stopped: { host, args: ["stop"], stdin: identity.clusterId },
      drained: through("vacate"),
    });
    return steps.reduce((before, [part, { args, ...where }]): pulumi.Resource => {
      // A removal may copy all volumes of the host.
      const removal = { script: "k3s-node.sh", args, timeoutSeconds: 86_400 } as const;
      return remoteScript(
        `${host.name}-${part}`,
        { ...where, create: nothing, ...(this.remover && { delete: removal }), constant: true },
        { parent: this, dependsOn: [before], deletedWith: identity.anchor },
      );
    }, teardown);
  }
}
