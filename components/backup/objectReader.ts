import { ClusterRole, ClusterRoleBinding } from "@pulumi/kubernetes/rbac/v1";
import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import { pods } from "../../catalogue/network";
import { createGuardedNamespace } from "../namespace/createGuard";
import type { GuardSettings } from "../namespace/renderGuard";
import { sharedName } from "./settings";
import { labelsOf } from "../shared/metadata";

/**
 * Creates the namespace of the job that backs up all objects of the cluster, and lets that job read
 * them. Nothing else runs there.
 */
export function createObjectReader(guards: GuardSettings, options: ResourceOptions): Resource[] {
  const { namespace, name } = pods.objectBackups;
  const [home, ...guard] = createGuardedNamespace(namespace, guards, options);
  const within = { ...options, dependsOn: [home] };
  const metadata = {
    name: `bramble-${name}`,
    labels: labelsOf(name),
    annotations: { description: "Reads all objects, which the nightly backup copies" },
  };
  const verbs = ["get", "list"];
  const rules = [{ apiGroups: ["*"], resources: ["*"], verbs }];
  const apiGroup = "rbac.authorization.k8s.io";
  return [
    home,
    ...guard,
    new ClusterRole(name, { metadata, rules }, options),
    new ClusterRoleBinding(
      name,
      {
        metadata,
        roleRef: { apiGroup, kind: "ClusterRole", name: metadata.name },
        subjects: [{ kind: "ServiceAccount", name: sharedName, namespace }],
      },
      within,
    ),
  ];
}
