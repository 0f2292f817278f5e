import assert from "node:assert/strict";
import { hostAlerts } from "../../../components/platform/monitoring/alerts/hosts";
import { charts } from "../../../catalogue/charts";
import { alloyValues } from "../../../components/platform/alloy/values";
import { lokiUrl, lokiValues } from "../../../components/platform/loki/values";
import { certManagerValues } from "../../../components/platform/cert-manager/values";
import {
  type MonitoringSettings,
  monitoringValues,
  retentionSize,
} from "../../../components/platform/monitoring/values";
import { dataSourcesConfigMap } from "../../../components/platform/monitoring/dataSources";
import { argoCdValues } from "../../../components/platform/argocd/values";
import {
  csiDriverNfsValues,
  renderNfsClass,
} from "../../../components/platform/csi-driver-nfs/values";
import { jaegerScrape, tracingAddresses } from "../../../components/platform/tracing/jaeger";
import { hydraValues, oathkeeperValues } from "../../../components/platform/ory/values";
import { cloudNativePgValues } from "../../../components/platform/postgres/renderPostgres";
import { valkeyValues } from "../../../components/platform/valkey/values";
import { metallbValues } from "../../../components/platform/metallb/values";
import { traefikValues } from "../../../components/platform/traefik/values";
import { loginSettings } from "../../../components/platform/login/renderLogin";
import { configSchema } from "../../../config/schema";
import { hasKeys } from "../../../config/problems/schemaTree";
import { matchesGoldenYaml } from "../../support/golden";

const monitoring: MonitoringSettings = {
  retention: "10d",
  storage: "20Gi",
  etcdEndpoints: ["192.168.1.21", "192.168.1.22", "192.168.1.23"],
  lokiUrl,
  tracesUrl: tracingAddresses.query,
  scraped: Object.values(charts),
  scrapedServices: [jaegerScrape],
  ownHosts: true,
  cluster: "home",
  alerts: [{ name: "bramble-hosts", alerts: hostAlerts.slice(0, 1) }],
  alerting: {
    receivers: [{ name: "phone", type: "ntfy", severities: ["critical"], auth: false }],
    heartbeat: true,
  },
};

/** The values of every release on a four-Pi cluster, by chart. */
const rendered: Record<string, object> = {
  traefik: traefikValues({ address: "192.168.1.150", loadBalancer: true }),
  metallb: metallbValues(),
  "cert-manager": certManagerValues(),
  "kube-prometheus-stack": monitoringValues(monitoring),
  loki: lokiValues({ retention: "168h", storage: "10Gi" }),
  alloy: alloyValues({ lokiUrl, ownHosts: true }),
  "argo-cd": argoCdValues({
    domain: "argocd.home.example.org",
    knownHosts: ["git.example.org ssh-ed25519 AAAA"],
    delivered: "media",
    notify: { kind: "webhook", token: true },
  }),
  "csi-driver-nfs": csiDriverNfsValues(),
  "cloudnative-pg": cloudNativePgValues(),
  valkey: valkeyValues("1Gi", "2026-11-21"),
  hydra: hydraValues("https://hydra.home.example.org/", "2026-11-21"),
  oathkeeper: oathkeeperValues([{ id: "all" }], true),
};

