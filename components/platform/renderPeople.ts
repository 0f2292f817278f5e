import type { rbac } from "@pulumi/kubernetes/types/input";
import { labelsOf } from "../shared/metadata";
import type { Config } from "../../config/schema";

const group = "rbac.authorization.k8s.io";

/** Name of the group for a role, as contained in client certificates. */
export function peopleGroup(role: string, namespace?: string): string {
  return ["bramble", role, ...(namespace === undefined ? [] : [namespace])].join(":");
}

/** A RoleBinding or, without a namespace, a ClusterRoleBinding. */
function binding(role: string, namespace?: string) {
  const name = peopleGroup(role, namespace);
  const body = {
    metadata: {
      name,
      namespace,
      labels: labelsOf("people", "access", "bramble"),
      annotations: { description: `Gives people with a certificate for it the role ${role}` },
    },
    roleRef: { apiGroup: group, kind: "ClusterRole", name: role },
    subjects: [{ kind: "Group", apiGroup: group, name }],
  } satisfies rbac.v1.RoleBinding;
  return { name: `people-${[role, namespace].filter(Boolean).join("-")}`, namespace, body };
}

/** Renders the bindings between the roles and their groups. */
export function renderPeople(rows: Readonly<Config["cluster"]["people"]>) {
  return rows.flatMap(({ role, namespaces }) =>
    (namespaces ?? [undefined]).map((namespace) => binding(role, namespace)),
  );
}
