import { idsOf } from "../../config/apps/container";
import { type OwnClaim, ownClaims } from "../../config/apps/volumes";
import { siteOf } from "../../config/rules/sites";
import type { Config } from "../../config/schema";
import type { ClaimSpec } from "../app/spec";
import { claimSpec } from "../ownApps/volumes";

/** The host to which the stack file pins the apps of a volume. */
export interface Pin {
  readonly host: string;
  /** The apps that name it in `node`. The others follow their volumes. */
  readonly apps: readonly string[];
  readonly isAtSite: boolean;
}

/** Where the stack file wants a volume of the user's apps. */
export interface WantedVolume extends ClaimSpec {
  readonly app: string;
  /** The path of its entry in the stack file. */
  readonly path: string;
  readonly pin: Pin | undefined;
  /** Who has to own its files. Unset: each file keeps its owner. */
  readonly owner: { readonly user: number; readonly group: number } | undefined;
}

/** The backups of a shared volume run as its app's user, and so does the restore that moves it. */
function ownerOf({ row, sidecar, volume }: OwnClaim): WantedVolume["owner"] {
  const container = (sidecar === undefined ? undefined : row.sidecars[sidecar]) ?? row;
  const { user = 0, group = 0 } = idsOf(container);
  return volume.shared && user !== 0 ? { user, group } : undefined;
}

export function wantedVolumes({ apps, hosts }: Config): WantedVolume[] {
  const claims = [...ownClaims(apps).values()];
  return claims.map((claim) => {
    const linked = claim.volume.shared
      ? [claim]
      : claims.filter(({ volume, movesWith }) => !volume.shared && movesWith === claim.movesWith);
    const users = linked.flatMap((one) => one.users);
    const [host] = users.flatMap((app) => apps[app]?.node ?? []);
    const pinned = [...new Set(users.filter((app) => apps[app]?.node === host))];
    const isAtSite = siteOf(hosts, host) !== undefined;
    const pin = host === undefined ? undefined : { host, apps: pinned, isAtSite };
    return { ...claimSpec(claim), app: claim.app, path: claim.path, pin, owner: ownerOf(claim) };
  });
}
