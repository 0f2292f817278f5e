import type { rbac } from "@pulumi/kubernetes/types/input";
import { labelsOf } from "../shared/metadata";

const group = "rbac.authorization.k8s.io";

/** A role that people can get client certificates for. */
interface PeopleRole {
  /** Name of a ClusterRole. */
  readonly role: string;
  /** Namespaces in which it applies. Default: the whole cluster. */
  readonly namespaces?: readonly string[] | undefined;
}

/** A RoleBinding or ClusterRoleBinding for one group. */
interface PeopleBinding {
  readonly name: string;
  /** Unset for a ClusterRoleBinding. */
  readonly namespace: string | undefined;
  readonly body: rbac.v1.RoleBinding & rbac.v1.ClusterRoleBinding;
}

/** Name of the group for a role, as contained in client certificates. */
export function peopleGroup(role: string, namespace?: string): string {
  return ["bramble", role, ...(namespace === undefined ? [] : [namespace])].join(":");
}

function binding(role: string, namespace?: string): PeopleBinding {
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
  };
  return { name: `people-${[role, namespace].filter(Boolean).join("-")}`, namespace, body };
}

/** Renders the bindings between the roles and their groups. */
export function renderPeople(rows: readonly PeopleRole[]): readonly PeopleBinding[] {
  return rows.flatMap(({ role, namespaces }) =>
    (namespaces ?? [undefined]).map((namespace) => binding(role, namespace)),
  );
}
