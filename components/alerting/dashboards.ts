import type { Part } from "../platform/part";
import { checksDashboard } from "../platform/monitoring/dashboards/checks";
import { clusterDashboard } from "../platform/monitoring/dashboards/cluster";
import { hostsDashboard } from "../platform/monitoring/dashboards/hosts";
import { mediaDashboard } from "../media/dashboard";
import type { Dashboard } from "../platform/monitoring/dashboards/types";

/** The dashboards for the installed parts, and for the media stack if it has a namespace. */
export function dashboards(parts: readonly Part[], mediaNamespace?: string): readonly Dashboard[] {
  return [
    clusterDashboard,
    hostsDashboard,
    checksDashboard,
    ...parts.flatMap((part) => part.dashboards ?? []),
    ...(mediaNamespace === undefined ? [] : [mediaDashboard(mediaNamespace)]),
  ];
}
