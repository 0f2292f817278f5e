import { problem, type Problems } from "../problems/problems";
import { siteOf } from "../rules/sites";
import type { Config } from "../schema";
import { claimsOf } from "./volumes";

/**
 * The host that an app is pinned to: its own `node`, or that of an app with which it shares a local
 * volume. The pod that starts first decides which host gets the volume.
 */
export function nodeOf(apps: Config["apps"], name: string, row = apps[name]): string | undefined {
  const claims = row === undefined ? [] : claimsOf(apps, name, row);
  const others = claims.flatMap(({ users, volume }) => (volume.shared ? [] : users));
  return row?.node ?? others.flatMap((user) => apps[user]?.node ?? [])[0];
}

/** Refuses an app at another site whose volume is on the NFS server: the link may be down. */
export function* placementProblems({ hosts, apps }: Config): Problems {
  for (const [name, row] of Object.entries(apps)) {
    if (siteOf(hosts, nodeOf(apps, name)) === undefined) continue;
    for (const { volume, path, claim } of claimsOf(apps, name, row)) {
      if (volume.shared || volume.storageClass === "nfs-client")
        yield problem(
          `apps.${name}.node`,
          `is at another site, and the volume ${claim} (${path}) is on the NFS server: give the app a volume of its own, or choose another host`,
        );
    }
  }
}
