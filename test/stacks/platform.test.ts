import assert from "node:assert/strict";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { wantedCharts } from "../../components/platform/parts";
import { configSchema } from "../../config/schema";
import { withoutStackTraces } from "../../operations/lib/program/inProcess";
import { platform, type PlatformCluster } from "../../stacks/platform";
import { monitoringSettings } from "../../components/alerting/settings";
import { renderNfsClass } from "../../components/platform/csi-driver-nfs/values";
import { monitoringValues } from "../../components/platform/monitoring/values";
import { traefik } from "../../components/platform/traefik/part";
import { valueAt } from "../../config/problems/problems";

const config = {
  network: {
    domain: "home.example.org",
    pools: [{ name: "lan", addresses: ["192.168.1.150-192.168.1.180"] }],
    ingressAddress: "192.168.1.150",
  },
  storage: { nfs: { server: "192.168.1.10", path: "/srv/media" } },
};

interface Registration {
  /** Last part of the type, and the name: `Release traefik`. */
  readonly label: string;
  readonly resource: pulumi.Resource;
  readonly opts: pulumi.ResourceOptions;
  readonly props: Record<string, unknown>;
}

interface Run {
  readonly registrations: readonly Registration[];
  readonly anchor: pulumi.Resource;
  readonly provider: pulumi.Resource;
}

/** Runs the platform against mocks and records what it registers, options included. */
const run = (section: object) => withoutStackTraces(() => record(section));

async function record(section: object): Promise<Run> {
  const registrations: Registration[] = [];
  let anchor: pulumi.Resource | undefined;
  let provider: Provider | undefined;
  await pulumi.runtime.setMocks({
    call: ({ inputs }) => inputs as Record<string, unknown>,
    newResource: ({ name, inputs }) => ({ id: name, state: inputs as Record<string, unknown> }),
  });
  await pulumi.runtime.runInPulumiStack(() => {
    anchor = new pulumi.ComponentResource("test:index:Anchor", "anchor");
    provider = new Provider("cluster", { kubeconfig: "{}" });
    pulumi.runtime.registerStackTransformation(({ resource, type, name, opts, props }) => {
      registrations.push({
        label: `${type.split(":").at(-1) ?? type} ${name}`,
        resource,
        opts,
        props,
      });
      return undefined;
    });
    const cluster: PlatformCluster = {
      provider,
      anchor,
      ready: [anchor],
      serverAddresses: [],
    };
    platform(configSchema.parse(section), cluster);
    return Promise.resolve(undefined);
  });
  await pulumi.runtime.disconnect();
  assert.ok(anchor && provider);
  return { registrations, anchor, provider };
}

function find({ registrations }: Run, label: string): Registration {
  const found = registrations.find((one) => one.label === label);
  assert.ok(found, `${label} is not registered`);
  return found;
}

/** All that a resource waits for: a component stands for everything inside it. */
function waitsFor({ registrations }: Run, start: Registration): Set<pulumi.Resource> {
  const reached = new Set<pulumi.Resource>();
  const visit = (resource: pulumi.Resource): void => {
    if (reached.has(resource)) return;
    reached.add(resource);
    for (const { resource: inner, opts } of registrations) {
      if (inner === resource) directly(opts).forEach(visit);
      if (opts.parent === resource) visit(inner);
    }
  };
  directly(start.opts).forEach(visit);
  return reached;
}

function directly({ dependsOn }: pulumi.ResourceOptions): pulumi.Resource[] {
  return Array.isArray(dependsOn) ? (dependsOn as pulumi.Resource[]) : [];
}