describe("the platform on a slow cluster", () => {
  const at = (chart: string, path: string) =>
    path
      .split(".")
      .reduce<unknown>((value, key) => (hasKeys(value) ? value[key] : undefined), rendered[chart]);

  // Each row has the chart, the path of a probe, and the chart's own period in seconds.
  for (const [chart, probe, period] of [
    ["cloudnative-pg", "webhook.startupProbe", 5],
    ["metallb", "controller.livenessProbe", 10],
    ["metallb", "speaker.livenessProbe", 10],
    ["cert-manager", "webhook.livenessProbe", 10],
    ["kube-prometheus-stack", "prometheusOperator.livenessProbe", 10],
    ["kube-prometheus-stack", "kube-state-metrics.livenessProbe", 10],
    ["kube-prometheus-stack", "prometheus-node-exporter.livenessProbe", 10],
    ["argo-cd", "server.livenessProbe", 10],
    ["argo-cd", "repoServer.livenessProbe", 10],
    ["argo-cd", "applicationSet.livenessProbe", 10],
    ["argo-cd", "notifications.livenessProbe", 10],
  ] as const) {
    it(`is not restarted within two minutes by ${probe} of ${chart}`, () => {
      assert.ok((Number(at(chart, `${probe}.failureThreshold`)) - 1) * period > 120);
    });
  }

  for (const [chart, server] of [
    ["metallb", "controller"],
    ["cert-manager", "webhook"],
    ["kube-prometheus-stack", "prometheusOperator"],
  ] as const) {
    it(`keeps the webhook of ${chart} in its Service when it answers slowly`, () => {
      assert.ok(Number(at(chart, `${server}.readinessProbe.timeoutSeconds`)) >= 5);
    });
  }

  it("keeps Alloy running when one of its components is unhealthy", () => {
    const { livenessProbe } = alloyValues({ lokiUrl, ownHosts: true }).alloy;
    assert.equal(livenessProbe.httpGet.path, "/-/ready");
  });

  it("keeps CloudNativePG's operator through a pause of 25 s, and replaces a dead one soon", () => {
    const flags = String(at("cloudnative-pg", "additionalArgs"));
    const seconds = (flag: string) => Number(new RegExp(`--${flag}=(\\d+)(,|$)`).exec(flags)?.[1]);
    const [lease, renew] = [seconds("leader-lease-duration"), seconds("leader-renew-deadline")];
    // A request gets half of the deadline, and a renewal begins 2 s after the one before.
    assert.ok(renew / 2 > 25 && renew + 2 < lease && lease <= 65);
  });
});

describe("the charts' values", () => {
  for (const [chart, values] of Object.entries(rendered)) {
    it(`of ${chart} are the reviewed ones`, () => {
      matchesGoldenYaml(`platform/${chart}-values.yaml`, values);
    });
  }

  it("exist for every chart of the catalogue", () => {
    assert.deepEqual(
      Object.keys(rendered),
      Object.values(charts).map((row) => row.chart),
    );
  });
});

describe("traefikValues", () => {
  it("takes requests until MetalLB knows that the pod is stopping", () => {
    const { ports, readinessProbe: probe } = traefikValues({ loadBalancer: true });
    for (const { transport } of Object.values(ports)) {
      const seconds = parseInt(transport.lifeCycle.requestAcceptGraceTimeout);
      assert.ok(seconds > probe.periodSeconds * (probe.failureThreshold + 1));
    }
  });

  it("lets the pools choose when no address is configured", () => {
    const { service } = traefikValues({ loadBalancer: true });
    assert.deepEqual(service, {
      spec: {
        type: "LoadBalancer",
        externalTrafficPolicy: "Local",
        allocateLoadBalancerNodePorts: false,
      },
    });
  });

  it("lets a host be drained: a budget would hold up the only replica", () => {
    const budget = (replicas?: number) =>
      "podDisruptionBudget" in traefikValues({ loadBalancer: true, replicas });
    assert.deepEqual([budget(), budget(1), budget(2)], [false, false, true]);
  });

  it("asks for no address where nobody hands one out, since Helm would wait for it", () => {
    assert.equal(traefikValues({ loadBalancer: false }).service.spec.type, "ClusterIP");
  });
});

