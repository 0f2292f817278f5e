import { CustomResource } from "@pulumi/kubernetes/apiextensions";
import { ConfigMap } from "@pulumi/kubernetes/core/v1";
import { StorageClass } from "@pulumi/kubernetes/storage/v1";
import * as pulumi from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random/randomPassword";
import { RandomUuid7 } from "@pulumi/random/randomUuid7";
import type { GuardSettings } from "../namespace/renderGuard";
import { ChartRelease, type ChartReleaseArgs, type ReleaseSecret } from "../helm/ChartRelease";
import { type ChartName, type ChartRow, charts } from "../../catalogue/charts";
import { metallbValues } from "./metallb/values";
import { childOptions, type ClusterScope, componentOptions, inheritOptions } from "../options";
import {
  certManagerValues,
  dnsTokenSecret,
  type IssuerObject,
  letsEncryptIssuers,
  privateAuthority,
} from "./cert-manager/values";
import { grafanaSecretName, type MonitoringSettings, monitoringValues } from "./monitoring/values";
import type { Dashboard } from "./monitoring/dashboards/types";
import {
  alertmanagerConfigSecret,
  alertmanagerFiles,
  receiverSecretName,
  secretKeys,
} from "./monitoring/alertmanagerConfig";
import { keepersOf } from "../keepers";
import { dashboardConfigMap } from "./monitoring/renderDashboard";
import { jaegerService, tracingNamespace, type TracingSettings } from "./tracing/jaeger";
import { createNamespace } from "../namespace/createNamespace";
import { createGuard } from "../namespace/createGuard";
import { App } from "../app/App";
import { type ArgoCdSettings, argoCdValues, notificationsSecret } from "./argocd/values";
import { type TraefikSettings, traefikValues } from "./traefik/values";
import { type AlloySettings, alloyValues } from "./alloy/values";
import { type LokiSettings, lokiValues } from "./loki/values";
import {
  type CsiDriverNfsSettings,
  csiDriverNfsValues,
  nfsStorageClass,
  renderNfsClass,
} from "./csi-driver-nfs/values";
import type { IngressSettings, Route } from "../ingress/renderIngress";
import { Login } from "../ingress/Login";
import type { LoginSettings } from "../ingress/renderLogin";
import { GateCredentials, Routes } from "../ingress/Routes";

/** What every release takes. */
type ReleaseArgs = Pick<ChartReleaseArgs, "row" | "mirror" | "guards" | "needs">;

/** An address pool of MetalLB. */
interface AddressPool {
  readonly name: string;
  /** CIDR blocks or ranges such as `192.168.1.240-192.168.1.250`. */
  readonly addresses: readonly string[];
}

/** Settings of MetalLB. */
interface MetalLbSettings {
  readonly pools: readonly AddressPool[];
}

interface MetalLbArgs extends ReleaseArgs {
  readonly settings: MetalLbSettings;
}

/**
 * MetalLB with its address pools, announced in layer 2 mode (ARP).
 *
 * @see https://metallb.io/configuration/
 */
class MetalLb extends pulumi.ComponentResource {
  readonly chart: ChartRelease;

  constructor(name: string, args: MetalLbArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:MetalLb", name, {}, opts);
    this.chart = new ChartRelease(
      name,
      { row: args.row, values: metallbValues(), mirror: args.mirror, guards: args.guards },
      inheritOptions(this, opts),
    );

    const { namespace } = charts.metallb;
    const pools = args.settings.pools.map(
      (pool) =>
        new CustomResource(
          `${name}-pool-${pool.name}`,
          {
            apiVersion: "metallb.io/v1beta1",
            kind: "IPAddressPool",
            metadata: { name: pool.name, namespace },
            spec: { addresses: [...pool.addresses] },
          },
          inheritOptions(this, opts, [this.chart.release]),
        ),
    );
    if (pools.length > 0) {
      new CustomResource(
        `${name}-l2`,
        {
          apiVersion: "metallb.io/v1beta1",
          kind: "L2Advertisement",
          metadata: { name: "layer2", namespace },
          spec: { ipAddressPools: args.settings.pools.map((pool) => pool.name) },
        },
        inheritOptions(this, opts, pools),
      );
    }
    this.registerOutputs({});
  }
}

