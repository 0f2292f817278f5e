import type { Config } from "../../config/schema";
import type { Secrets } from "../../config/load";
import { isSshRepository } from "../../config/derived";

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
