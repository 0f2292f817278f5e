import { stringify } from "yaml";
import { imageReference, images } from "../../catalogue/images";
import type { AppSpec } from "../app/spec";
import { leastPrivilege } from "../shared/podSecurity";
import { type Check, type Endpoint, untraced } from "./endpoints";
import { labelsOf } from "../shared/metadata";

/** Namespace of the blackbox exporter and the status page. */
export const opsNamespace = "ops";

const blackboxName = "blackbox-exporter";
const port = 9115;

/** The exporter's target and module for a check. Checks of the same kind share a module. */
function probeOf(check: Check): { target: string; name: string; module: object } {
  const byProber = (prober: string, settings = {}) => ({
    prober,
    timeout: "8s",
    [prober]: { preferred_ip_protocol: "ip4", ...settings },
  });
  switch (check.kind) {
    case "http": {
      const { url, statusCodes, publicCertificate } = check;
      const name = `http_${statusCodes.join("_")}${publicCertificate ? "" : "_any_certificate"}`;
      const module = byProber("http", {
        headers: untraced,
        valid_status_codes: [...statusCodes],
        // If a redirect counts as success, do not follow it: it may lead out of the cluster.
        follow_redirects: !statusCodes.includes(302),
        ...(publicCertificate ? {} : { tls_config: { insecure_skip_verify: true } }),
      });
      return { target: url, name, module };
    }
    case "tcp":
      return { target: `${check.host}:${check.port}`, name: "tcp", module: byProber("tcp") };
    case "ping":
      return { target: check.address, name: "ping", module: byProber("icmp") };
    case "dns": {
      const module = byProber("dns", { query_name: check.name, query_type: "A" });
      return { target: `${check.server}:53`, name: `dns_${check.name}`, module };
    }
  }
}

/**
 * Configuration of the blackbox exporter, with one module for each kind of check.
 *
 * @see https://github.com/prometheus/blackbox_exporter/blob/master/CONFIGURATION.md
 */
export function blackboxConfig(rows: readonly Endpoint[]) {
  const probes = rows.map(({ check }) => probeOf(check));
  return { modules: Object.fromEntries(probes.map(({ name, module }) => [name, module])) };
}

/** The blackbox exporter, which runs a check when Prometheus scrapes it. */
export function blackboxService(rows: readonly Endpoint[]): AppSpec {
  return {
    name: blackboxName,
    namespace: opsNamespace,
    component: "prober",
    partOf: "ops",
    description: "Asks every address of the cluster for Prometheus whether it answers",
    image: imageReference(images.blackboxExporter),
    args: ["--config.file=/etc/blackbox/config.yml"],
    environment: { GOMEMLIMIT: "48MiB" },
    user: 65534,
    security: leastPrivilege,
    exclusive: true,
    ports: [{ name: "http", number: port }],
    health: { path: "/-/healthy" },
    files: { "/etc/blackbox/config.yml": stringify(blackboxConfig(rows)) },
    requests: { cpu: "5m", memory: "16Mi" },
    limits: { memory: "64Mi" },
  };
}

/** Metrics to keep. The exporter returns about thirty more for each check. */
const keptMetrics =
  "probe_success|probe_duration_seconds|probe_http_status_code|probe_ssl_earliest_cert_expiry|up";

/**
 * A Probe that checks an endpoint twice a minute. Its metrics have the labels `probe`, `app` and
 * `group`.
 *
 * @see https://prometheus-operator.dev/docs/api-reference/api/#monitoring.coreos.com/v1.Probe
 */
export function renderProbe({ name, app, group, check }: Endpoint) {
  const { target, name: module } = probeOf(check);
  const hostName = check.kind === "http" ? check.hostName : undefined;
  return {
    apiVersion: "monitoring.coreos.com/v1" as const,
    kind: "Probe" as const,
    metadata: { name, namespace: opsNamespace, labels: labelsOf(name, "probe", "ops") },
    spec: {
      jobName: "blackbox",
      interval: "30s",
      scrapeTimeout: "10s",
      module,
      ...(hostName === undefined ? {} : { params: [{ name: "hostname", values: [hostName] }] }),
      prober: { url: `${blackboxName}.${opsNamespace}.svc:${String(port)}` },
      targets: { staticConfig: { static: [target], labels: { probe: name, app, group } } },
      metricRelabelings: [{ sourceLabels: ["__name__"], regex: keptMetrics, action: "keep" }],
    },
  };
}
