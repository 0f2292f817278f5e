import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { PrivateKey } from "@pulumi/tls";
import { type HostRequirements, preflightArgs, prepareArgs } from "./requirements";
import type { HostFolder } from "../../config/hostSections";
import type { HostConfig } from "../../config/schema";
import { type HostTarget, patience } from "../remote/connection";
import { installScripts, remoteScript } from "../remote/remoteScript";
import type { NodeProfile } from "./nodeProfile";
import { nothing, step } from "../remote/step";

interface HostArgs extends HostRequirements {
  readonly host: HostTarget & Pick<HostConfig, "site" | "dataDisk">;
  /**
   * ID of the cluster this host belongs to. The preflight fails if the host runs k3s of another
   * cluster.
   */
  readonly clusterId: pulumi.Input<string>;
  readonly packages: readonly string[];
  /** See {@link upkeepArgs}. */
  readonly upkeep: readonly string[];
}

/** A host with a prepared operating system: its configuration and its connection settings. */
export interface PreparedHost
  extends
    HostTarget,
    Pick<
      HostConfig,
      "role" | "site" | "labels" | "taints" | "dataDisk" | "discardVolumes" | "k3sConfig"
    > {
  readonly component: Host;
  /** Ready when the operating system is prepared. */
  readonly prepared: pulumi.Resource;
  /** Ready when the ports between this host and the others are open. */
  readonly reachable: readonly pulumi.Resource[];
  /** The file with the HTTP proxy variables for k3s. Unset without a proxy. */
  readonly proxyFile?: Omit<StagedFile, "name"> | undefined;
}

/**
 * A host with Bramble's scripts installed, its facts gathered and the preflight checks done.
 * Nothing else on the host changes until {@link Host.prepare}, which runs once all hosts have
 * passed.
 */
export class Host extends pulumi.ComponentResource {
  /** Facts about the host, gathered once. */
  readonly profile: pulumi.Output<NodeProfile>;
  /** Fails if the host cannot become a node. */
  readonly preflight: remote.Command;
  private readonly args: HostArgs;

  constructor(name: string, args: HostArgs, opts?: pulumi.ComponentResourceOptions) {
    super("bramble:host:Host", name, {}, opts);
    this.args = args;
    const { host } = args;
    const scripts = installScripts(`${name}-scripts`, host, { parent: this });
    const facts = step(this, `${name}-facts`, [scripts], {
      host,
      create: { script: "facts.sh", args: [], timeoutSeconds: 60 },
      quiet: true,
    });
    this.profile = facts.stdout.apply((text) => JSON.parse(text) as NodeProfile);
    this.preflight = step(this, `${name}-preflight`, [scripts], {
      host,
      create: { script: "preflight.sh", args: preflightArgs(host, args) },
      stdin: args.clusterId,
    });
    this.registerOutputs({ profile: this.profile });
  }

  /**
   * Prepares the operating system. It neither disrupts running services nor reboots the host.
   *
   * @param dependsOn the preflight checks of all hosts, and anything else that must come first.
   */
  prepare(dependsOn: readonly pulumi.Input<pulumi.Resource>[]): remote.Command {
    const { host, packages, upkeep } = this.args;
    return step(this, `${host.name}-prepare`, [...dependsOn], {
      host,
      create: {
        script: "prepare.sh",
        args: prepareArgs("converge", host.name, packages, upkeep),
        // apt may wait for the first upgrade of a new card, and all hosts share one line.
        timeoutSeconds: 5400,
      },
    });
  }
}

/**
 * Restricts the login user's passwordless sudo to Bramble's scripts. Deleting the resource lifts
 * the restriction.
 */
export function limitSudo(host: HostTarget, opts: pulumi.CustomResourceOptions): remote.Command {
  const run = (...args: string[]) => ({ script: "sudoers.sh", args, timeoutSeconds: 60 }) as const;
  const create = run("converge", "--user", host.user);
  return remoteScript(`${host.name}-sudo`, { host, create, delete: run("remove") }, opts);
}

/**
 * Keeps Pulumi from connecting to a dead host. Removing the host's `sudo` and `ssh-ca` commands
 * from the program would run their `delete` there. So they stay, but target a surviving host and
 * have no `delete`.
 *
 * @param parts which of these two commands the host has.
 */