/** Settings of cert-manager. */
interface CertManagerSettings {
  /** Email address of the Let's Encrypt account. Default: none, only the private CA is used. */
  readonly email?: string | undefined;
  /** DNS-01 challenge settings. Default: HTTP-01 challenges. */
  readonly dns01?:
    { readonly provider: "cloudflare"; readonly nameservers: readonly string[] } | undefined;
}

interface CertManagerArgs extends ReleaseArgs {
  readonly settings: CertManagerSettings;
  /** API token for the DNS provider. */
  readonly dnsToken?: pulumi.Input<string> | undefined;
}

function dnsSecrets({ dnsToken }: CertManagerArgs): ReleaseSecret[] {
  const { name, key } = dnsTokenSecret;
  return dnsToken === undefined ? [] : [{ name, stringData: { [key]: dnsToken } }];
}

/**
 * cert-manager with its cluster issuers: a private CA and, if an email address is set, Let's
 * Encrypt.
 */
class CertManager extends pulumi.ComponentResource {
  readonly chart: ChartRelease;

  constructor(name: string, args: CertManagerArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:CertManager", name, {}, opts);
    this.chart = new ChartRelease(
      name,
      {
        row: args.row,
        values: certManagerValues(args.settings.dns01?.nameservers),
        secrets: dnsSecrets(args),
        mirror: args.mirror,
        guards: args.guards,
        needs: args.needs,
      },
      inheritOptions(this, opts),
    );

    const apply = (object: IssuerObject, after: pulumi.Resource): CustomResource =>
      new CustomResource(
        `${object.metadata.name}-${object.kind.toLowerCase()}`,
        { ...object },
        inheritOptions(this, opts, [after]),
      );
    privateAuthority(charts.certManager.namespace).reduce<pulumi.Resource>(
      (previous, object) => apply(object, previous),
      this.chart.release,
    );
    const { email, dns01 } = args.settings;
    for (const issuer of email === undefined ? [] : letsEncryptIssuers(email, dns01?.provider)) {
      apply(issuer, this.chart.release);
    }
    this.registerOutputs({});
  }
}

interface MonitoringArgs extends ReleaseArgs {
  readonly settings: MonitoringSettings;
  readonly alertSecrets?: AlertSecrets | undefined;
  readonly dashboards: readonly Dashboard[];
  readonly clientSecret: Login["clients"]["grafana"] | undefined;
}

/** Credentials for Alertmanager's receivers. */
export interface AlertSecrets {
  /** URLs, tokens and passwords; secret. */
  readonly receivers?: pulumi.Output<ReceiverSecretValues> | undefined;
  /** URL that receives the heartbeat alert; secret. */
  readonly heartbeatUrl?: pulumi.Output<string> | undefined;
}

/** Secrets by receiver name and by kind. */
type ReceiverSecretValues = Readonly<Record<string, Readonly<Record<string, string>>>>;

/**
 * Secrets that Alertmanager reads from files, so that a new value takes effect without a restart.
 */
function receiverSecretsOf(args: MonitoringArgs): ReleaseSecret[] {
  const keys = secretKeys(args.settings.alerting);
  if (keys.length === 0) return [];
  const { receivers, heartbeatUrl } = args.alertSecrets ?? {};
  const given = receivers ?? pulumi.secret<ReceiverSecretValues>({});
  const stringData = keys.map(({ key, receiver, what, suffix = "" }) => [
    key,
    receiver === undefined
      ? (heartbeatUrl ?? pulumi.secret(""))
      : given.apply((values) => `${values[receiver]?.[what] ?? ""}${suffix}`),
  ]);
  return [
    {
      name: receiverSecretName,
      stringData: Object.fromEntries(stringData) as Record<string, pulumi.Output<string>>,
    },
  ];
}

/** Prometheus, Alertmanager and Grafana, with a generated password for Grafana's admin. */
class Monitoring extends pulumi.ComponentResource {
  readonly chart: ChartRelease;
  /** Password of Grafana's `admin` user; secret. */
  readonly adminPassword: pulumi.Output<string>;

