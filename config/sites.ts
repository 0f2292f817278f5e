import { claimsOf } from "./appVolumes";
import type { HostConfig } from "./hosts";
import { type Problem, when } from "./problems";
import type { Config } from "./schema";

/** Label and taint of the nodes at another site; the value is the site's name. */
export const siteKey = "bramble.dev/site";

/** The site of a host; undefined if it is with the servers. */
export function siteOf(
  hosts: readonly Pick<HostConfig, "name" | "site">[],
  node: string | undefined,
): string | undefined {
  return hosts.find(({ name }) => name === node)?.site;
}

/** The host that an app is bound to. The first pod to start decides which host gets a volume. */
export function nodeOf(apps: Config["apps"], name: string, row = apps[name]): string | undefined {
  const claims = row === undefined ? [] : claimsOf(apps, name, row);
  const others = claims.flatMap(({ users, volume }) => (volume.shared ? [] : users));
  return row?.node ?? others.flatMap((user) => apps[user]?.node ?? [])[0];
}

/** The stack without the hosts at other sites. */
export function withoutSites(config: Config): Config {
  return { ...config, hosts: config.hosts.filter(({ site }) => site === undefined) };
}

/** Refuses what the servers' site would need from another one, or another one from it. */
export function siteProblems({ hosts, storage, ups, apps }: Config): Problem[] {
  const needed = { "storage.nfs.host": storage.nfs?.host, "ups.host": ups.host };
  return [
    ...hosts.flatMap(({ role, site }, index) =>
      when(
        site !== undefined && role === "server",
        `hosts[${String(index)}].site`,
        "k3s does not support embedded etcd across sites: give this host the role agent, or remove `site`",
      ),
    ),
    ...Object.entries(needed).flatMap(([path, host = ""]) =>
      when(
        siteOf(hosts, host) !== undefined,
        path,
        `${host} is at another site, whose link may be down: name a host beside the servers`,
      ),
    ),
    ...Object.entries(apps).flatMap(([name, row]) =>
      siteOf(hosts, nodeOf(apps, name)) === undefined
        ? []
        : claimsOf(apps, name, row).flatMap(({ volume, path, claim }) =>
            when(
              volume.shared || volume.storageClass === "nfs-client",
              `apps.${name}.node`,
              `is at another site, and the volume ${claim} (${path}) is on the NFS server: give the app a volume of its own, or choose another host`,
            ),
          ),
    ),
  ];
}