export function forgetHost(
  name: string,
  parts: readonly ("sudo" | "ssh-ca")[],
  survivor: PreparedHost,
  opts?: pulumi.ComponentResourceOptions,
): void {
  if (parts.length === 0) return;
  const parent = new pulumi.ComponentResource("bramble:host:Host", name, {}, opts);
  for (const part of parts) {
    step(parent, `${name}-${part}`, [survivor.prepared], { host: survivor, create: nothing });
  }
}

interface NfsExportArgs {
  readonly host: HostTarget;
  /** Directory to export; created if missing. */
  readonly path: string;
  /** Addresses of the clients that may mount it. */
  readonly clients: readonly string[];
}

/**
 * Exports a directory of a host over NFS. There is no `delete` command: the data, and any mounts by
 * other clients, outlive the cluster.
 */
export function nfsExport(
  { host, path, clients }: NfsExportArgs,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const args = ["converge", "--path", path, "--clients", clients.join(" ")];
  const create = { script: "nfs-export.sh", args, timeoutSeconds: 600 } as const;
  return remoteScript(`${host.name}-nfs-export`, { host, create }, opts);
}

/**
 * Makes the links through which apps reach folders of a host. There is no `delete` command: it would
 * keep a dead host in the stack, and the teardown ends the service.
 */
export function linkFolders(
  host: HostTarget,
  folders: readonly HostFolder[],
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const byLink = new Map(folders.map(({ link, path }) => [`--${link}`, path]));
  // Another order of the stack file does not run the command again.
  const args = ["converge", ...[...byLink].sort().flat()];
  return remoteScript(`${host.name}-links`, { host, create: { script: "folders.sh", args } }, opts);
}

/**
 * Reboots a host if its preparation requires it, and waits until it is up again.
 *
 * The first command triggers the reboot in the background. The second reconnects until the host is
 * back and compares the boot IDs. Servers do this one after the other, so that no two are down at
 * once.
 *
 * @param drainTimeout seconds to wait for a server to drain. 0: no drain.
 * @returns the command that completes when the host is back.
 */
export function rebootIfNeeded(
  host: HostTarget,
  drainTimeout: number,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const args = ["request", String(drainTimeout)];
  // Both limits are above the waits of the script, which say what they have waited for.
  const create = { script: "reboot.sh", args, timeoutSeconds: 1800 + drainTimeout } as const;
  const request = remoteScript(`${host.name}-reboot`, { host, create }, opts);
  return remoteScript(
    `${host.name}-back`,
    {
      host,
      create: { script: "reboot.sh", args: ["await"], timeoutSeconds: 1500 },
      stdin: request.stdout,
      dialErrorLimit: patience.reboot,
    },
    { ...opts, dependsOn: [request] },
  );
}

/**
 * The stack's SSH certificate authority. Hosts accept the certificates it signs. Its private key is
 * kept in the encrypted Pulumi state and never copied to a host.
 */
export class UserAuthority extends pulumi.ComponentResource {
  /** Key that signs certificates, in OpenSSH format; secret. */
  readonly privateKey: pulumi.Output<string>;
  private readonly publicKeys: pulumi.Output<string>;

  /** @param rotation increase by one to create a new authority. The previous one stays trusted. */
  constructor(name: string, { rotation }: { rotation: number }, opts?: pulumi.ResourceOptions) {
    super("bramble:host:UserAuthority", name, {}, opts);
    const make = (number: number) =>
      new PrivateKey(`ssh-user-ca-${String(number)}`, { algorithm: "ED25519" }, { parent: this });
    const current = make(rotation);
    const trusted = rotation > 1 ? [current, make(rotation - 1)] : [current];
    this.privateKey = pulumi.secret(current.privateKeyOpenssh);
    this.publicKeys = pulumi
      .all(trusted.map(({ publicKeyOpenssh }) => publicKeyOpenssh))
      .apply((keys) => keys.map((key) => key.trim()).join("\n"));
    this.registerOutputs({});
  }

  /** Makes a host trust the authority. Deleting the resource removes the trust. */
  trust(host: HostTarget, opts: pulumi.CustomResourceOptions): pulumi.Resource {
    const run = (...args: string[]) => ({ script: "ssh-ca.sh", args, timeoutSeconds: 60 }) as const;
    const script = { host, create: run("converge"), delete: run("remove"), stdin: this.publicKeys };
    return remoteScript(`${host.name}-ssh-ca`, script, opts);
  }
}

/** A file to stage below /etc/bramble/k3s. */
export interface StagedFile {
  readonly name: string;
  readonly content: pulumi.Input<string>;
  readonly secret: boolean;
}