describe("stacks/platform", () => {
  let all: Run;
  before(async () => {
    all = await run(config);
  });

  it("makes namespaces and Secrets before the releases that live in and refer to them", () => {
    const pairs = [
      ["Release traefik", "Namespace traefik"],
      ["Release monitoring", "Secret grafana-admin"],
      ["Release argocd", "Secret argocd-secret"],
      ["Secret grafana-admin", "Namespace monitoring"],
      ["Secret argocd-secret", "Namespace argocd"],
    ];
    for (const [later, earlier] of pairs) assertOrder(later, earlier);
  });

  it("makes custom resources after the release that answers for them", () => {
    assertOrder("IPAddressPool metallb-pool-lan", "Release metallb");
    assertOrder("L2Advertisement metallb-l2", "IPAddressPool metallb-pool-lan");
    assertOrder("ClusterIssuer bramble-selfsigned-clusterissuer", "Release cert-manager");
    assertOrder(
      "Certificate bramble-ca-certificate",
      "ClusterIssuer bramble-selfsigned-clusterissuer",
    );
    assertOrder("ClusterIssuer bramble-ca-clusterissuer", "Certificate bramble-ca-certificate");
  });

  it("installs Traefik once addresses are handed out, and Alloy once Loki takes logs", () => {
    assertOrder("Release traefik", "L2Advertisement metallb-l2");
    assertOrder("Release alloy", "Release loki");
  });

  it("installs the releases with large CRDs in turn", () => {
    assertOrder("Release argocd", "Release cert-manager");
    assertOrder("Release monitoring", "Release argocd");
  });

  it("lets no release wait for the largest one, whose images take minutes on a Pi", () => {
    const monitoring = find(all, "Release monitoring").resource;
    for (const name of ["traefik", "metallb", "cert-manager", "loki", "alloy", "argocd"]) {
      assert.ok(!waitsFor(all, find(all, `Release ${name}`)).has(monitoring), name);
    }
  });

  it("serves each interface once it is there, and the default certificate before any of them", () => {
    assertOrder("Ingress grafana", "Release monitoring");
    assertOrder("IngressRoute traefik-dashboard", "Release traefik");
    assertOrder("Certificate default-certificate", "Release cert-manager");
    const waited = waitsFor(all, find(all, "TLSStore default-tls-store"));
    assert.ok(!waited.has(find(all, "Release monitoring").resource));
    assert.ok(
      !waitsFor(all, find(all, "Ingress argocd")).has(find(all, "Release monitoring").resource),
    );
  });

  it("adds Let's Encrypt's issuers when there is an account", async () => {
    const { registrations } = await run({ platform: { certManager: { email: "me@example.org" } } });
    const issuers = registrations
      .map(({ label }) => label)
      .filter((label) => label.startsWith("ClusterIssuer"));
    assert.deepEqual(issuers.slice(2), [
      "ClusterIssuer letsencrypt-staging-clusterissuer",
      "ClusterIssuer letsencrypt-production-clusterissuer",
    ]);
  });

  it("announces nothing without pools", async () => {
    const { registrations } = await run({});
    assert.ok(!registrations.some(({ label }) => /^(IPAddressPool|L2Advertisement)/.test(label)));
  });

  it("makes nothing but its parent when everything is off", async () => {
    const off = { enabled: false };
    const { registrations } = await run({
      platform: {
        traefik: off,
        metallb: off,
        certManager: off,
        monitoring: off,
        logging: off,
        tracing: off,
        argocd: off,
      },
    });
    assert.deepEqual(
      registrations.map(({ label }) => label),
      ["Platform platform"],
    );
  });

  it("waits for workloads and keeps a failed upgrade from half replacing what ran", () => {
    for (const { label, props } of inCluster(all).filter((one) =>
      one.label.startsWith("Release "),
    )) {
      assert.equal(props["createNamespace"], false, label);
      assert.equal(props["cleanupOnFail"], true, label);
      const hasHooks = ["cert-manager", "kube-prometheus-stack", "argocd"].includes(
        String(props["name"]),
      );
      assert.equal(props["timeout"], hasHooks ? 3600 : 900, label);
      assert.equal(props["skipAwait"] ?? false, false, label);
    }
  });

  it("gives a release the stack file's version and values, merged over Bramble's as by Helm", async () => {
    const values = {
      deployment: { replicas: null, labels: { a: "b" } },
      additionalArguments: ["--log.level=DEBUG"],
    };
    const own = { platform: { traefik: { version: "41.9.9", replicas: 3, values } } };
    const [before, after] = [find(all, "Release traefik"), find(await run(own), "Release traefik")];
    assert.equal(after.props["version"], "41.9.9");
    const merged = after.props["values"] as Record<string, unknown>;
    assert.deepEqual(merged["deployment"], { replicas: null, labels: { a: "b" } });
    assert.deepEqual(merged["additionalArguments"], ["--log.level=DEBUG"]);
    assert.deepEqual(merged["accessLog"], (before.props["values"] as typeof merged)["accessLog"]);
  });

  it("takes the stack file's values for every chart", async () => {
    const chart = { values: { mark: "own" } };
    const { registrations } = await run({
      ...config,
      storage: { nfs: { ...config.storage.nfs, driver: chart } },
      platform: {
        traefik: chart,
        metallb: chart,
        certManager: chart,
        monitoring: chart,
        logging: { loki: chart, alloy: chart },
        argocd: chart,
      },
    });
    const releases = registrations.filter(({ label }) => label.startsWith("Release "));
    assert.equal(releases.length, wantedCharts(configSchema.parse(config)).length);
    for (const { label, props } of releases) {
      assert.equal((props["values"] as Record<string, unknown>)["mark"], "own", label);
    }
  });

  it("takes every chart from the mirror when there is one", async () => {
    const mirrored = await run({ ...config, charts: { mirror: "oci://registry.lan/charts" } });
    for (const { label, props } of inCluster(mirrored).filter((one) =>
      one.label.startsWith("Release "),
    )) {
      assert.match(String(props["chart"]), /^oci:\/\/registry\.lan\/charts\/[a-z-]+$/, label);
    }
  });

  function inCluster({ registrations }: Run): Registration[] {
    return registrations.filter(({ label }) => !label.startsWith("RandomPassword"));
  }

  function assertOrder(later = "", earlier = ""): void {
    assert.ok(
      waitsFor(all, find(all, later)).has(find(all, earlier).resource),
      `${later} does not wait for ${earlier}`,
    );
  }
});

