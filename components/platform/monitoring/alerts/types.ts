/** An alert of Bramble, in addition to those of kube-prometheus-stack. */
export interface AlertRow {
  /** Begins with `Bramble`. `docs/runbooks/alerts.md` must have a section with this name. */
  readonly name: string;
  /** PromQL expression that returns a result while there is a problem. */
  readonly expression: string;
  /** `for`: how long the problem must last before the alert fires. Default: 0. */
  readonly holds?: string;
  /**
   * `keep_firing_for`: how long the alert keeps firing afterwards, for intermittent problems.
   * Default: 0.
   */
  readonly keeps?: string;
  readonly severity: "critical" | "warning" | "info";
  /** The problem in one line, without numbers. */
  readonly summary: string;
  /**
   * Details with numbers, as a Prometheus template: `{{ $labels.node }}`, `{{ $value | humanize
   * }}`.
   */
  readonly description: string;
}

export const alertRunbook = "docs/runbooks/alerts.md";

/**
 * Link to the runbook section of an alert.
 *
 * @param base base URL of the repository's files. Default: only the path.
 */
export function runbookOf({ name }: Pick<AlertRow, "name">, base?: string): string {
  const path = `${alertRunbook}#${name.toLowerCase()}`;
  return base === undefined ? path : `${base.replace(/\/+$/, "")}/${path}`;
}

export interface AlertGroup {
  readonly name: string;
  readonly alerts: readonly AlertRow[];
}
