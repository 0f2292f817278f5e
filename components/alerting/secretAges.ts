import type { SecretAge } from "../platform/monitoring/alerts/secrets";
import { inventory, rotatedSince, usedSecrets } from "../../config/secrets/inventory";
import type { Config } from "../../config/schema";

/**
 * When each secret of a stack was last changed, as far as the configuration tells: the recorded
 * date, or else the creation date of the namespace that uses it.
 */
export function secretAges(config: Config): SecretAge[] {
  return usedSecrets(config).flatMap((name): SecretAge[] => {
    const { rotationDays, namespace } = inventory[name];
    if (rotationDays === undefined) return [];
    const date = rotatedSince(config, name);
    if (date !== undefined) {
      return [{ name, days: rotationDays, since: Math.floor(Date.parse(date) / 1000) }];
    }
    return namespace === undefined
      ? []
      : [{ name, days: rotationDays, since: { namespace: namespace(config) } }];
  });
}
