/** Grafana's unit names. */
export type Unit =
  | "short"
  | "none"
  | "percentunit"
  | "bytes"
  | "Bps"
  | "celsius"
  | "s"
  | "reqps"
  | "cores"
  | "dtdurations";

/** A color that applies from a value upwards. */
type Threshold = readonly [from: number, colour: "green" | "orange" | "red"];

/** A query of a panel: PromQL, or LogQL if the panel uses Loki. */
export interface Query {
  readonly expression: string;
  /** Legend of each series, such as `{{node}}`. */
  readonly legend: string;
}

export interface Panel {
  readonly title: string;
  /**
   * `curve`: time series. `figure`: latest value in large type. `list`: latest values, one per
   * line. `logs`: log lines.
   */
  readonly shows: "curve" | "figure" | "list" | "logs";
  readonly asks?: "prometheus" | "loki";
  readonly queries: readonly Query[];
  readonly unit: Unit;
  /** Colors of figures and lists, in ascending order. Default: always green. */
  readonly thresholds?: readonly Threshold[];
  /** Text to show instead of certain values. */
  readonly words?: Readonly<Record<string, string>>;
  /** Width in columns, out of 24. Default: 8, for figures 4, for logs 24. */
  readonly width?: number;
  /** Description, shown as a tooltip next to the title. */
  readonly hint?: string;
}

/** A variable that can be selected at the top of a dashboard. */
export interface Choice {
  readonly name: string;
  /** Metric and label that provide the values. */
  readonly metric: string;
  readonly label: string;
}

export interface Dashboard {
  /** Constant ID, which is part of the dashboard's URL. */
  readonly uid: string;
  readonly title: string;
  readonly choices?: readonly Choice[];
  readonly rows: readonly { readonly title: string; readonly panels: readonly Panel[] }[];
}
