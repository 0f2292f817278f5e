import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { runbookOf } from "./alerts/types";

export const prometheusDown = "BramblePrometheusDown";

/**
 * A container for Alertmanager's pods that reports a dead Prometheus. Prometheus cannot move to
 * another host, because its volume is on a host's disk. A second replica would double the memory
 * and the writes of monitoring.
 */
export function prometheusWatcher(cluster: string, runbookBase: string | undefined) {
  const alert = {
    labels: { alertname: prometheusDown, severity: "critical", cluster },
    annotations: {
      summary: "Prometheus does not answer; its host may be down.",
      description: "Until it is back, no other alert is sent, and open ones are reported as over.",
      runbook_url: runbookOf({ name: prometheusDown }, runbookBase),
    },
  };
  const name = "watch-prometheus";
  return {
    name,
    image: imageReference(images.busybox),
    // Running pods have this script with its comments, and a lone Alertmanager loses its silences
    // at a restart. Pass it through `withoutComments` when its code next changes.
    command: ["sh", "-c", readFileSync(join(__dirname, "container", `${name}.sh`), "utf8"), name],
    args: [
      // The kubelet fills in the Service's address. Resolving its name would need CoreDNS, which
      // may have run on the dead host too.
      "http://$(KUBE_PROMETHEUS_STACK_PROMETHEUS_SERVICE_HOST):9090",
      "http://127.0.0.1:9093",
      JSON.stringify(alert),
    ],
    resources: resources("1m", "4Mi", "32Mi"),
    securityContext: leastPrivilege,
  };
}
