import { z } from "zod";
import { address, dnsLabel, matching, nonEmpty } from "../values/fields";
import { problem, type Problems } from "../problems/problems";
import { timeZone } from "../values/schedules";

const people = z
  .array(
    z.strictObject({
      role: matching(
        /^[a-z][a-z0-9-]{0,40}$/,
        "is not the name of a ClusterRole (lower-case letters, digits, '-', such as view)",
      ).describe("A ClusterRole, such as Kubernetes' own `view`, `edit` and `admin`."),
      namespaces: z
        .array(dnsLabel)
        .min(1)
        .optional()
        .describe("Namespaces in which the role applies. Default: the whole cluster."),
    }),
  )
  .default([])
  .describe(
    "Roles for people with short-lived certificates: `bramble cluster kubeconfig --for <name> --role <role>`.",
  );

export const cluster = z.strictObject({
  name: dnsLabel
    .default("bramble")
    .describe("Name of the cluster. Constant for its life: the Kubernetes provider is tied to it."),
  source: z
    .enum(["k3s", "existing"])
    .default("k3s")
    .describe(
      "`k3s`: Bramble makes the cluster on `hosts`. `existing`: deploy to a cluster you have.",
    ),
  kubeconfigPath: nonEmpty
    .optional()
    .describe("Existing cluster: kubeconfig file on this machine. Or set the secret `kubeconfig`."),
  context: nonEmpty
    .optional()
    .describe("Existing cluster: context in the kubeconfig. Required with `kubeconfigPath`."),
  dnsAddress: address
    .optional()
    .describe("Existing cluster: ClusterIP of its DNS server. Only apps with `networks` need it."),
  timeZone: timeZone
    .optional()
    .describe(
      "Time zone of all schedules, and `TZ` of every app that sets none. Default: UTC. A change restarts the apps, and k3s on one server at a time. Schedules take an old name, such as `Asia/Calcutta`, for the present one.",
    ),
  people,
});

export type ClusterConfig = z.output<typeof cluster>;

/** A role for which no client certificates are issued, and the reason. */
export const emergencyRole = {
  name: "cluster-admin",
  why: "cluster-admin is for emergencies only, and has a kubeconfig of its own: use admin, or a ClusterRole with what is needed",
} as const;

export function* peopleProblems({ people }: ClusterConfig): Problems {
  for (const [index, { role, namespaces }] of people.entries()) {
    const path = `cluster.people[${index}]`;
    const first = people.findIndex(
      (row) => row.role === role && (row.namespaces === undefined) === (namespaces === undefined),
    );
    if (role === emergencyRole.name) yield problem(`${path}.role`, emergencyRole.why);
    else if (first !== index)
      yield problem(
        path,
        `${role} is already in cluster.people[${first}]: list its namespaces there`,
      );
  }
}
