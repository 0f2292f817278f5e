import { probeAlerts } from "../../../ops/alerts";
import type { Part } from "../../part";
import { partAlerts } from "../../parts";
import { type BackupAges, backupAlerts } from "./backups";
import { hostAlerts, ownHostAlerts } from "./hosts";
import { mediaAlerts } from "../../../media/alerts";
import { type SecretAge, secretAlerts } from "./secrets";
import type { AlertRow } from "./types";
import { workloadAlerts } from "./workloads";

/** The monitored parts of a stack. */
interface Watched {
  /** Whether Bramble manages the hosts, so that host-metrics.sh runs on them. */
  readonly ownHosts: boolean;
  readonly backups?: BackupAges;
  /** Namespace of the media stack, if it is deployed. */
  readonly mediaNamespace?: string | undefined;
  /** The parts of the platform that are installed. */
  readonly parts: readonly Part[];
  readonly probes: boolean;
  /** Secrets whose age is known. */
  readonly secrets: readonly SecretAge[];
}

/** A named group of alert rules. */
export interface AlertGroup {
  readonly name: string;
  readonly alerts: readonly AlertRow[];
}

/** The alert groups for a stack. Rules for components that are not installed are left out. */
export function alertGroups(watched: Watched): readonly AlertGroup[] {
  const { mediaNamespace } = watched;
  const backups = backupAlerts(watched.backups);
  const groups: readonly (readonly [name: string, wanted: boolean, alerts: readonly AlertRow[]])[] =
    [
      ["hosts", true, hostAlerts],
      ["own-hosts", watched.ownHosts, ownHostAlerts],
      ["backups", backups.length > 0, backups],
      ["workloads", true, workloadAlerts],
      ...partAlerts(watched.parts).map(
        ({ name, alerts, needsOwnHosts }) =>
          [name, watched.ownHosts || !needsOwnHosts, alerts] as const,
      ),
      ["probes", watched.probes, probeAlerts],
      ["secrets", watched.secrets.length > 0, secretAlerts(watched.secrets)],
      ["media", mediaNamespace !== undefined, mediaAlerts(mediaNamespace ?? "")],
    ];
  return groups
    .filter(([, wanted]) => wanted)
    .map(([name, , alerts]) => ({ name: `bramble-${name}`, alerts }));
}
