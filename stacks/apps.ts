import { OwnApps, type OwnAppsArgs } from "../components/ownApps/OwnApps";
import type { BackingServices } from "../components/ownApps/spec";
import { childOptions } from "../components/shared/options";
import { timeZoneOf } from "../config/derived";
import type { Settings } from "./loadSettings";
import type { Config } from "../config/schema";
import type { WorkloadBase } from "./platform";
import { surroundingsOf } from "./surroundings";

/**
 * Deploys the user's own apps. If Argo CD delivers them, Pulumi only creates their namespace,
 * Secrets and volumes.
 *
 * @param services backing services that apps can name under `uses`.
 */
export function apps(
  config: Config,
  secrets: Settings["appSecrets"],
  base: WorkloadBase & Pick<OwnAppsArgs, "registryLogins" | "elsewhere" | "mediaApps">,
  services: BackingServices,
): OwnApps | undefined {
  if (Object.keys(config.apps).length === 0) return undefined;
  return new OwnApps(
    "apps",
    {
      ...base,
      apps: config.apps,
      timeZone: timeZoneOf(config),
      secrets,
      services,
      surroundings: surroundingsOf(config, base.authority !== undefined).own,
      delivery: config.delivery.apps,
    },
    childOptions(undefined, base),
  );
}
