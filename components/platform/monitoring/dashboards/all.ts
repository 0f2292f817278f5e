import { checksDashboard } from "./checks";
import { clusterDashboard } from "./cluster";
import { hostsDashboard } from "./hosts";
import { ingressDashboard } from "../../traefik/dashboard";
import { logsDashboard } from "../../loki/dashboard";
import { mediaDashboard } from "../../../media/dashboard";
import type { Dashboard } from "./types";

/** Installed components that have dashboards. */
interface Shown {
  readonly ingress: boolean;
  readonly logging: boolean;
  /** Namespace of the media stack, if it is deployed. */
  readonly mediaNamespace?: string | undefined;
}

/** The dashboards for the installed components. */
export function dashboards({ ingress, logging, mediaNamespace }: Shown): readonly Dashboard[] {
  return [
    clusterDashboard,
    hostsDashboard,
    checksDashboard,
    ...(ingress ? [ingressDashboard] : []),
    ...(logging ? [logsDashboard] : []),
    ...(mediaNamespace === undefined ? [] : [mediaDashboard(mediaNamespace)]),
  ];
}
