import type { admissionregistration } from "@pulumi/kubernetes/types/input";
import { withoutLink } from "../../config/hostFolders";
import { containerLists, type Limit, limitEntries, rightsOf, textsAt } from "./rights";
import { labelsOf } from "../shared/metadata";

/** The ServiceAccount of a pod's `spec`. */
export const accountOf = (pod: unknown): string =>
  [...textsAt(pod, "serviceAccountName"), ...textsAt(pod, "serviceAccount")].find(Boolean) ??
  "default";

/**
 * The rights of each ServiceAccount that has any. They are sorted, so that reordering the stack
 * file does not change the policy.
 */
function grantsOf(pods: readonly unknown[]): Record<string, string[]> {
  const grants = new Map<string, Set<string>>();
  for (const pod of pods) {
    for (const { name, value } of rightsOf(pod)) {
      const account = accountOf(pod);
      const granted = grants.get(account) ?? new Set<string>();
      // The version that an earlier release has deployed names a folder without its link, and must
      // start again if its update fails.
      grants.set(account, granted.add(`${name}=${value}`).add(`${name}=${withoutLink(value)}`));
    }
  }
  const accounts = [...grants.keys()].sort();
  return Object.fromEntries(accounts.map((name) => [name, [...(grants.get(name) ?? [])].sort()]));
}

/**
 * Renders a CEL expression: whether every value at a path passes `test`, which calls the value `v`.
 */
function every(from: string, path: string, test: string): string {
  const [head = "", rest] = path.split(/\[\]\.?(.*)/);
  const field = [from, ...head.split(".")].join(".?");
  if (rest === undefined) return `${field}.optMap(v, ${test}).orValue(true)`;
  return `${field}.orValue([]).all(${rest === "" ? `v, ${test}` : `item, ${every("item", rest, test)}`})`;
}

function expressionOf(name: string, { pod = [], container = [], allowed, unless }: Limit): string {
  const test = `string(v) in ${JSON.stringify(allowed)} || "${name}=" + string(v) in variables.granted`;
  const checks = [
    ...pod.map((path) => every("object.spec", path, test)),
    ...container.map((path) => `variables.containers.all(c, ${every("c", path, test)})`),
  ].join(" && ");
  return unless === undefined ? checks : `object.spec.?${unless}.orValue(false) || ${checks}`;
}

const writesWhereGranted = `object.spec.?volumes.orValue([]).all(v, ${[
  "!has(v.hostPath)",
  '"writableHostPath=" + v.hostPath.path in variables.granted',
  "variables.containers.all(c, c.?volumeMounts.orValue([]).all(m, m.name != v.name || m.?readOnly.orValue(false)))",
].join(" || ")})`;

/**
 * An admission policy that replaces Pod Security in a `privileged` namespace. It holds each pod to
 * `baseline`, except for the rights of the given pods with the same ServiceAccount.
 *
 * @param pods the `spec` of each pod that the namespace is meant for.
 */
export function renderAdmission(namespace: string, pods: readonly unknown[]) {
  const name = `bramble-${namespace}-rights`;
  const metadata = {
    name,
    labels: labelsOf(name),
    annotations: { description: `Holds the pods in ${namespace} to baseline and their own rights` },
  };
  const rule = (resource: string, operation: string) => ({
    apiGroups: [""],
    apiVersions: ["v1"],
    resources: [resource],
    operations: [operation],
    scope: "Namespaced",
  });
  const checks = [
    ...limitEntries.map(([right, limit]) => [right, expressionOf(right, limit)] as const),
    ["writableHostPath", writesWhereGranted] as const,
  ];
  const apiVersion = "admissionregistration.k8s.io/v1" as const;
  return {
    policy: {
      apiVersion,
      kind: "ValidatingAdmissionPolicy" as const,
      metadata,
      spec: {
        failurePolicy: "Fail",
        // Server-side apply replaces this field as a whole, so it repeats the API server's
        // defaults.
        matchConstraints: {
          matchPolicy: "Equivalent",
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
          objectSelector: {},
          // Other updates of a pod are not checked: they cannot add a right, and a pod whose right
          // was withdrawn must still be able to terminate.
          resourceRules: [rule("pods", "CREATE"), rule("pods/ephemeralcontainers", "UPDATE")],
        },
        variables: [
          {
            name: "granted",
            expression: `${JSON.stringify(grantsOf(pods))}[?object.spec.?serviceAccountName.orValue("default")].orValue([])`,
          },
          {
            name: "containers",
            expression: containerLists
              .map((list) => `dyn(object.spec).?${list}.orValue([])`)
              .join(" + "),
          },
        ],
        validations: checks.map(([right, expression]) => ({
          expression,
          reason: "Forbidden",
          message: `violates PodSecurity "baseline": ${right} is not among the rights of the pod's ServiceAccount; ask for it in the app's entry in the stack file`,
        })),
      },
    } satisfies admissionregistration.v1.ValidatingAdmissionPolicy,
    binding: {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding" as const,
      metadata,
      spec: { policyName: name, validationActions: ["Deny"] },
    } satisfies admissionregistration.v1.ValidatingAdmissionPolicyBinding,
  };
}
