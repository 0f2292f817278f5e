import { appsNamespace } from "../../catalogue/network";
import { ownClaims } from "../apps/volumes";
import { didYouMean, problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";
import { mediaClaimNames } from "../apps/mediaClaims";

/**
 * Warns of an entry of `discardVolumes` that looks like a mistyped claim of the stack. Any other
 * name may be that of a chart's claim, or of the claim of a removed app.
 */
export function* discardWarnings({ hosts, storage, apps, media }: Config): Problems {
  const lists = [
    ...hosts.map((host, index) => [`hosts[${index}]`, host.discardVolumes] as const),
    ["storage.nfs", storage.nfs?.discardVolumes ?? []] as const,
  ].filter(([, claims]) => claims.length > 0);
  if (lists.length === 0) return;
  const known = [
    ...[...ownClaims(apps).values()].map(({ claim }) => `${appsNamespace}/${claim}`),
    ...(media.enabled ? mediaClaimNames(media) : []).map((name) => `${media.namespace}/${name}`),
  ];
  for (const [at, claims] of lists) {
    for (const [index, claim] of claims.entries()) {
      const hint = known.includes(claim) ? undefined : didYouMean(claim, known);
      if (hint !== undefined)
        yield problem(`${at}.discardVolumes[${index}]`, `no app has the volume ${claim}${hint}`);
    }
  }
}
