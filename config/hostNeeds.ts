import { portOf } from "./apps/schema";
import { searchedHosts, timeZoneOf } from "./derived";
import type { HostNetworkPort, HostsConfig } from "./hostSections";
import { hasSnapshotCopies, keepers } from "./keepers";
import { needsExport } from "./rules/siteAccess";
import type { Config } from "./schema";

const hostNetworkPorts = ({ apps }: Config): HostNetworkPort[] =>
  Object.entries(apps)
    .filter(([, { hostNetwork }]) => hostNetwork)
    .flatMap(([app, { node: host, port, ports }]) =>
      [...(port === undefined ? [] : [port]), ...Object.values(ports)].map((given) => {
        const { number, protocol } = portOf(given);
        return { app, host, number: Number(number), protocol: protocol === "UDP" ? "udp" : "tcp" };
      }),
    );

/** Adds what the rest of the stack needs of the hosts, so that their code reads no other section. */
export function withHostNeeds(config: Config): HostsConfig {
  const needs = {
    timeZone: timeZoneOf(config),
    hasMetalLb: config.platform.metallb.enabled,
    hasMonitoring: config.platform.monitoring.enabled,
    appPorts: hostNetworkPorts(config),
    hasSnapshotCopies: hasSnapshotCopies(config),
    keepers: keepers(config),
    searched: searchedHosts(config),
    exportClients: config.hosts.filter((host) => needsExport(config, host)),
  };
  return { ...config, needs };
}
