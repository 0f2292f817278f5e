import type { Config } from "../../config/schema";
import { mediaStackName } from "../../catalogue/network";
import { violationsOf } from "../../policy/check";
import { type KubernetesObject, objectOf, podOf, type Resource } from "../../policy/resource";
import type { RuleId } from "../../policy/rules";
import { type Drift, findDrift } from "../drift/drift";
import type { Registration } from "../lib/program/inProcess";
import { readStackConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import { stackRegistrations } from "../plan/plan";
import type { StackTargetWithIdentity } from "../lib/pulumi/stackTarget";

/** Weight of each category in the total score. */
const weights = {
  infrastructure: 0.2,
  manifests: 0.2,
  secrets: 0.25,
  configuration: 0.15,
  gitops: 0.15,
  metadata: 0.05,
} as const;

type Category = keyof typeof weights;

/** Scores from 0 to 10 by category. One with nothing to rate has none. */
export type Scores = Readonly<Partial<Record<Category, number>>>;

const categories = Object.keys(weights) as Category[];

const rounded = (value: number): number => Math.round(value * 10) / 10;

/** The weighted total, from 0 to 10. */
export function totalOf(scores: Scores): number {
  const rated = categories.filter((name) => name in scores);
  const sum = (of: (name: Category) => number) =>
    rated.reduce((all, name) => all + of(name) * weights[name], 0);
  return rounded(sum((name) => scores[name] ?? 0) / sum(() => 1));
}

export function bandOf(total: number): "ready" | "conditional" | "not ready" | "blockers" {
  if (total >= 8) return "ready";
  if (total >= 6) return "conditional";
  return total >= 4 ? "not ready" : "blockers";
}

/** One scored criterion: how many items meet it. */
interface Criterion {
  readonly category: Category;
  readonly wanted: string;
  readonly met: number;
  readonly of: number;
  /** Names of some items that do not meet it. */
  readonly lacking: readonly string[];
}

/** Policy rules that count as secrets or metadata; all others count as manifests. */
const ruleCategories: Partial<Record<RuleId, Category>> = {
  "secret-in-text": "secrets",
  "secret-unmarked": "secrets",
  "command-secrets": "secrets",
  "host-key": "secrets",
  labels: "metadata",
};

interface Planned {
  readonly resource: Resource;
  readonly object: KubernetesObject | undefined;
  readonly isDeployed: boolean;
}

/** The parts of an Argo CD Application that are scored. */
interface ApplicationSpec {
  readonly syncPolicy?: {
    readonly automated?: { readonly prune?: boolean; readonly selfHeal?: boolean };
  };
}

/**
 * Returns the criteria for a stack. Anything missing in the cluster counts as not met.
 *
 * @param found the drift between the plan and the cluster.
 */
function criteriaOf(
  { cluster, hosts, k3s }: Config,
  registrations: readonly Registration[],
  found: Pick<Drift, "findings" | "checks">,
): readonly Criterion[] {
  const missing = new Set(
    found.findings.flatMap((one) => (one.found === "missing" ? (one.heal?.urn ?? []) : [])),
  );
  const planned = registrations.map((resource): Planned => ({
    resource,
    object: objectOf(resource),
    isDeployed: !missing.has(resource.urn),
  }));
  const violations = violationsOf(registrations);
  const keepsPolicy = (category: Category, { resource: { urn } }: Planned): boolean =>
    !violations.some(
      (one) => one.urn === urn && (ruleCategories[one.rule] ?? "manifests") === category,
    );
  const ofKind = (...kinds: string[]): Planned[] =>
    planned.filter(({ object }) => object !== undefined && kinds.includes(object.kind));
  const share = (
    category: Category,
    wanted: string,
    items: readonly Planned[],
    isMet: (item: Planned) => boolean = () => true,
  ): Criterion => {
    const lacking = items.filter((one) => !one.isDeployed || !isMet(one));
    const met = items.length - lacking.length;
    const names = lacking.map(({ resource }) => resource.name);
    return { category, wanted, met, of: items.length, lacking: names };
  };
  const keepingPolicy = (category: Category, wanted: string, items: readonly Planned[]) =>
    share(category, wanted, items, (one) => keepsPolicy(category, one));
  const isTrue = (category: Category, wanted: string, met: boolean): Criterion => {
    return { category, wanted, met: met ? 1 : 0, of: 1, lacking: [] };
  };

  const workloads = planned.filter(({ object }) => object !== undefined && podOf(object));
  const namespaces = ofKind("Namespace");
  const releases = planned.filter(({ resource }) => resource.type.endsWith(":Release"));
  const applications = ofKind("Application");
  const servers = hosts.filter(({ role, state }) => role === "server" && state === "present");
  const drifted = new Set(found.findings.map(({ where, what }) => `${where} ${what}`));
  const ownCluster = [
    isTrue(
      "infrastructure",
      "three or more servers, an odd number",
      servers.length % 2 === 1 && servers.length > 2,
    ),
    isTrue(
      "infrastructure",
      "snapshots are copied off the hosts",
      k3s.snapshots.offHost !== undefined,
    ),
  ];
  return [
    ...(cluster.source === "k3s" ? ownCluster : []),
    share("infrastructure", "Helm releases are deployed", releases),
    {
      category: "infrastructure",
      wanted: "hosts and cluster are as planned",
      met: Math.max(0, found.checks - drifted.size),
      of: found.checks,
      lacking: [...drifted],
    },
    keepingPolicy("manifests", "workloads keep the policy", workloads),
    keepingPolicy("manifests", "namespaces keep the policy", namespaces),
    keepingPolicy("secrets", "Secrets are deployed, and encrypted in the state", ofKind("Secret")),
    keepingPolicy("secrets", "nothing else holds a secret", planned),
    share("configuration", "ConfigMaps are deployed", ofKind("ConfigMap")),
    share("configuration", "namespaces have a Pod Security level", namespaces, ({ object }) =>
      Object.keys(object?.metadata.labels ?? {}).includes("pod-security.kubernetes.io/enforce"),
    ),
    share("configuration", "quotas are deployed", ofKind("ResourceQuota", "LimitRange")),
    isTrue(
      "gitops",
      "Argo CD is deployed",
      releases.some(({ resource, isDeployed }) => isDeployed && resource.name === "argocd"),
    ),
    isTrue(
      "gitops",
      "an Application delivers the apps",
      applications.some(({ isDeployed }) => isDeployed),
    ),
    share("gitops", "Applications prune and heal", applications, ({ resource }) => {
      const { syncPolicy } = resource.inputs["spec"] as ApplicationSpec;
      return syncPolicy?.automated?.prune === true && syncPolicy.automated.selfHeal === true;
    }),
    share(
      "gitops",
      "objects of the media stack have a sync wave",
      workloads.filter(
        ({ object }) => object?.metadata.labels?.["app.kubernetes.io/part-of"] === mediaStackName,
      ),
      ({ object }) => object?.metadata.annotations?.["argocd.argoproj.io/sync-wave"] !== undefined,
    ),
    keepingPolicy("metadata", "workloads have the recommended labels", workloads),
  ];
}

export interface Score {
  readonly total: number;
  readonly band: ReturnType<typeof bandOf>;
  readonly scores: Scores;
  readonly criteria: readonly Criterion[];
}

/** Scores the deployed stack; see {@link criteriaOf}. */
export function scoreOf(...deployed: Parameters<typeof criteriaOf>): Score {
  const criteria = criteriaOf(...deployed).filter((one) => one.of > 0);
  const scores = Object.fromEntries(
    categories.flatMap((category) => {
      const own = criteria.filter((one) => one.category === category);
      const met = own.reduce((sum, one) => sum + one.met / one.of, 0);
      return own.length === 0 ? [] : [[category, rounded((10 * met) / own.length)] as const];
    }),
  );
  const total = totalOf(scores);
  return { total, band: bandOf(total), scores, criteria };
}

export function renderScore(stack: string, { total, band, scores, criteria }: Score): string {
  const rows = categories.flatMap((category) => [
    scores[category] === undefined
      ? [category, "-", "nothing to rate"]
      : [
          category,
          scores[category].toFixed(1),
          `${String(weights[category] * 100)} % of the total`,
        ],
    ...criteria
      .filter((one) => one.category === category)
      .map(({ wanted, met, of, lacking }) => {
        const more = lacking.length > 3 ? ", …" : "";
        const names = lacking.length === 0 ? "" : `; not: ${lacking.slice(0, 3).join(", ")}${more}`;
        return ["", `${String(met)}/${String(of)}`, `${wanted}${names}`];
      }),
  ]);
  return `${stack}: ${total.toFixed(1)} of 10, ${band}\n\n${renderTable(rows)}`;
}

/**
 * Prints the GitOps readiness score of the deployed stack.
 *
 * @returns the exit code: 0 for a score of 6 or more, else 2.
 * @throws Error if hosts or cluster do not answer.
 */
export async function score(
  options: StackTargetWithIdentity & { readonly json?: boolean },
): Promise<number> {
  const { stack, directory, identity, json, print } = options;
  const config = readStackConfig(stack, directory);
  const registrations = await stackRegistrations(stack, directory);
  const found = await findDrift({ stack, directory, config, identity }, registrations, directory);
  if (found.failures.length > 0) throw new Error(found.failures.join("\n"));
  const result = scoreOf(config, registrations, found);
  print(json ? `${JSON.stringify({ stack, ...result }, null, 2)}\n` : renderScore(stack, result));
  return result.total >= 6 ? 0 : 2;
}
