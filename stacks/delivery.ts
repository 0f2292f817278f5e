import { type Input, log, output, type Resource, unsecret } from "@pulumi/pulumi";
import type { Api } from "../components/backup/restorer/api.ts";
import { readPause } from "../components/gitops/pause";
import type { OwnApps } from "../components/app/OwnApps";
import { appsNamespace } from "../components/app/ownAppSpec";
import type { Connected } from "../components/cluster/ClusterProvider";
import { AppsDelivery } from "../components/gitops/AppsDelivery";
import {
  argoCdNamespace,
  type DeliverySettings,
  type Resumed,
} from "../components/gitops/renderApplication";
import { Delivery } from "../components/gitops/Delivery";
import type { ClusterScope } from "../components/options";
import type { MediaStack } from "../components/media/MediaStack";
import { podSecurityLabels } from "../components/podSecurity";
import { appsDeliveryPath, deliveryPath, isSshRepository } from "../config/derived";
import type { Config } from "../config/schema";
import type { Secrets } from "../config/load";
import { nodeOf } from "../config/sites";
import type { PlatformHandle } from "./platform";

type GitSecrets = Pick<Secrets, "gitRepositoryToken" | "gitRepositorySshKey">;

function loginOf({ delivery: { username } }: Config, repository: string, secrets: GitSecrets) {
  return isSshRepository(repository)
    ? { username, sshKey: secrets.gitRepositorySshKey }
    : { username, token: secrets.gitRepositoryToken };
}

/** The Git source and the destination of the stack's Argo CD Application. */
function deliverySettings(config: Config, repository: string): DeliverySettings {
  const { delivery, media } = config;
  return {
    argoCdNamespace: argoCdNamespace(config),
    repository,
    revision: delivery.revision,
    path: deliveryPath(config),
    namespace: media.namespace,
    namespaceLabels: podSecurityLabels(media.podSecurity),
    environments: delivery.environments.map(({ name, server, namespace, path, revision }) => ({
      name,
      server,
      namespace,
      path: path ?? `gitops/${name}`,
      revision: revision ?? delivery.revision,
    })),
  };
}

/**
 * Creates the Argo CD Application for the media stack; does nothing when Pulumi deploys it.
 *
 * @param argoCd the Argo CD release, if Bramble installs it.
 */
export function delivery(
  config: Config,
  secrets: GitSecrets,
  { provider, anchor, api }: ClusterScope & { readonly api: Input<Api | undefined> },
  argoCd: Resource | undefined,
  workloads: MediaStack | undefined,
): void {
  const { by, repository } = config.delivery;
  if (by === "pulumi" || repository === undefined || workloads === undefined) return;
  const settings = deliverySettings(config, repository);
  const unseen = async (error: unknown): Promise<Resumed> => {
    await log.warn(`Argo CD may be paused: its Application cannot be read (${String(error)})`);
    return {};
  };
  const resumed = output(api).apply(async (found) => {
    const live = found && (await readPause(found, settings.argoCdNamespace).catch(unseen));
    return { ...live, ...(argoCd && { hasSwitch: true }) };
  });
  new Delivery("media", {
    settings,
    resumed: unsecret(resumed),
    login: loginOf(config, repository, secrets),
    secretChecksums: workloads.secretChecksums,
    scope: {
      provider,
      anchor,
      dependsOn: [...(argoCd === undefined ? [] : [argoCd]), ...workloads.ready],
    },
  });
}

/**
 * Creates the ApplicationSet for the user's own apps; does nothing when Pulumi deploys them.
 *
 * @returns what is ready when they run.
 */
export function appsDelivery(
  config: Config,
  secrets: GitSecrets,
  cluster: Connected & Pick<ClusterScope, "anchor">,
  { argoCd, ingress, monitoring }: Pick<PlatformHandle, "argoCd" | "ingress" | "monitoring">,
  own: OwnApps,
): Resource[] {
  const { apps: by, repository, revision } = config.delivery;
  if (by === "pulumi" || repository === undefined) return [];
  const apps = Object.entries(config.apps).map(
    ([name, { schedule }]) =>
      [name, { node: nodeOf(config.apps, name), isScheduled: schedule !== undefined }] as const,
  );
  const dependsOn = [argoCd ?? [], ingress?.ready ?? [], monitoring ?? [], own.ready].flat();
  const { delivered } = new AppsDelivery("apps", {
    settings: {
      argoCdNamespace: argoCdNamespace(config),
      repository,
      revision,
      path: appsDeliveryPath(config),
      namespace: appsNamespace,
      namespaceLabels: {},
      environments: [],
    },
    environment: config.cluster.name,
    isOwnArgoCd: argoCd !== undefined,
    apps: new Map(apps),
    login: loginOf(config, repository, secrets),
    secretChecksums: own.secretChecksums,
    cluster,
    scope: { provider: cluster.provider, anchor: cluster.anchor, dependsOn },
  });
  return [delivered];
}
