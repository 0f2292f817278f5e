import { interpolate } from "@pulumi/pulumi";
import type { Priority } from "../../../catalogue/eviction";
import type { Config } from "../../../config/schema";
import type { Keyring } from "../../keyring/Keyring";
import type { BackedUpVolume } from "../../backup/settings";
import { valkeyHost, valkeyUsersSecret, valkeyValues } from "./values";
import { newPassword } from "../../shared/password";

/**
 * Generates Valkey's password.
 *
 * @param volume Valkey's volume, if it is backed up.
 * @returns the values and Secrets of its release, and the variables of the apps that use it.
 */
export function prepareValkey(
  config: Pick<Config, "secrets" | "services">,
  keyring: Keyring,
  volume: BackedUpVolume | undefined,
  priority: Priority = {},
) {
  const since = config.secrets.rotated.valkeyPassword;
  const generated = newPassword("valkey-password", 32, { since }).result;
  const password = keyring.keep("valkeyPassword", since, generated).value;
  // The URL names the user, because some clients would log in with an empty name.
  const server = interpolate`redis://default:${password}@${valkeyHost}:6379`;
  const url = interpolate`${server}/0`;
  return {
    release: {
      defaults: { ...valkeyValues(config.services.valkey.storage, since, volume), ...priority },
      secrets: [{ name: valkeyUsersSecret, stringData: { default: password } }],
    },
    // The server comes first, so that an app can use `$(VALKEY_SERVER)/1` for another database.
    variables: { secrets: { VALKEY_SERVER: server, REDIS_URL: url, VALKEY_URL: url } },
  };
}
