import type { Priority } from "../../../catalogue/eviction";
import { imageReference, images } from "../../../catalogue/images";
import { leastPrivilege, runtimeSeccomp } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { patientLiveness, slowAnswer } from "../probes";

const webhookPort = 9443;

/**
 * A sidecar that keeps the controller pod unready until its webhook listens.
 *
 * MetalLB's own readiness probe ignores the webhook, which only starts once its certificate is
 * created, injected and mounted, up to 90 seconds later. Helm would finish long before that, and
 * the API server would reject the address pools ("failed calling webhook"), which Pulumi does not
 * retry.
 *
 * @see https://github.com/metallb/metallb/blob/v0.16.2/internal/k8s/k8s.go (`AddReadyzCheck`)
 * @see https://github.com/metallb/metallb/issues/1597
 */
function webhookReadiness() {
  return {
    name: "webhook-gate",
    image: imageReference(images.pause),
    readinessProbe: { tcpSocket: { port: webhookPort }, periodSeconds: 2, failureThreshold: 1 },
    resources: resources("1m", "4Mi", "16Mi"),
    securityContext: leastPrivilege,
  };
}

/**
 * Values of the MetalLB chart. Only layer 2 mode is used, so both BGP backends are off.
 *
 * @see https://github.com/metallb/metallb/blob/v0.16.2/charts/metallb/values.yaml
 */
export function metallbValues(priority: Priority = {}) {
  return {
    frrk8s: { enabled: false },
    controller: {
      ...priority,
      resources: resources("10m", "32Mi", "128Mi"),
      // Added to the chart's defaults, because Helm merges maps.
      securityContext: runtimeSeccomp,
      livenessProbe: patientLiveness,
      readinessProbe: slowAnswer,
      extraContainers: [webhookReadiness()],
    },
    speaker: {
      ...priority,
      frr: { enabled: false },
      livenessProbe: patientLiveness,
      securityContext: runtimeSeccomp,
      resources: resources("10m", "24Mi", "128Mi"),
    },
  };
}
