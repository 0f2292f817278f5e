import type { core } from "@pulumi/kubernetes/types/input";
import type { PodSecurityLevel } from "../../catalogue/charts";

/**
 * Labels that make Pod Security admission enforce, audit and warn at a level in a namespace.
 *
 * @param reported the level for audit and warnings, if it differs from the enforced one.
 * @see https://kubernetes.io/docs/concepts/security/pod-security-admission/
 */
export function podSecurityLabels(level: PodSecurityLevel, reported = level) {
  return {
    "pod-security.kubernetes.io/enforce": level,
    "pod-security.kubernetes.io/audit": reported,
    "pod-security.kubernetes.io/warn": reported,
  };
}

/** The container runtime's default seccomp profile, for a pod's security context. */
export const runtimeSeccomp = {
  seccompProfile: { type: "RuntimeDefault" },
} satisfies core.v1.PodSecurityContext;

/** Security context of a container without any privileges, as the `restricted` level requires. */
export const leastPrivilege = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ["ALL"] },
} satisfies core.v1.SecurityContext;
