import type { core } from "@pulumi/kubernetes/types/output";
import type { OwnRelease } from "../../config/sections/releases";
import type { Stored } from "../cluster/kinds.ts";
import { type Api, list } from "../cluster/api";
import type { Sparse } from "../shared/sparse";

type Found = Stored & Sparse<Pick<core.v1.Service, "spec">>;

const routers = [
  ["Ingress", "networking.k8s.io/v1", "ingresses"],
  ["IngressRoute", "traefik.io/v1alpha1", "ingressroutes"],
  ["IngressRouteTCP", "traefik.io/v1alpha1", "ingressroutetcps"],
] as const;

/**
 * Finds problems that only show once a chart is installed: a Service or claim that the stack file
 * names but the chart has not created, and a route of the chart that bypasses the gate.
 *
 * @param hasGate whether any release in the namespace is behind the gate.
 */
export async function checkRelease(
  api: Api,
  release: OwnRelease,
  hasGate: boolean,
): Promise<string[]> {
  const { name, namespace, host, service, port, backup } = release;
  const listInNamespace = (group: string, kinds: string) =>
    list<Found>(api, `${group}/namespaces/${namespace}/${kinds}`);
  const problems: string[] = [];
  const requireAll = (key: string, wanted: readonly string[], found: readonly string[]) => {
    const fix =
      found.length > 0
        ? `choose from ${found.join(", ")}`
        : "there is none: see the chart's values";
    for (const missing of wanted.filter((each) => !found.includes(each)))
      problems.push(`${key}: ${missing} is not in the namespace ${namespace}: ${fix}`);
  };
  if (host !== undefined) {
    const ports = (await listInNamespace("/api/v1", "services")).flatMap(
      ({ metadata, spec }) =>
        spec?.ports?.map(
          (servicePort) => `${metadata.name} with port ${String(servicePort.port)}`,
        ) ?? [],
    );
    requireAll("service", [`${service} with port ${port}`], ports);
  }
  if (backup !== undefined) {
    const claims = await listInNamespace("/api/v1", "persistentvolumeclaims");
    requireAll(
      "backup.claims",
      backup.claims,
      claims.map(({ metadata }) => metadata.name),
    );
  }
  for (const [kind, group, kinds] of hasGate ? routers : []) {
    for (const { metadata } of await listInNamespace(`/apis/${group}`, kinds)) {
      if (metadata.annotations?.["meta.helm.sh/release-name"] !== name) continue;
      problems.push(
        `values: the chart's ${kind} ${metadata.name} leads past the login: turn it off, or set \`login: none\``,
      );
    }
  }
  return problems.map((problem) => `bramble:releases.${name}.${problem}`);
}
