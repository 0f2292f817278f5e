import { copyFileSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import {
  chartArchive,
  type ChartName,
  chartNames,
  type ChartRow,
  charts,
} from "../../catalogue/charts";
import { cached, digestOf, folderFor } from "../cache";
import { fullPrograms } from "../full/programs";
import { metricsServerChart } from "../full/settings";
import { downloadGoModule } from "../goModules";
import { buildTools, toolsFolder } from "../goPrograms";
import { chartImages } from "../images/images";
import { type ChartFiles, openDefinitions, packChart, writeChart } from "./archive";

/** The templates of one of the minimal charts. */
export function templates(chart: string): ChartFiles {
  const paths = ["templates/_helpers.tpl", `templates/${chart}.yaml`];
  return Object.fromEntries(
    paths.map((path) => [path, readFileSync(join(__dirname, path), "utf8")]),
  );
}

/** Traefik's kinds, without their schemas. */
export const traefikDefinitions = openDefinitions("traefik.io/v1alpha1", [
  "IngressRoute",
  "IngressRouteTCP",
  "IngressRouteUDP",
  "Middleware",
  "MiddlewareTCP",
  "ServersTransport",
  "ServersTransportTCP",
  "TLSOption",
  "TLSStore",
  "TraefikService",
]);

/** Argo CD's kinds, without their schemas. */
export const argoCdDefinitions = {
  ...openDefinitions("argoproj.io/v1alpha1", ["Application", "AppProject"]),
  ...openDefinitions("argoproj.io/v1alpha1", ["ApplicationSet"], { subresources: { status: {} } }),
};

/** The Prometheus operator's own CRDs and rights, from the module that it is built from. */
async function monitoringChart(): Promise<ChartFiles> {
  const examples = join(await downloadGoModule(fullPrograms.operator), "example");
  const read = (...path: string[]) => readFileSync(join(examples, ...path), "utf8");
  const folder = "prometheus-operator-crd";
  const definitions = readdirSync(join(examples, folder)).map(
    (name) => [`charts/crds/crds/${name}`, read(folder, name)] as const,
  );
  return {
    ...templates(charts.kubePrometheusStack.chart),
    // As in the real chart: Helm stores no subchart in the release's Secret, for which they are too large.
    "charts/crds/Chart.yaml": "{ apiVersion: v2, name: crds, version: 0.0.0 }",
    ...Object.fromEntries(definitions),
    "operator-role.yaml": read("rbac/prometheus-operator/prometheus-operator-cluster-role.yaml"),
  };
}

/** Adds the charts of `lab up --full`. */
async function addFullCharts(mirror: string): Promise<void> {
  await writeChart(mirror, charts.kubePrometheusStack, await monitoringChart());
  await writeChart(mirror, charts.argoCd, { ...templates("argo-cd"), ...argoCdDefinitions });
  const sources = await downloadGoModule(fullPrograms.metricsServer);
  await packChart(mirror, metricsServerChart, join(sources, "charts"));
}

/** Makes the Deployment of CloudNativePG's manifest take the values that Bramble sets. */
function withOperatorValues(deployment: string): string {
  const edits = [
    [/^( {8}resources:)\n( {10}.*\n)+/m, "$1 {{ toJson .Values.resources }}\n"],
    [
      /( +)- --webhook-port=.*\n/,
      "$&{{- range .Values.additionalArgs }}\n$1- {{ . }}\n{{- end }}\n",
    ],
    [
      /(startupProbe:\s+failureThreshold:) (\d+)/,
      "$1 {{ ((.Values.webhook).startupProbe).failureThreshold | default $2 }}",
    ],
    [
      /( +)livenessProbe:\n/,
      "$&$1  initialDelaySeconds: {{ ((.Values.webhook).livenessProbe).initialDelaySeconds | default 3 }}\n",
    ],
  ] as const;
  return edits.reduce((text, [place, template]) => {
    if (!place.test(text)) throw new Error(`CloudNativePG's manifest lacks ${String(place)}`);
    return text.replace(place, template);
  }, deployment);
}

/** CloudNativePG's own manifest. Like its chart, it takes values and keeps the CRDs. */
function operatorTemplate(tools: string): ChartFiles {
  const documents = readFileSync(join(tools, "cloudnative-pg.yaml"), "utf8")
    .replaceAll("managed-by: kustomize", "managed-by: Helm")
    .split(/^---\n/m)
    .filter((text) => !/^kind: Namespace$/m.test(text))
    .map((text) =>
      /^kind: Deployment$/m.test(text)
        ? withOperatorValues(text)
        : text.replace(
            /^kind: CustomResourceDefinition\nmetadata:\n {2}annotations:\n/m,
            "$&    helm.sh/resource-policy: keep\n",
          ),
    );
  return { "templates/operator.yaml": documents.join("---\n") };
}

/** The lab's minimal chart of Traefik. */
export const traefikChart = (): ChartFiles => ({
  ...templates("traefik"),
  ...traefikDefinitions,
  "values.yaml": `image: { tag: ${chartImages.traefik.tag} }\n`,
});

/** Minimal charts that start the real programs, where the real chart is in no package. */
const minimal: Partial<Record<ChartName, (tools: string) => ChartFiles>> = {
  traefik: traefikChart,
  cloudNativePg: operatorTemplate,
  valkey: () => templates("valkey"),
  hydra: () => templates("hydra"),
  oathkeeper: () => templates("oathkeeper"),
};

/**
 * The versions that earlier releases of Bramble ask for. Tests deploy those releases and then update
 * them, so the mirror has today's charts under these versions too.
 */
const formerVersions: Partial<Record<ChartName, readonly string[]>> = {
  traefik: ["41.3.0"],
  metallb: ["0.16.1"],
  cloudNativePg: ["0.29.0"],
  valkey: ["0.11.0"],
  hydra: ["0.62.1"],
  oathkeeper: ["0.62.1"],
};

/** Adds the lab's own chart, if it has one. */
async function addOwnChart(mirror: string, name: ChartName, version: string): Promise<void> {
  const [row, files] = [{ ...charts[name], version }, minimal[name]];
  if (name === "metallb") await packChart(mirror, row, await buildTools());
  else if (files) await writeChart(mirror, row, files(await buildTools()));
}

/** The archive or the unpacked chart in a folder of real charts; undefined if it has neither. */
export function givenChart(folder: string | undefined, row: ChartRow): string | undefined {
  if (folder === undefined) return undefined;
  const [archive, unpacked] = [join(folder, chartArchive(row)), join(folder, row.chart)];
  if (existsSync(archive)) return archive;
  return existsSync(join(unpacked, "Chart.yaml")) ? unpacked : undefined;
}

/**
 * Returns a directory for `charts.mirror`.
 *
 * @param folder real charts, which take precedence.
 * @param own whether to add the lab's charts for those that are missing.
 * @param full whether these include the charts of `lab up --full`.
 */
export function buildMirror(folder?: string, own = true, full = false): Promise<string> {
  const given = chartNames.map((name) => givenChart(folder, charts[name]));
  const inputs = [
    charts,
    chartImages,
    digestOf(__dirname),
    own && toolsFolder(),
    full && [fullPrograms, metricsServerChart],
    given.map((path) => path && digestOf(path)),
  ];
  return cached(folderFor("charts", inputs), async (mirror) => {
    if (full) await addFullCharts(mirror);
    for (const [index, name] of chartNames.entries()) {
      const [row, path] = [charts[name], given[index]];
      for (const version of own ? (formerVersions[name] ?? []) : [])
        await addOwnChart(mirror, name, version);
      if (path !== undefined && statSync(path).isFile())
        copyFileSync(path, join(mirror, chartArchive(row)));
      else if (path !== undefined) await packChart(mirror, row, join(path, ".."));
      else if (own) await addOwnChart(mirror, name, row.version);
    }
  });
}