  constructor(name: string, args: MonitoringArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:Monitoring", name, {}, componentOptions(opts));
    this.adminPassword = new RandomPassword(
      `${name}-grafana-admin`,
      { length: 24, special: false, ...keepersOf(args.settings.passwordSince) },
      { parent: this },
    ).result;
    this.chart = new ChartRelease(
      name,
      {
        row: args.row,
        values: monitoringValues(args.settings),
        secrets: [
          {
            name: grafanaSecretName,
            stringData: {
              "admin-user": "admin",
              "admin-password": this.adminPassword,
              ...args.clientSecret,
            },
          },
          { name: alertmanagerConfigSecret, stringData: alertmanagerFiles(args.settings.alerting) },
          ...receiverSecretsOf(args),
        ],
        mirror: args.mirror,
        guards: args.guards,
        needs: args.needs,
      },
      inheritOptions(this, opts),
    );
    for (const dashboard of args.dashboards) {
      new ConfigMap(
        `dashboard-${dashboard.uid}`,
        dashboardConfigMap(dashboard),
        inheritOptions(this, opts, [this.chart.release]),
      );
    }
    this.registerOutputs({});
  }
}

/** Trace storage: a single Jaeger pod that accepts spans over OTLP. */
class Tracing extends pulumi.ComponentResource {
  /** Ready when it accepts spans. */
  readonly ready: pulumi.Resource;

  constructor(
    name: string,
    settings: TracingSettings,
    guards: GuardSettings | undefined,
    opts: pulumi.ResourceOptions,
  ) {
    super("bramble:platform:Tracing", name, {}, opts);
    const namespace = createNamespace(tracingNamespace, "restricted", inheritOptions(this, opts));
    const guard =
      guards === undefined
        ? []
        : createGuard(tracingNamespace, guards, inheritOptions(this, opts, [namespace]));
    const spec = jaegerService(settings);
    const jaeger = new App(spec.name, spec, inheritOptions(this, opts, [namespace, ...guard]));
    this.ready = jaeger.workload;
    this.registerOutputs({});
  }
}

/**
 * `passwordMtime` for a password that was never rotated. It is constant, so previews show no
 * change.
 */
const neverRotated = "2026-01-01T00:00:00Z";

/**
 * The timestamp of a version 7 UUID, rounded up to whole seconds, the resolution of Argo CD.
 * Rounding up also invalidates sessions that were created in the same second before the change.
 *
 * @see https://www.rfc-editor.org/rfc/rfc9562#name-uuid-version-7
 */
export function momentOf(uuid: string): string {
  const milliseconds = parseInt(uuid.replaceAll("-", "").slice(0, 12), 16);
  const second = new Date(Math.ceil(milliseconds / 1000) * 1000);
  return second.toISOString().replace(/\.\d+Z$/, "Z");
}

/** URL and token of the notification receiver; both secret. */
interface ArgoCdNotifications {
  readonly url: pulumi.Output<string> | undefined;
  readonly token: pulumi.Output<string> | undefined;
}

interface ArgoCdArgs extends ReleaseArgs {
  readonly settings: ArgoCdSettings;
  /** Receiver of notifications about failed syncs. Required if `settings.notify` is set. */
  readonly notifications?: ArgoCdNotifications | undefined;
  readonly clientSecret: Login["clients"]["argocd"] | undefined;
}

/** Argo CD, with a generated password for its admin. */
class ArgoCd extends pulumi.ComponentResource {
  readonly chart: ChartRelease;
  /** Password of the `admin` user; secret. */
  readonly adminPassword: pulumi.Output<string>;

  constructor(name: string, args: ArgoCdArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:ArgoCd", name, {}, componentOptions(opts));
    const password = new RandomPassword(
      `${name}-admin`,
      { length: 24, special: false, ...keepersOf(args.settings.passwordSince) },
      { parent: this },
    );
    this.adminPassword = password.result;
    const inUse = this.inUseSince(name, args.settings.passwordSince, opts);
    this.chart = new ChartRelease(
      name,
      {
        row: args.row,
        values: argoCdValues(args.settings),
        secrets: [
          {
            // Argo CD requires this name and label, and adds its own keys to the Secret.
            name: "argocd-secret",
            labels: { "app.kubernetes.io/part-of": "argocd" },
            stringData: {
              "admin.password": password.bcryptHash,
              "admin.passwordMtime": inUse,
              ...args.clientSecret,
            },
          },
          ...notificationSecrets(args),
        ],
        mirror: args.mirror,
        guards: args.guards,
        needs: args.needs,
      },
      inheritOptions(this, opts),
    );
    this.registerOutputs({});
  }

