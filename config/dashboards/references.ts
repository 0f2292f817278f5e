// Does what Grafana's import dialog does, and provisioning does not: it fits a dashboard's references
// to this Grafana.
import { createHash } from "node:crypto";
import { z } from "zod";
import { valueAt } from "../problems/problems";
import { shippedSources } from "../sections/grafana";
import type { PlatformConfig } from "../sections/platform";
import { isObject, type JsonObject, objectsIn } from "./formats";

export interface DataSource {
  readonly name: string;
  readonly type: string;
  readonly uid: string;
}

/** The data sources that a dashboard can use. */
export interface DataSources {
  readonly listed: readonly DataSource[];
}

/** The entries of a list that have a form. */
function entriesOf<T>(list: unknown, form: z.ZodType<T>): T[] {
  return (Array.isArray(list) ? list : []).flatMap((one) => form.safeParse(one).data ?? []);
}

/** The uid that Grafana gives to a provisioned data source without one. */
const uidOfName = (name: string) =>
  `P${createHash("sha256").update(name).digest("hex").slice(0, 16).toUpperCase()}`;

/** The platform's data sources, and then those of the user's chart values. */
export function stackDataSources(platform: PlatformConfig): DataSources {
  const { monitoring, logging, tracing } = platform;
  const { prometheus, alertmanager, loki, jaeger } = shippedSources;
  const shipped = [
    prometheus,
    alertmanager,
    ...(logging.enabled ? [loki] : []),
    ...(tracing.enabled ? [jaeger] : []),
  ];
  const inValues = ["additionalDataSources", "datasources"].flatMap((key) =>
    objectsIn(valueAt(monitoring.values, ["grafana", key])),
  );
  const form = z.object({ name: z.string(), type: z.string(), uid: z.string().optional() });
  const own = entriesOf(inValues, form).map(({ name, type, uid }) => ({
    name,
    type,
    uid: uid ?? uidOfName(name),
  }));
  return { listed: [...shipped, ...own] };
}

/** The names and uids of what every Grafana has. */
const builtIn = /^(|-- \w+ --|grafana|default|__expr__|-100)$/;

const input = z.object({
  name: z.string(),
  type: z.string(),
  label: z.string().optional(),
  pluginId: z.string().optional(),
  value: z.string().optional(),
});

type Input = z.output<typeof input>;

const textOr = (value: unknown) => (typeof value === "string" ? value : undefined);

const variableNames = (spec: JsonObject) =>
  [valueAt(spec, ["templating", "list"]), spec["variables"]]
    .flat()
    .map((one) => valueAt(one, ["spec", "name"]) ?? valueAt(one, ["name"]));

/** Puts the library panels that an export brings along in place of the references to them. */
function inlineLibraryPanels(spec: JsonObject): string[] {
  return objectsIn([spec["panels"], spec["elements"]]).flatMap((panel) => {
    const reference = panel["libraryPanel"];
    if (!isObject(reference)) return [];
    const model = valueAt(spec, ["__elements", textOr(reference["uid"]) ?? "", "model"]);
    if (!isObject(model)) {
      const name = textOr(reference["name"]) ?? "without a name";
      return `lacks its library panel ${name}: unlink that panel in Grafana, and export again`;
    }
    Object.assign(panel, structuredClone(model), { id: panel["id"], gridPos: panel["gridPos"] });
    delete panel["libraryPanel"];
    return [];
  });
}

function fillConstants(spec: JsonObject, inputs: readonly Input[]): void {
  const constants = inputs.filter(({ type }) => type === "constant");
  if (constants.length === 0) return;
  for (const holder of objectsIn(spec)) {
    for (const [key, text] of Object.entries(holder)) {
      if (typeof text !== "string") continue;
      holder[key] = constants.reduce(
        (filled, { name, value = "" }) => filled.split(`\${${name}}`).join(value),
        text,
      );
    }
  }
}

/** The data source that stands in for one that this Grafana lacks, and a warning if that is a guess. */
function substitute(id: string, type: string | undefined, sources: DataSources) {
  // Grafana's own data source and its expressions have their type as their uid.
  if (type === "grafana" || type === "__expr__") return { source: { name: type, type, uid: type } };
  // Old dashboards have only a name, such as `${DS_PROMETHEUS}` or `Prometheus-1`.
  const candidates = sources.listed.filter((one) =>
    type === undefined ? id.toLowerCase().includes(one.type) : one.type === type,
  );
  const [source] = candidates;
  const fix = "list it in platform.monitoring.values.grafana.additionalDataSources";
  const lack = `uses the data source ${id}${type ? ` (${type})` : ""}, which the stack file lacks`;
  if (source === undefined) return { warning: `${lack}: ${fix}` };
  // Unless it is an export's placeholder, it may name a data source that was added in Grafana.
  const isGuess = candidates.length > 1 || !/^\$|-\d+$/.test(id);
  if (!isGuess) return { source };
  const choices = `write the uid ${candidates.map(({ uid }) => uid).join(" or ")} in its place`;
  return { source, warning: `${lack}, so it gets ${source.name}: ${choices}, or ${fix}` };
}

/** A v2 export for another instance has a label in place of each reference to a data source. */
function restoreFromLabels(spec: JsonObject, { listed }: DataSources): void {
  for (const holder of objectsIn(spec)) {
    const labelOf = (key: string) => textOr(valueAt(holder, ["labels", `grafana.app/${key}`]));
    const name = labelOf("export-datasource-name") ?? labelOf("export-label");
    // Queries of the type `datasource` read the dashboard itself.
    if (name === undefined || holder["group"] === "datasource") continue;
    holder["datasource"] ??= { name: listed.find((one) => one.name === name)?.uid ?? name };
  }
}

function fitDataSources(spec: JsonObject, inputs: readonly Input[], sources: DataSources) {
  const variables = variableNames(spec);
  const warnings: string[] = [];
  for (const holder of objectsIn(spec)) {
    // A reference is a name, `{ type, uid }`, or in the v2 schema `{ name }` beside a `group`.
    const reference = holder["datasource"];
    const key = valueAt(reference, ["name"]) !== undefined && "group" in holder ? "name" : "uid";
    const id = textOr(isObject(reference) ? reference[key] : reference);
    if (id === undefined || builtIn.test(id)) continue;
    if (sources.listed.some(({ name, uid }) => [name, uid].includes(id))) continue;
    const [, variable] = /(?:\$\{?|\[\[)([\w-]+)/.exec(id) ?? [];
    if (variable !== undefined && variables.includes(variable)) continue;
    const asked = inputs.find(({ name }) => name === variable);
    const type = asked?.pluginId ?? textOr(valueAt(reference, ["type"]) ?? holder["group"]);
    // An export has the name of its data source as the label of the input.
    const named = sources.listed.find((one) => one.name === asked?.label && one.type === type);
    const { source, warning } = named ? { source: named } : substitute(id, type, sources);
    if (warning !== undefined) warnings.push(warning);
    if (source === undefined) continue;
    if (isObject(reference)) reference[key] = source.uid;
    else holder["datasource"] = source.name;
  }
  return warnings;
}

/**
 * Changes a dashboard so that it works in this Grafana.
 *
 * @returns what may not work, each as the continuation of the file's name.
 */
export function fitReferences(spec: JsonObject, sources: DataSources): string[] {
  const inputs = entriesOf(spec["__inputs"], input);
  const lacking = inlineLibraryPanels(spec);
  fillConstants(spec, inputs);
  restoreFromLabels(spec, sources);
  return [...new Set([...lacking, ...fitDataSources(spec, inputs, sources)])];
}
