import type { GuardSettings } from "../namespace/renderGuard";
import { mediaQuota, ownQuota, type QuotaRow } from "../../catalogue/quotas";
import type { Config } from "../../config/schema";
import type { Findings } from "../../config/problems/problems";
import { type Demand, demandOf, sum } from "./demand";
import { appsNamespace } from "../../catalogue/network";
import { quotas } from "../platform/parts";
import { releasesByNamespace } from "../../config/sections/releases";
import { mebibytesOf, millicoresOf } from "../../config/values/quantity";
import { mi } from "./fit";

export function quotaSettings(config: Config): GuardSettings["quotas"] {
  const { platform, media } = config;
  const { enforceQuotas, quotas: changes } = platform.namespaces;
  if (!enforceQuotas) return {};
  const releasesWithQuota = [...releasesByNamespace(config).keys()].filter((name) =>
    Object.hasOwn(changes, name),
  );
  // A user's release may use the namespace of a backing service that no app uses. It does not get
  // that service's quota.
  const own = Object.entries(quotas).filter(([name]) => !releasesByNamespace(config).has(name));
  const defaults: Readonly<Record<string, QuotaRow>> = {
    ...Object.fromEntries(own),
    [media.namespace]: mediaQuota,
    ...Object.fromEntries(releasesWithQuota.map((namespace) => [namespace, ownQuota])),
  };
  return Object.fromEntries(
    Object.entries(defaults).map(([namespace, row]) => {
      const { pods: most, cpu, memory, memoryLimit } = changes[namespace] ?? {};
      const demand = demandOf(config).filter((workload) => workload.namespace === namespace);
      // Grow in multiples of the default quota, so that few edits of the stack file change the
      // quota.
      const grown = (step: number, amountOf: (workload: Demand) => number) =>
        step * Math.max(1, Math.ceil(usage(config, demand, amountOf).peak / step));
      // Count each pod of an app with at least 2Gi. If the quota shrank with the apps' limits, the
      // old pods would leave no room for their replacements.
      const least = namespace === appsNamespace ? 2048 : 0;
      const limit = grown(mebibytesOf(row.memoryLimit), (workload) =>
        Math.max(least, workload.memoryLimit),
      );
      const changed: QuotaRow = {
        pods: most ?? grown(row.pods, () => 1),
        memoryLimit: memoryLimit ?? `${String(limit / 1024)}Gi`,
        cpu,
        memory,
      };
      return [namespace, changed] as const;
    }),
  );
}

/**
 * How much of a quota the pods use: all the time, with the largest spare pod, and with all spare
 * pods.
 */
function usage({ hosts }: Config, demand: readonly Demand[], amountOf: (pods: Demand) => number) {
  const mainSite = hosts.filter(({ state, site }) => state === "present" && site === undefined);
  const count = ({ replicas }: Demand) => (replicas === "perHost" ? mainSite.length : replicas);
  const always = sum(demand, (pods) => amountOf(pods) * count(pods));
  return {
    always,
    withOne: always + Math.max(0, ...demand.map((pods) => (pods.spare > 0 ? amountOf(pods) : 0))),
    peak: always + sum(demand, (pods) => amountOf(pods) * pods.spare),
  };
}

/** The bounds of a quota: key, parser, formatter, and the amount that one pod uses. */
const bounds = [
  ["pods", Number, String, () => 1],
  ["cpu", millicoresOf, (amount: number) => String(amount / 1000), (pods: Demand) => pods.cpu],
  ["memory", mebibytesOf, mi, (pods: Demand) => pods.memory],
  ["memoryLimit", mebibytesOf, mi, (pods: Demand) => pods.memoryLimit],
] as const;

/** Quotas of the stack file that cannot hold their pods, or leave no room for one more. */
export function quotaFindings(config: Config): Findings {
  const { enforceQuotas, quotas: given } = config.platform.namespaces;
  const findings: Findings = { problems: [], warnings: [] };
  for (const [namespace, row] of Object.entries(enforceQuotas ? given : {})) {
    if (!Object.hasOwn(quotaSettings(config), namespace)) continue;
    const demand = demandOf(config).filter((pods) => pods.namespace === namespace);
    const required = demand.filter(({ isRequired }) => isRequired);
    for (const [key, read, write, amountOf] of bounds) {
      if (row[key] === undefined) continue;
      const value = String(row[key]);
      const { always, withOne, peak } = usage(config, demand, amountOf);
      const path = `platform.namespaces.quotas.${namespace}.${key}`;
      const message = `${value} is too little: its pods take ${write(always)}, and up to ${write(peak)} during backups and updates: raise it, or remove it`;
      if (usage(config, required, amountOf).always > read(value)) {
        findings.problems.push({ path, message });
      } else if (withOne > read(value)) findings.warnings.push({ path, message });
    }
  }
  return findings;
}
