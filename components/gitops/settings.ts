import type { Config } from "../../config/schema";
import { appsDeliveryPath, deliveryPath, isSshRepository } from "../../config/derived";
import {
  appsSubject,
  argoCdNamespace,
  type DeliverySettings,
  mediaSubject,
} from "./renderApplication";
import { podSecurityLabels } from "../shared/podSecurity";
import { appsNamespace } from "../../catalogue/network";
import type { Secrets } from "../../config/secrets/given";

export type GitSecrets = Pick<Secrets, "gitRepositoryToken" | "gitRepositorySshKey">;

export type DeliverySections = Pick<Config, "apps" | "cluster" | "delivery" | "media" | "platform">;

export function repositoryLogin(
  { delivery: { username } }: DeliverySections,
  repository: string,
  secrets: GitSecrets,
) {
  return isSshRepository(repository)
    ? { username, sshKey: secrets.gitRepositorySshKey }
    : { username, token: secrets.gitRepositoryToken };
}

/**
 * Source and destination of the media stack (`by`) and of the user's apps (`apps`), named like
 * their settings in `delivery`.
 */
export function deliveries(config: DeliverySections): Record<"by" | "apps", DeliverySettings> {
  const { delivery, media } = config;
  const { repository = "", revision } = delivery;
  const common = { argoCdNamespace: argoCdNamespace(config), repository, revision };
  return {
    by: {
      ...common,
      subject: mediaSubject,
      path: deliveryPath(config),
      namespace: media.namespace,
      namespaceLabels: podSecurityLabels(media.podSecurity),
      environments: delivery.environments.map((environment) => ({
        ...environment,
        path: environment.path ?? `gitops/${environment.name}`,
        revision: environment.revision ?? revision,
      })),
    },
    apps: {
      ...common,
      subject: appsSubject,
      path: appsDeliveryPath(config),
      namespace: appsNamespace,
      namespaceLabels: {},
      environments: [],
    },
  };
}
