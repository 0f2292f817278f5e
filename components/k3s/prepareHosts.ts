import * as pulumi from "@pulumi/pulumi";
import { bastionOf } from "../../config/sections/hosts";
import type { HostConfig } from "../../config/schema";
import { sudoPasswordOf } from "../../config/secrets/values";
import { siteKey, taintsOf } from "../../config/rules/sites";
import {
  forgetHost,
  Host,
  limitSudo,
  linkFolders,
  nfsExport,
  type PreparedHost,
} from "../host/Host";
import { openPorts, renderPortTests, tryPorts } from "../host/ports";
import { setProxy } from "../host/proxy";
import { packagesOf, upkeepArgs } from "../host/requirements";
import { requirementsOf } from "./hostRequirements";
import type { HostsConfig } from "../../config/hostSections";

/** A host with its MiB of memory, and its cores if they are known. */
export type HostSize = readonly [host: HostConfig, memory: number, cpus?: number | undefined];

type HostSecrets = Partial<
  Record<"sshPrivateKey" | "sudoPassword" | "proxyLogin", pulumi.Output<string>>
>;

/**
 * Labels and taints of a host. At another site, a taint admits only the pods that are sent there,
 * and a label keeps MetalLB from announcing addresses.
 */
function siteMarks({ site, labels, taints }: HostConfig): Pick<HostConfig, "labels" | "taints"> {
  if (site === undefined) return { labels, taints };
  const excluded = "node.kubernetes.io/exclude-from-external-load-balancers";
  return {
    labels: { ...labels, [siteKey]: site, [excluded]: "true" },
    taints: taintsOf({ site, taints }),
  };
}

/** A host's configuration with the stack's defaults and its connection settings. */
function hostTarget({ ssh }: HostsConfig, host: HostConfig, secrets: HostSecrets) {
  const user = host.user ?? ssh.user;
  const password = ssh.sudo === "password" && user !== "root" ? secrets.sudoPassword : undefined;
  return {
    ...host,
    ...siteMarks(host),
    user,
    port: host.port ?? ssh.port,
    hostKey: host.hostKey?.trim(),
    bastion: bastionOf({ ssh }, host),
    privateKey: ssh.auth === "agent" ? undefined : secrets.sshPrivateKey,
    sudoPassword: password?.apply((text) => sudoPasswordOf(text, host.name)),
  };
}

/**
 * Prepares the hosts for k3s. No host is changed until the preflight checks of all hosts at the
 * servers' site pass. No host at that site waits for a host at another site, whose link may be
 * down.
 *
 * @param checkMemory throws if the hosts of a site, each with its memory and cores, are too small.
 * @returns the hosts, and the NFS export of `storage.nfs.path` if one of them serves it.
 */
export function prepareHosts(
  config: HostsConfig,
  secrets: HostSecrets,
  clusterId: pulumi.Output<string>,
  opts?: pulumi.ComponentResourceOptions,
  checkMemory?: (hosts: readonly HostSize[]) => void,
): { readonly prepared: PreparedHost[]; readonly exported: pulumi.Resource[] } {
  const { ssh, storage } = config;
  const checked = config.hosts
    .filter(({ state }) => state === "present")
    .map((row) => {
      const host = hostTarget(config, row, secrets);
      const needs = { packages: packagesOf(config, row), upkeep: upkeepArgs(config, row.name) };
      const args = { host, clusterId, ...needs, ...requirementsOf(config, row) };
      return { ...host, row, component: new Host(row.name, args, opts) };
    });
  const measured = (hosts: typeof checked) =>
    pulumi.all(hosts.map(({ component }) => component.profile)).apply((profiles) => {
      checkMemory?.(
        hosts.map(({ row }, index) => [
          row,
          profiles[index]?.memoryMb ?? NaN,
          profiles[index]?.cpus,
        ]),
      );
    });
  const atMainSite = checked.filter(({ site }) => site === undefined);
  const memoryCheck = measured(atMainSite);
  const exported: pulumi.Resource[] = [];
  const opened = checked.map((host) => {
    const parent = host.component;
    const memoryChecks = [memoryCheck, ...(host.site === undefined ? [] : [measured([host])])];
    const checks = [
      ...[...new Set([...atMainSite, host])].map(({ component }) => component.preflight),
      // The memory check is a dependency and not an input, so that a change in the stack's memory
      // requests does not run the commands again.
      pulumi.all(memoryChecks).apply(() => parent.preflight),
    ];
    const proxy = setProxy(config, host, secrets.proxyLogin, { parent, dependsOn: checks });
    let prepared = parent.prepare([...checks, ...proxy.written]);
    if (storage.nfs?.host === host.name) {
      const clients = checked
        .filter(({ row }) => config.needs.exportClients.includes(row))
        .map(({ address }) => address);
      const folder = { host, path: storage.nfs.path, clients };
      // A first export locks the host for half a minute, and a reboot must not interrupt it.
      prepared = nfsExport(folder, { parent, dependsOn: [prepared] });
      exported.push(prepared);
    }
    const folders = config.needs.appFolders.filter((folder) => folder.host === host.name);
    if (folders.length > 0)
      prepared = linkFolders(host, folders, { parent, dependsOn: [prepared] });
    const options = { parent, dependsOn: [prepared] };
    if (ssh.sudo === "scripts") limitSudo(host, options);
    const firewall = openPorts(config, host.row, host, options);
    return { ...host, prepared, firewall, proxyFile: proxy.proxyFile };
  });
  const mainSite = opened.filter(({ site }) => site === undefined);
  const server = mainSite.find(({ role }) => role === "server");
  const prepared = opened.map((host): PreparedHost => {
    const peers = mainSite.filter((other) => other !== host);
    const dependsOn = [host, ...peers].map(({ firewall }) => firewall);
    const testPorts = (name: string, from: typeof host, to: readonly (typeof host)[]) => {
      const rows = to.map(({ row }) => row);
      const tests = renderPortTests(config, from.row, rows);
      return tryPorts(`${host.name}-${name}`, from, tests, { parent: host.component, dependsOn });
    };
    const reachable = [
      ...(peers.length === 0 ? [] : [testPorts("ports", host, peers)]),
      ...(host.site === undefined || !server ? [] : [testPorts("ports-back", server, [host])]),
    ];
    return { ...host, reachable: reachable.length === 0 ? dependsOn : reachable };
  });
  const survivor = prepared.find(({ site }) => site === undefined);
  const parts = [
    ...(ssh.sudo === "scripts" ? (["sudo"] as const) : []),
    ...(ssh.userCa.enabled ? (["ssh-ca"] as const) : []),
  ];
  for (const { name, state } of config.hosts) {
    if (state === "gone" && survivor !== undefined) forgetHost(name, parts, survivor, opts);
  }
  return { prepared, exported };
}
