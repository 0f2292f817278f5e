import { ValidatingAdmissionPolicy } from "@pulumi/kubernetes/admissionregistration/v1/validatingAdmissionPolicy";
import { ValidatingAdmissionPolicyBinding } from "@pulumi/kubernetes/admissionregistration/v1/validatingAdmissionPolicyBinding";
import { Namespace, NamespacePatch } from "@pulumi/kubernetes/core/v1";
import { mergeOptions, type Resource, type ResourceOptions } from "@pulumi/pulumi";
import type { PodSecurityLevel } from "../../catalogue/charts";
import { podSecurityLabels } from "../shared/podSecurity";
import { renderAdmission } from "./renderAdmission";
import { levelOf } from "./rights";

/**
 * A namespace with its Pod Security labels.
 *
 * @param keep whether the namespace and its volumes stay in the cluster when the program no longer
 *   has it. It is then a patch, which can take it over again; a plain resource would fail because
 *   the namespace exists.
 */
export function createNamespace(
  name: string,
  level: PodSecurityLevel,
  options: ResourceOptions,
  keep = false,
): Resource {
  const manifest = { metadata: { name, labels: podSecurityLabels(level) } };
  return keep
    ? new NamespacePatch(name, manifest, { ...options, retainOnDelete: true })
    : new Namespace(name, manifest, options);
}

/**
 * A namespace that admits the given pods, and gives no other pod their rights.
 *
 * @param pods the `spec` of each pod.
 * @param needsRoot whether other pods in the namespace need the level `baseline`.
 */
export function createNamespaceFor(
  name: string,
  pods: readonly unknown[],
  needsRoot: boolean,
  options: ResourceOptions,
): Resource {
  const level = levelOf(pods);
  if (level !== "privileged") return createNamespace(name, needsRoot ? "baseline" : level, options);
  const { policy, binding } = renderAdmission(name, pods);
  // The namespace depends on the policy, so it is `privileged` only while the policy is in force.
  const after = (...dependsOn: Resource[]) => mergeOptions(options, { dependsOn });
  const checks = new ValidatingAdmissionPolicy(`${name}-rights`, policy, options);
  const bound = new ValidatingAdmissionPolicyBinding(`${name}-rights`, binding, after(checks));
  const labels = podSecurityLabels(level, "baseline");
  return new Namespace(name, { metadata: { name, labels } }, after(checks, bound));
}
