import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import type { MediaConfig } from "../../config/schema";
import { type Api, list } from "../cluster/api";
import { readinessOf } from "../cluster/ClusterProvider";
import type { Pod } from "../cluster/rollout/pods";
import { plex } from "../../catalogue/media/apps/plex";
import {
  type MediaApp,
  mediaSecretName,
  scriptContainer,
  scriptsPath,
  scriptsVolume,
  wiringName,
} from "./mediaSettings";
import { isAdopted } from "../../config/apps/stackApps";

/**
 * Gives Plex an init container that claims it again after it was signed out. Only a stack with a
 * claim token gets it. It comes after the sidecars, which may be Plex's only way to the Internet.
 */
export function withPlexClaim(media: MediaConfig, app: MediaApp, hasToken: boolean): MediaApp {
  const { row, spec } = app;
  if (row.name !== plex.name || !hasToken || isAdopted(media, row.name)) return app;
  const { volumes = [], pod } = spec;
  const [{ key, variable }] = plex.secrets;
  const claim = scriptContainer(media, {
    name: "claim",
    command: ["node", `${scriptsPath}/claim.ts`, row.configPath, "https://plex.tv"],
    environment: { [variable]: { secret: mediaSecretName, key, optional: true } },
    volumes: volumes.filter(({ mount }) => mount?.mountPath === row.configPath),
  });
  return {
    ...app,
    spec: {
      ...spec,
      volumes: [...volumes, { volume: scriptsVolume.volume }],
      pod: { ...pod, initContainers: [...(pod?.initContainers ?? []), claim] },
    },
  };
}

/**
 * What Plex has told the newest wiring job. That job asks after each new token and every hour. The
 * program cannot ask Plex directly, because network policies or a bastion may be in the way.
 *
 * @returns what the job asks of a person; empty for a Plex that is signed in.
 * @throws Error if there is no answer to read.
 */
async function lastNeed(api: Api, namespace: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const selector = encodeURIComponent(`app.kubernetes.io/name=${wiringName}`);
  const createdAt = ({ metadata }: Pod) => metadata?.creationTimestamp ?? "";
  const name = (await list<Pod>(api, `${path}?labelSelector=${selector}`))
    .filter(({ status }) => status?.phase === "Succeeded" || status?.phase === "Failed")
    .sort((one, other) => createdAt(one).localeCompare(createdAt(other)))
    .at(-1)?.metadata?.name;
  const log = (name && (await api(`${path}/${name}/log`))) ?? "";
  if (!/^plex: \d+ changed/m.test(log)) throw new Error(`job ${wiringName} has no answer from it`);
  return /^plex: waits for a person: (claim the server(?: again)?)/m.exec(log)?.[1] ?? "";
}

/** The warning for a Plex without an owner. Plex also starts when its claim token has expired. */
export async function plexClaimWarning(api: Api, namespace: string, hasToken: boolean) {
  try {
    const need = await lastNeed(api, namespace);
    if (need === "") return undefined;
    const found = need.endsWith("again")
      ? "signed out at its last check"
      : "unclaimed at its last check, so anyone who reaches it can claim it";
    return `Plex was ${found}: get a new token from https://plex.tv/claim, and within four minutes run pulumi config set --secret plexClaimToken, then pulumi up`;
  } catch (error) {
    // Without a token, nobody expects this run to have claimed Plex.
    if (!hasToken) return undefined;
    const reason = error instanceof Error ? error.message : String(error);
    return `cannot tell whether Plex is claimed (${reason}): run npx bramble apps check`;
  }
}

/** Makes `pulumi up` print that warning, once the resources in `after` are deployed. */
export function observePlexClaim(
  media: MediaConfig,
  hasToken: boolean,
  after: readonly Resource[],
  opts: ResourceOptions,
): void {
  const readiness = readinessOf(opts);
  const isWired = media.wiring.enabled && media.apps.plex.enabled && !isAdopted(media, "plex");
  if (!isWired || readiness === undefined || readiness.outside.isPreview) return;
  readiness.add(after, async ({ api }) => {
    const warning = await plexClaimWarning(api, media.namespace, hasToken);
    if (warning !== undefined) await readiness.outside.announce(warning);
  });
}
