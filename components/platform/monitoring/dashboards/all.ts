import type { Part } from "../../part";
import { checksDashboard } from "./checks";
import { clusterDashboard } from "./cluster";
import { hostsDashboard } from "./hosts";
import { mediaDashboard } from "../../../media/dashboard";
import type { Dashboard } from "./types";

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