  /**
   * When the password was changed. Argo CD rejects sessions that started earlier.
   *
   * The date in the stack file cannot be used. If an update was interrupted, the old password
   * stayed valid after that date, so sessions opened with it in the meantime would remain valid.
   * And with a date in the future by mistake, Argo CD would reject every session until then. So
   * Pulumi records the time itself, right before it writes the Secret.
   */
  private inUseSince(
    name: string,
    since: string | undefined,
    opts: pulumi.ResourceOptions,
  ): pulumi.Input<string> {
    if (since === undefined) return neverRotated;
    const after = { parent: this, ...(opts.dependsOn && { dependsOn: opts.dependsOn }) };
    const made = new RandomUuid7(`${name}-admin-since`, keepersOf(since), after);
    return made.result.apply(momentOf);
  }
}

function notificationSecrets({ settings, notifications }: ArgoCdArgs): ReleaseSecret[] {
  const { url, token } = notifications ?? {};
  if (settings.notify === undefined || url === undefined) return [];
  return [{ name: notificationsSecret, stringData: { url, ...(token && { token }) } }];
}

/**
 * Settings of each release, by its key in the catalogue. A release without settings is not
 * installed.
 */
export interface PlatformSettings {
  readonly traefik?: TraefikSettings | undefined;
  readonly metallb?: MetalLbSettings | undefined;
  readonly certManager?: CertManagerSettings | undefined;
  readonly kubePrometheusStack?: MonitoringSettings | undefined;
  readonly loki?: LokiSettings | undefined;
  readonly alloy?: AlloySettings | undefined;
  readonly argoCd?: ArgoCdSettings | undefined;
  readonly csiDriverNfs?: CsiDriverNfsSettings | undefined;
  /** Trace storage, which is not installed from a chart. */
  readonly tracing?: TracingSettings | undefined;
  /** The login server, which is not installed from a chart either. */
  readonly login?: LoginSettings | undefined;
}

interface PlatformArgs {
  readonly settings: PlatformSettings;
  /** The charts, with the versions and values of the stack file. */
  readonly rows: Readonly<Record<ChartName, ChartRow>>;
  /** Chart mirror. Default: the repository of each chart. */
  readonly mirror?: string | undefined;
  readonly cluster: ClusterScope;
  /** Resources that must be ready before anything is installed. */
  readonly ready: readonly pulumi.Resource[];
  /** Network policies and quotas of the namespaces. Default: none. */
  readonly guards?: GuardSettings | undefined;
  /** Web interfaces to serve through the ingress; unset without an ingress controller. */
  readonly ingress?: PlatformIngress | undefined;
  /** API token for the DNS provider. */
  readonly dnsToken?: pulumi.Input<string> | undefined;
  /** Credentials for Alertmanager's receivers. */
  readonly alertSecrets?: AlertSecrets | undefined;
  /** Dashboards in addition to those of the chart. */
  readonly dashboards?: readonly Dashboard[];
  /** Receiver of notifications about failed Argo CD syncs. */
  readonly argoCdNotifications?: ArgoCdNotifications | undefined;
}

/** Ingress settings of the platform. */
interface PlatformIngress {
  readonly settings: IngressSettings;
  readonly routes: readonly Route[];
  /** Routes of app stacks that share the default certificate. */
  readonly others: readonly Route[];
}

/** The platform's releases. Each is installed as soon as its dependencies are ready. */
export class Platform extends pulumi.ComponentResource {
  readonly metallb: MetalLb | undefined;
  /** The class for shared volumes. */
  readonly nfsClass: StorageClass | undefined;
  readonly monitoring: Monitoring | undefined;
  readonly argoCd: ArgoCd | undefined;
  /** Basic auth credentials; unset when a forward authentication server is used. */
  readonly gate: GateCredentials | undefined;
  readonly login: Login | undefined;
  /** Resources that must be ready before the ingress controller's custom resources are created. */
  readonly ingressReady: readonly pulumi.Resource[];
  /** The releases with large CRDs. Another such release must wait for them. */
  readonly largeDefinitions: readonly pulumi.Resource[];

