import { type ChartName, chartNames, charts } from "../../../catalogue/charts";
import { cached, folderFor } from "../../../lab/cache";
import { type ChartFiles, openDefinitions, writeChart } from "../../../lab/charts/archive";
import { traefikDefinitions } from "../../../lab/charts/charts";

const definitions: Partial<Record<ChartName, ChartFiles>> = {
  traefik: traefikDefinitions,
  metallb: openDefinitions("metallb.io/v1beta1", ["IPAddressPool", "L2Advertisement"]),
  certManager: openDefinitions("cert-manager.io/v1", ["Certificate", "ClusterIssuer"]),
  kubePrometheusStack: openDefinitions("monitoring.coreos.com/v1", [
    "PodMonitor",
    "Probe",
    "PrometheusRule",
    "ServiceMonitor",
  ]),
};

/**
 * A mirror whose charts start nothing and only define their kinds, for tests of what Bramble
 * creates around the releases.
 */
export function placeholderCharts(): Promise<string> {
  return cached(folderFor("placeholders", [charts, definitions]), async (mirror) => {
    for (const name of chartNames) await writeChart(mirror, charts[name], definitions[name] ?? {});
  });
}
