import type { RuleId } from "./rules";

export interface Exemption {
  readonly rule: RuleId;
  /** Namespace, kind and name: `traefik/Job/traefik-definitions`. */
  readonly resource: string | RegExp;
  readonly reason: string;
}

export const exemptions: readonly Exemption[] = [
  {
    rule: "service-account-token",
    resource: "traefik/Job/traefik-definitions",
    reason: "It applies the chart's definitions through the API; its role names just those.",
  },
  {
    rule: "service-account-token",
    resource: "backups/CronJob/backup-cluster",
    reason: "It reads all objects of a cluster that Bramble did not create, to back them up.",
  },
  {
    rule: "service-account-token",
    resource: /^restorer(-[^/]+)?\/Deployment\/restorer$/,
    reason:
      "It starts the Jobs that bring lost data back; its roles name just the namespaces with backups.",
  },
  {
    rule: "rbac",
    resource: "ClusterRole/bramble-object-backups",
    reason: "A backup of all objects reads all kinds. It may change none.",
  },
];

export const isAbout = ({ resource }: Exemption, place: string): boolean =>
  typeof resource === "string" ? resource === place : resource.test(place);
