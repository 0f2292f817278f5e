import { interpolate, output } from "@pulumi/pulumi";
import type { Priority } from "../../../catalogue/eviction";
import type { Config } from "../../../config/schema";
import type { Keyring } from "../../keyring/Keyring";
import type { BackedUpVolume } from "../../backup/settings";
import type { ReleaseSecret } from "../../helm/ChartRelease";
import { accountLines, accountOf } from "./accounts";
import { sharedPassword } from "./numbers";
import { accountsSecret, valkeyHost, valkeyUsersSecret, valkeyValues } from "./values";
import { newPassword } from "../../shared/password";

/**
 * Generates Valkey's passwords.
 *
 * @param volume Valkey's volume, if it is backed up.
 * @returns the values and Secrets of its release, and the variables of the apps of a database.
 */
export function prepareValkey(
  config: Pick<Config, "secrets" | "services">,
  keyring: Keyring,
  volume: BackedUpVolume | undefined,
  priority: Priority = {},
) {
  const since = config.secrets.rotated.valkeyPassword;
  const kept = (name: string, entry = name) =>
    keyring.keep(entry, since, newPassword(name, 32, { since }).result).value;
  const shared = kept(sharedPassword, "valkeyPassword");
  const admin = kept(`${sharedPassword}-admin`);
  const secrets: ReleaseSecret[] = [
    { name: valkeyUsersSecret, stringData: { default: shared } },
    { name: accountsSecret, stringData: { password: admin, acl: admin.apply(accountLines) } },
  ];
  return {
    release: {
      defaults: { ...valkeyValues(config.services.valkey.storage, since, volume), ...priority },
      secrets,
    },
    variablesOf: (database: number) => {
      // The URL names `default` too, because some clients would log in with an empty name.
      const { user, password } =
        database === 0
          ? output({ user: "default", password: shared })
          : admin.apply((text) => accountOf(database, text));
      const server = interpolate`redis://${user}:${password}@${valkeyHost}:6379`;
      const url = interpolate`${server}/${database}`;
      // The apps of earlier releases may have `$(VALKEY_SERVER)/1`.
      return { secrets: { VALKEY_SERVER: server, REDIS_URL: url, VALKEY_URL: url } };
    },
  };
}
