import type { AlertRow } from "./types";

/** A secret that should be rotated regularly. */
export interface SecretAge {
  /** Name in the secret inventory. */
  readonly name: string;
  /** Days after which it should be rotated. */
  readonly days: number;
  /**
   * Unix timestamp of the last change in seconds, or a namespace that was created at the same time.
   */
  readonly since: number | { readonly namespace: string };
}

/** PromQL expression for the time at which the secret should be rotated. */
function dueAt({ name, days, since }: SecretAge): string {
  const seconds = days * 86400;
  const moment =
    typeof since === "number"
      ? `vector(${String(since + seconds)})`
      : `max(kube_namespace_created{namespace="${since.namespace}"}) + ${String(seconds)}`;
  return `label_replace(${moment}, "secret", "${name}", "", "")`;
}

/** Alerts for secrets that are older than the inventory allows. */
export function secretAlerts(ages: readonly SecretAge[]): readonly AlertRow[] {
  return [
    {
      name: "BrambleSecretOld",
      expression: `(\n  ${ages.map(dueAt).join("\n  or ")}\n) < time()`,
      severity: "warning",
      summary: "A secret has been in use for longer than it should be.",
      description: "{{ $labels.secret }} was due on {{ $value | humanizeTimestamp }}.",
    },
  ];
}