  constructor(name: string, args: PlatformArgs) {
    const {
      settings,
      rows,
      mirror,
      guards,
      cluster,
      ready,
      ingress,
      dnsToken,
      alertSecrets,
      dashboards = [],
      argoCdNotifications,
    } = args;
    super("bramble:platform:Platform", name, {}, childOptions(undefined, cluster));

    const after = (...needs: (pulumi.Resource | undefined)[]): pulumi.ResourceOptions =>
      childOptions(this, {
        ...cluster,
        dependsOn: [...ready, ...needs.filter((need) => need !== undefined)],
      });
    const install = (
      row: ChartRow,
      values: ChartReleaseArgs["values"],
      ...needs: (pulumi.Resource | undefined)[]
    ): ChartRelease =>
      new ChartRelease(
        row.chart,
        { row, values, mirror, guards, needs: needs.filter((need) => need !== undefined) },
        after(),
      );

    this.metallb =
      settings.metallb &&
      new MetalLb(
        "metallb",
        { settings: settings.metallb, row: rows.metallb, mirror, guards },
        after(),
      );
    const traefik =
      settings.traefik && install(rows.traefik, traefikValues(settings.traefik), this.metallb);
    this.login = settings.login && new Login("login", settings.login, after(traefik));
    const certManager =
      settings.certManager &&
      new CertManager(
        "cert-manager",
        { settings: settings.certManager, row: rows.certManager, mirror, guards, dnsToken },
        after(),
      );
    // Large CRDs are installed in turn: Helm allows them a minute, whatever its timeout.
    const inTurn = () =>
      [certManager, this.argoCd, this.monitoring].flatMap((one) => one?.chart.release ?? []);
    this.nfsClass =
      settings.csiDriverNfs &&
      new StorageClass(
        nfsStorageClass,
        renderNfsClass(settings.csiDriverNfs),
        after(install(rows.csiDriverNfs, csiDriverNfsValues())),
      );
    this.argoCd =
      settings.argoCd &&
      new ArgoCd(
        "argocd",
        {
          settings: settings.argoCd,
          row: rows.argoCd,
          mirror,
          guards,
          notifications: argoCdNotifications,
          needs: inTurn(),
          clientSecret: this.login?.clients.argocd,
        },
        after(),
      );
    this.monitoring =
      settings.kubePrometheusStack &&
      new Monitoring(
        "monitoring",
        {
          settings: settings.kubePrometheusStack,
          row: rows.kubePrometheusStack,
          mirror,
          guards,
          alertSecrets,
          dashboards,
          needs: inTurn(),
          clientSecret: this.login?.clients.grafana,
        },
        after(),
      );
    const loki = settings.loki && install(rows.loki, lokiValues(settings.loki));
    if (settings.alloy) install(rows.alloy, alloyValues(settings.alloy), loki);
    const tracing = settings.tracing && new Tracing("tracing", settings.tracing, guards, after());
    this.largeDefinitions = inTurn();

    this.gate =
      ingress?.settings.gate.type === "basic"
        ? new GateCredentials("ingress-gate", ingress.settings.gate, after())
        : undefined;
    this.ingressReady = [traefik, certManager, this.login].filter((part) => part !== undefined);
    if (ingress !== undefined) {
      new Routes(
        "routes",
        {
          ...ingress,
          users: this.gate?.users,
          owners: new Map<string, pulumi.Resource>([
            ...(this.monitoring
              ? [[charts.kubePrometheusStack.namespace, this.monitoring] as const]
              : []),
            ...(this.argoCd ? [[charts.argoCd.namespace, this.argoCd] as const] : []),
            ...(tracing ? [[tracingNamespace, tracing] as const] : []),
          ]),
          ready: [...ready, ...this.ingressReady],
        },
        after(),
      );
    }
    this.registerOutputs({});
  }
}
