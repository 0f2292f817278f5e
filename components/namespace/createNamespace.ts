import { Namespace, NamespacePatch } from "@pulumi/kubernetes/core/v1";
import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import type { PodSecurityLevel } from "../../catalogue/charts";
import { podSecurityLabels } from "../podSecurity";

/**
 * A namespace with its Pod Security labels.
 *
 * @param keep whether it stays in the cluster with its volumes when it leaves the program. A patch
 * then takes it over when it comes back; a plain resource would fail, because it exists.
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
