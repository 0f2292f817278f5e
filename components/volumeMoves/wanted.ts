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
  /** The enabled apps that mount it. */
  readonly users: readonly string[];
  /** The user of its app. Unset for root, and if only the image knows it. */
  readonly user: { readonly user: number; readonly group: number } | undefined;
  /**
   * Who has to own its files. Unset: each file keeps its owner. The backups of a shared volume run
   * as its app's user, and so does the restore that moves it.
   */
  readonly owner: WantedVolume["user"];
}

function userOf({ row, sidecar }: OwnClaim): WantedVolume["user"] {
  const container = (sidecar === undefined ? undefined : row.sidecars[sidecar]) ?? row;
  const { user = 0, group = 0 } = idsOf(container);
  return user === 0 ? undefined : { user, group };
}

export function wantedVolumes({ apps, hosts }: Config): WantedVolume[] {
  const claims = [...ownClaims(apps).values()];
  return claims.map((claim) => {
    const linked = claim.volume.shared
      ? [claim]
      : claims.filter(({ volume, movesWith }) => !volume.shared && movesWith === claim.movesWith);
    const group = linked.flatMap((one) => one.users);
    const [host] = group.flatMap((app) => apps[app]?.node ?? []);
    const pinned = [...new Set(group.filter((app) => apps[app]?.node === host))];
    const isAtSite = siteOf(hosts, host) !== undefined;
    const pin = host === undefined ? undefined : { host, apps: pinned, isAtSite };
    const [{ app, path, volume }, user] = [claim, userOf(claim)];
    const users = claim.users.filter((one) => apps[one]?.enabled);
    const owner = volume.shared ? user : undefined;
    return { ...claimSpec(claim), app, path, pin, users, user, owner };
  });
}
