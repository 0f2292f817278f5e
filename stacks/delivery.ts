import { type Input, log, output, type Resource, unsecret } from "@pulumi/pulumi";
import type { Api } from "../components/backup/restorer/api.ts";
import { readPause } from "../components/gitops/pause";
import { charts } from "../catalogue/charts";
import type { DeliverySettings, Resumed } from "../components/gitops/renderApplication";
import { Delivery } from "../components/gitops/Delivery";
import type { ClusterScope } from "../components/options";
import type { MediaStack } from "../components/media/MediaStack";
import { podSecurityLabels } from "../components/podSecurity";
import { deliveryPath, isSshRepository } from "../config/derived";
import type { Config } from "../config/schema";
import type { Secrets } from "../config/load";

/** The Git source and the destination of the stack's Argo CD Application. */
function deliverySettings(config: Config, repository: string): DeliverySettings {
  const { delivery, media, platform } = config;
  return {
    argoCdNamespace: platform.argocd.enabled ? charts.argoCd.namespace : delivery.namespace,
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
  secrets: Pick<Secrets, "gitRepositoryToken" | "gitRepositorySshKey">,
  { provider, anchor, api }: ClusterScope & { readonly api: Input<Api | undefined> },
  argoCd: Resource | undefined,
  workloads: MediaStack | undefined,
): void {
  const { by, repository, username } = config.delivery;
  if (by === "pulumi" || repository === undefined || workloads === undefined) return;
  const login = isSshRepository(repository)
    ? { sshKey: secrets.gitRepositorySshKey }
    : { token: secrets.gitRepositoryToken };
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
    login: { username, ...login },
    secretChecksums: workloads.secretChecksums,
    scope: {
      provider,
      anchor,
      dependsOn: [...(argoCd === undefined ? [] : [argoCd]), ...workloads.ready],
    },
  });
}
