import type { Output } from "@pulumi/pulumi";
import { services } from "../../../catalogue/services";
import type { Config } from "../../../config/schema";
import type { Keyring } from "../../keyring/Keyring";
import { hydraSecret, hydraValues } from "./values";
import { newPassword } from "../../shared/password";

/** Hydra's system secrets as a list. Hydra encrypts with the first, and decrypts with all. */
function systemSecrets(keyring: Keyring, since: string | undefined): Output<string> {
  const first = newPassword("hydra-system", 48).result;
  const rotated =
    since === undefined ? [] : [newPassword("hydra-system-rotated", 48, { since }).result];
  return keyring
    .keep("hydraSystemSecret", since, ...rotated, first)
    .apply(({ value, former }) => [value, ...former].join());
}

/**
 * Generates Hydra's secrets.
 *
 * @returns the values and Secrets of its release, and the variables of the apps that use it.
 */
export function prepareHydra(
  config: Pick<Config, "network" | "secrets" | "services">,
  keyring: Keyring,
  databaseUrl: Output<string>,
) {
  const { postgresPasswords, hydraSystemSecret } = config.secrets.rotated;
  const issuer = `https://${config.services.hydra.host}.${config.network.domain}/`;
  const system = systemSecrets(keyring, hydraSystemSecret);
  const dates = [postgresPasswords, hydraSystemSecret].filter(Boolean).join() || undefined;
  // Hydra only knows the short name of the scheme.
  const dsn = databaseUrl.apply((text) => text.replace(/^postgresql:/, "postgres:"));
  const stringData = { dsn, secretsSystem: system, secretsCookie: system };
  return {
    release: { defaults: hydraValues(issuer, dates), secrets: [{ name: hydraSecret, stringData }] },
    variables: { environment: { ...services.hydra.environment, HYDRA_ISSUER_URL: issuer } },
  };
}
