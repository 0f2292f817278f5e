import { flow, pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";

const { namespace, labels } = pods.jaeger;

export const tracing: Part = {
  isInstalled: ({ platform }) => platform.tracing.enabled,
  quotas: { [namespace]: quota(10, "4Gi") },
  scraped: [[pods.jaeger, 8888]],
  flows: [flow("pods", pods.jaeger, [4317, 4318], "spans of whoever sends some")],
  routes: [
    {
      host: "jaeger",
      namespace,
      backend: { service: "jaeger", port: 16686 },
      pods: { labels, port: 16686 },
      authentication: "gate",
      needsNoCookies: true,
      health: "/",
      description: "Traces",
    },
  ],
};
