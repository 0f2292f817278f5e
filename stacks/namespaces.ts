import type { GuardSettings } from "../components/namespace/renderGuard";
import type { Config } from "../config/schema";
import { networkSettings, type Traffic } from "../components/workloads/traffic";
import { quotaSettings } from "../components/capacity/quotas";

/** Network policies and quotas for each namespace. */
export function guardSettings(config: Config, traffic: Traffic): GuardSettings {
  return {
    network: config.platform.namespaces.networkPolicies
      ? networkSettings(config, traffic)
      : undefined,
    quotas: quotaSettings(config),
  };
}