describe("monitoringValues", () => {
  it("replaces Grafana's pod, and its sessions, when users or their passwords change", () => {
    const owner = { name: "owner", role: "admin" };
    const partner = { name: "partner", role: "admin" };
    const podOf = (users: object[], rotated = {}) => {
      const platform = { ingress: { authentication: { type: "users", users } } };
      const login = loginSettings(configSchema.parse({ platform, secrets: { rotated } }));
      return JSON.stringify(monitoringValues({ ...monitoring, login }).grafana.extraInitContainers);
    };
    const before = podOf([owner, partner]);
    assert.notEqual(podOf([owner]), before);
    for (const role of ["user", "guest"])
      assert.notEqual(podOf([owner, { ...partner, role }]), before);
    assert.notEqual(podOf([owner, partner], { loginPasswords: "2026-01-01" }), before);
    assert.equal(podOf([partner, owner, { name: "guest", role: "guest" }]), before);
  });

  it("has no targets on a cluster whose control plane shows no metrics", () => {
    const values = monitoringValues({ ...monitoring, etcdEndpoints: [] });
    assert.deepEqual(values.kubeEtcd, { enabled: false });
    for (const part of ["kubeControllerManager", "kubeScheduler", "kubeProxy"] as const) {
      assert.equal(values[part].enabled, false, part);
    }
  });

  it("scrapes with the token of Prometheus's pod, and with none if there is no such pod", () => {
    const { prometheus, kubelet } = monitoringValues(monitoring);
    assert.equal(prometheus.controlPlaneScrapeClass.enabled, true);
    assert.equal(prometheus.serviceAccount.createTokenSecret, false);
    assert.equal(kubelet.serviceMonitor.authorization, undefined);
    const without = monitoringValues({ ...monitoring, lacksPrometheus: true });
    for (const { serviceMonitor } of [without.kubelet, without.kubeApiServer])
      assert.equal(serviceMonitor.authorization, false);
  });

  it("repeats no flag that the chart gives node-exporter, which would not start", () => {
    const exporter = monitoringValues(monitoring)["prometheus-node-exporter"];
    assert.doesNotMatch(JSON.stringify(exporter), /--collector\.filesystem\./);
  });

  it("gives Grafana room for slow queries, and asks no more of a full host", () => {
    const { requests, limits } = monitoringValues(monitoring).grafana.resources;
    assert.deepEqual([requests.memory, limits.memory], ["176Mi", "768Mi"]);
  });

  it("gives Grafana its data sources for logs and traces in a ConfigMap", () => {
    matchesGoldenYaml("platform/grafana-data-sources.yaml", dataSourcesConfigMap(monitoring));
  });

  it("gives Grafana no Loki where there is none", () => {
    const settings = { ...monitoring, lokiUrl: undefined, tracesUrl: undefined };
    assert.equal(dataSourcesConfigMap(settings), undefined);
  });

  it("scrapes just the releases that are installed", () => {
    const values = monitoringValues({ ...monitoring, scraped: [charts.traefik, charts.metallb] });
    assert.deepEqual(
      values.prometheus.additionalPodMonitors.map(({ name }) => name),
      ["traefik", "jaeger"],
    );
  });
});

describe("figures of Bramble's own", () => {
  it("are not looked for on hosts of others", () => {
    const values = monitoringValues({ ...monitoring, ownHosts: false });
    const parts = Object.keys(values["prometheus-node-exporter"]);
    assert.deepEqual(parts, [
      ...[
        "resources",
        "securityContext",
        "containerSecurityContext",
        "livenessProbe",
        "prometheus",
      ],
    ]);
  });

  it("stop growing before their volume is full, whatever unit its size has", () => {
    assert.equal(retentionSize("20Gi"), "17408MiB");
    assert.equal(retentionSize("500Mi"), "425MiB");
    assert.equal(retentionSize("1T"), "810623MiB");
  });
});

describe("the NFS storage class", () => {
  const storageClass = renderNfsClass({ server: "nas", path: "/srv", mountOptions: [] });

  it("keeps data: neither the volume nor its directory goes with the claim", () => {
    assert.equal(storageClass.reclaimPolicy, "Retain");
    assert.equal(storageClass.parameters.onDelete, "retain");
  });

  it("finds a claim's directory again, by names that a rebuild does not change", () => {
    assert.equal(storageClass.parameters.subDir, "${pvc.metadata.namespace}/${pvc.metadata.name}");
  });
});
