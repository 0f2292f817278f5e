import type { Panel, Unit } from "./types";

const colours = ["green", "orange", "red"] as const;

/** A panel with one query. */
interface PanelOptions extends Partial<Pick<Panel, "asks" | "unit" | "words" | "width" | "hint">> {
  readonly query: string;
  /** Default: the labels of the query's first `by (…)`, with spaces between them. */
  readonly legend?: string;
  /** The value from which each color applies. */
  readonly from?: Partial<Record<(typeof colours)[number], number>>;
}

function legendOf(query: string): string {
  const labels = / by \((.+?)\)/.exec(query)?.[1]?.split(", ") ?? [];
  return labels.map((label) => `{{${label}}}`).join(" ");
}

function panelOf(shows: Panel["shows"]) {
  return (title: string, options: PanelOptions): Panel => {
    const { query, legend = legendOf(query), unit = "none", from = {}, ...rest } = options;
    const thresholds = colours
      .flatMap((colour) => (from[colour] === undefined ? [] : [[from[colour], colour] as const]))
      .sort(([one], [other]) => one - other);
    return { ...rest, title, shows, unit, thresholds, queries: [{ expression: query, legend }] };
  };
}

export const curve = panelOf("curve");
export const figure = panelOf("figure");
export const list = panelOf("list");
export const logs = panelOf("logs");

/** A curve with several queries, by their legends. */
export function curves(
  title: string,
  unit: Unit,
  byLegend: Readonly<Record<string, string>>,
): Panel {
  const queries = Object.entries(byLegend).map(([legend, expression]) => ({ expression, legend }));
  return { title, shows: "curve", unit, queries };
}

export const row = (title: string, panels: readonly Panel[]) => ({ title, panels });
