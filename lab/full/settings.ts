import { fullImages } from "./images";
import { receiverUrl } from "./receiver";

/** The chart that the module of metrics-server has. */
export const metricsServerChart = {
  chart: "metrics-server",
  repository: "https://kubernetes-sigs.github.io/metrics-server",
  version: "3.13.0",
};

const [on, off] = [{ enabled: true }, { enabled: false }];

const tagged = (name: keyof typeof fullImages) => ({
  image: { tag: fullImages[name].replaces.tag },
});

/** The real chart has a hook make this Secret, with a program that is in no package. */
const operatorCertificate = `{{- $name := "kube-prometheus-stack-operator" }}
{{- with genSelfSignedCert $name nil (list $name) 365 }}
apiVersion: v1
kind: Secret
metadata: { name: kube-prometheus-stack-admission }
data: { ca.crt: {{ b64enc .Cert }}, tls.crt: {{ b64enc .Cert }}, tls.key: {{ b64enc .Key }} }
{{- end }}`;

/** What `lab up --full` changes in the stack file. The values fit the real charts too. */
export const fullValues = {
  platform: {
    tracing: on,
    monitoring: {
      ...on,
      receivers: [{ name: "lab", type: "webhook" }],
      values: {
        grafana: off,
        prometheus: { prometheusSpec: tagged("prometheus") },
        alertmanager: { alertmanagerSpec: tagged("alertmanager") },
        prometheusOperator: {
          ...tagged("operator"),
          prometheusConfigReloader: tagged("reloader"),
          admissionWebhooks: off,
          tls: { secretName: "kube-prometheus-stack-admission" },
        },
        extraManifests: [operatorCertificate],
        "kube-state-metrics": tagged("stateMetrics"),
        "prometheus-node-exporter": {
          image: { ...tagged("nodeExporter").image, distroless: false },
        },
      },
    },
    argocd: {
      ...on,
      values: {
        // The package lacks the scripts by which Argo CD calls GnuPG.
        global: { ...tagged("argoCd"), env: [{ name: "ARGOCD_GPG_ENABLED", value: "false" }] },
        redis: { image: fullImages.redis.replaces },
      },
    },
  },
  releases: {
    // Real k3s has it built in. The stand-in's kubelets serve certificates of the clients' authority.
    "metrics-server": {
      ...metricsServerChart,
      values: { ...tagged("metricsServer"), args: ["--kubelet-insecure-tls"] },
    },
  },
};

export const fullSecrets = {
  alertReceivers: JSON.stringify({ lab: { url: `${receiverUrl}/alerts` } }),
};
