import type * as pulumi from "@pulumi/pulumi";
import { forgetHost, Host, limitSudo, nfsExport, type PreparedHost } from "./Host";
import {
  backupPackages,
  hasUps,
  hostPackages,
  nfsServerPackages,
  upkeepArgs,
  upkeepPackages,
} from "./requirements";
import type { Bastion, HostTarget } from "../remote/connection";
import { hasSnapshotCopies } from "../../config/derived";
import { airGapArchitectures } from "../../config/localFiles";
import type { Config, HostConfig } from "../../config/schema";

/** The bastion for a host. A host that is itself the bastion is reached directly. */
function bastionOf({ bastion, user }: Config["ssh"], host: HostConfig): Bastion | undefined {
  if (bastion === undefined || bastion.address === host.address) return undefined;
  const { address, port, hostKey } = bastion;
  return { address, port, user: bastion.user ?? user, hostKey: hostKey?.trim() };
}

/** A host's configuration with the stack's defaults and its connection settings. */
function hostTarget({ ssh }: Config, host: HostConfig, privateKey: HostTarget["privateKey"]) {
  return {
    ...host,
    user: host.user ?? ssh.user,
    port: host.port ?? ssh.port,
    hostKey: host.hostKey?.trim(),
    bastion: bastionOf(ssh, host),
    privateKey: ssh.auth === "agent" ? undefined : privateKey,
  };
}

/**
 * Prepares the hosts for k3s. No host is changed until the preflight checks of all hosts pass.
 *
 * @returns the hosts, and the NFS export of `storage.nfs.path` if one of them serves it.
 */
export function prepareHosts(
  config: Config,
  privateKey: pulumi.Output<string> | undefined,
  clusterId: pulumi.Output<string>,
  opts?: pulumi.ComponentResourceOptions,
): { readonly prepared: PreparedHost[]; readonly exported: pulumi.Resource[] } {
  const { k3s, ssh, storage, ups, updates } = config;
  const exports = (name: string) => storage.nfs?.host === name;
  const checked = config.hosts
    .filter(({ state }) => state === "present")
    .map((row) => {
      const host = hostTarget(config, row, privateKey);
      const component = new Host(
        row.name,
        {
          host,
          role: row.role,
          k3sVersion: k3s.version,
          kubeletArgs: k3s.kubeletArgs,
          embeddedRegistry: k3s.embeddedRegistry,
          architectures:
            k3s.airGapDirectory === undefined
              ? undefined
              : airGapArchitectures(k3s.airGapDirectory),
          clusterId,
          packages: [
            ...hostPackages,
            ...(exports(row.name) ? nfsServerPackages : []),
            ...(hasSnapshotCopies(config) ? backupPackages.seal : []),
            ...(k3s.snapshots.offHost?.s3 === undefined ? [] : backupPackages.s3),
            ...(hasUps(ups) ? upkeepPackages.ups : []),
            ...(ups.host === row.name ? upkeepPackages.cable : []),
            ...(updates.window === undefined ? [] : upkeepPackages.updates),
          ],
          upkeep: upkeepArgs(config, row.name),
        },
        opts,
      );
      return { ...host, component };
    });
  const fit = checked.map(({ component }) => component.preflight);
  const exported: pulumi.Resource[] = [];
  const prepared = checked.map((host): PreparedHost => {
    const done = host.component.prepare(fit);
    const options = { parent: host.component, dependsOn: [done] };
    if (ssh.sudo === "scripts") limitSudo(host, options);
    if (storage.nfs !== undefined && exports(host.name)) {
      const clients = checked.map(({ address }) => address);
      exported.push(nfsExport({ host, path: storage.nfs.path, clients }, options));
    }
    return { ...host, prepared: done };
  });
  const [survivor] = prepared;
  const parts = [
    ...(ssh.sudo === "scripts" ? (["sudo"] as const) : []),
    ...(ssh.userCa.enabled ? (["ssh-ca"] as const) : []),
  ];
  for (const { name, state } of config.hosts) {
    if (state === "gone" && survivor !== undefined) forgetHost(name, parts, survivor, opts);
  }
  return { prepared, exported };
}