describe("the settings of the platform's parts", () => {
  it("scrape and query just what is installed", () => {
    const off = { enabled: false };
    const few = configSchema.parse({ platform: { logging: off, argocd: off } });
    const { lokiUrl, scraped } = monitoringSettings(few, []);
    assert.equal(lokiUrl, undefined);
    assert.deepEqual(
      scraped.map(({ chart }) => chart),
      ["traefik", "metallb", "cert-manager", "kube-prometheus-stack"],
    );
  });

  it("take etcd's addresses from our own servers", () => {
    const servers = ["192.168.1.21", "192.168.1.22"];
    assert.deepEqual(monitoringSettings(configSchema.parse({}), servers).etcdEndpoints, servers);
  });

  it("mount from the host of the cluster that exports its disk", () => {
    const { nfs } = configSchema.parse({
      storage: { nfs: { host: "pi-4", path: "/srv" } },
    }).storage;
    assert.ok(nfs);
    const { parameters, mountOptions } = renderNfsClass(nfs, "192.168.1.24");
    assert.deepEqual([parameters.server, parameters.share], ["192.168.1.24", "/srv"]);
    assert.deepEqual(mountOptions, ["nfsvers=4.1", "hard"]);
    assert.throws(() => renderNfsClass(nfs), /bramble:storage\.nfs: set `server`, or `host`/);
  });

  it("ask for an address only where one can be given", () => {
    const typeOf = (section: object) =>
      valueAt(traefik.values?.(configSchema.parse(section)), ["service", "spec", "type"]);
    assert.equal(typeOf({}), "ClusterIP");
    assert.equal(typeOf({ network: config.network }), "LoadBalancer");
  });
});

describe("what monitoring reaches", () => {
  it("includes the metrics of an app that has neither a host nor a service", async () => {
    const apps = { notes: { image: "acme/notes:1", port: 80, metrics: "/metrics" } };
    const { registrations } = await run({ ...config, apps });
    const policy = registrations.find(({ label }) => /^NetworkPolicy .*-prometheus$/.test(label));
    assert.match(JSON.stringify(policy?.props["spec"]), /metadata.name":"apps"/);
  });

  it("has no route to a Grafana that the chart's values turn off", async () => {
    const routes = async (enabled: boolean) => {
      const monitoring = { values: { grafana: { enabled } } };
      const { registrations } = await run({ ...config, platform: { monitoring } });
      return registrations.filter(({ label }) => /^Ingress\w* .*grafana/.test(label)).length;
    };
    assert.deepEqual([await routes(true), await routes(false)], [1, 0]);
  });

  it("does not wait for a Prometheus that the chart's values turn off", () => {
    const watchers = (enabled: boolean) => {
      const platform = { monitoring: { values: { prometheus: { enabled } } } };
      const settings = monitoringSettings(configSchema.parse({ ...config, platform }), []);
      return monitoringValues(settings).alertmanager.alertmanagerSpec.containers.length;
    };
    assert.deepEqual([true, false].map(watchers), [1, 0]);
  });

  it("has a second Alertmanager only if a second host would take it", () => {
    const hasSpare = (second: object) => {
      const hosts = [
        { name: "pi-1", address: "192.168.1.11", role: "server" },
        { name: "pi-2", address: "192.168.1.12", role: "agent", ...second },
      ];
      return monitoringSettings(configSchema.parse({ ...config, hosts }), []).hasSpareHost;
    };
    assert.deepEqual([{}, { state: "gone" }, { site: "shed" }].map(hasSpare), [true, false, false]);
  });
});
