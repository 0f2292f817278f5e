import type { Config } from "../../config/schema";
import { type Api, read } from "../cluster/api";
import { chartOf, installedParts } from "./parts";

/** A k3s release that the stack file names runs by the time the charts are installed. */
async function kubernetesOf({ cluster, k3s }: Config, api: Api): Promise<string | undefined> {
  if (cluster.source === "k3s" && k3s.version !== undefined) return k3s.version;
  return (await read<{ gitVersion?: string }>(api, "/version"))?.gitVersion;
}

/**
 * Refuses the pinned charts that need a newer Kubernetes. Helm refuses them too, but only after the
 * run has changed other things, such as the chart's CRDs. Helm alone judges a version of the user's.
 */
export async function refusedCharts(config: Config, api: Api): Promise<string[]> {
  const found = (await kubernetesOf(config, api)) ?? "";
  const minor = Number(/^v1\.(\d+)\./.exec(found)?.[1]);
  if (Number.isNaN(minor))
    return [
      `cannot read the cluster's version of Kubernetes from "${found}": see 'kubectl version'`,
    ];
  return installedParts(config).flatMap((part) => {
    const { chart, sectionPath = "" } = part;
    if (chart?.kubeVersion === undefined || minor >= chart.kubeVersion.minor) return [];
    if (chartOf(part, config).version !== chart.version) return [];
    const { minor: needed, otherwise } = chart.kubeVersion;
    const meanwhile = otherwise === undefined ? "" : `, and until then set ${otherwise}`;
    return `bramble:${sectionPath}.version: the chart ${chart.chart} ${chart.version} needs Kubernetes 1.${needed}, and the cluster has ${found}: upgrade the cluster${meanwhile}`;
  });
}
