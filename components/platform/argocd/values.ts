import { stringify } from "yaml";
import { charts } from "../../../catalogue/charts";
import { usesArgoCd } from "../../../config/sections/delivery";
import type { Config } from "../../../config/schema";
import { renderWatchRights } from "../../gitops/renderApplication";
import { argoCdLogin, type LoginSettings, loginSettings } from "../login/renderLogin";
import { resources } from "../../shared/resources";
import { patientLiveness } from "../probes";

export interface ArgoCdSettings {
  /** DNS name of the web interface. */
  readonly domain: string;
  /** Date of the last password rotation. Changing it generates a new password. */
  readonly passwordSince?: string | undefined;
  /** The login server. Argo CD accepts its users besides `admin`. */
  readonly login?: LoginSettings | undefined;
  /** known_hosts lines for Git servers that Argo CD does not know by default. */
  readonly knownHosts?: readonly string[];
  /** Namespace that Argo CD deploys to. Unset: none. */
  readonly delivered?: string | undefined;
  /** Whether Argo CD delivers the user's own apps. */
  readonly hasApps?: boolean;
  /** Receiver of notifications about failed syncs. Unset: no notifications. */
  readonly notify?: ArgoCdNotifySettings | undefined;
}

/** @param token whether the stack has a token for notifications. */
export function argoCdSettings(config: Config, token: boolean): ArgoCdSettings {
  const { by, apps, knownHosts, notifications: kind } = config.delivery;
  return {
    domain: `argocd.${config.network.domain}`,
    passwordSince: config.secrets.rotated.argoCdPassword,
    login: loginSettings(config),
    knownHosts,
    delivered: by === "argocd" ? config.media.namespace : undefined,
    hasApps: apps === "argocd",
    notify: usesArgoCd(config) && kind !== "none" ? { kind, token } : undefined,
  };
}

/** A notification receiver. Its URL and token are keys of a Secret. */
interface ArgoCdNotifySettings {
  readonly kind: "webhook" | "ntfy";
  /** Whether notifications are sent with a token. */
  readonly token: boolean;
}

/**
 * Secret with the URL and the token. While notifications are off, the chart creates a Secret of its
 * own.
 */
export const notificationsSecret = "bramble-notifications";

/**
 * Health check that treats a pending claim as healthy. By default Argo CD considers it
 * `Progressing`. With `WaitForFirstConsumer`, the claim would then block the sync wave of the very
 * pod it waits for.
 */
const claimHealth = `hs = { status = "Healthy", message = "" }
if obj.status ~= nil and obj.status.phase == "Lost" then
  hs.status = "Degraded"
  hs.message = "the volume behind the claim is gone"
elseif obj.status ~= nil and obj.status.phase == "Pending" then
  hs.message = "waits for a volume, or for the pod that uses it first"
end
return hs
`;

/** Notification body by kind of receiver: a sentence for ntfy, JSON for a webhook. */
const bodies: Record<ArgoCdNotifySettings["kind"], string> = {
  ntfy: "{{.app.metadata.name}}: sync {{.app.status.sync.status}}, health {{.app.status.health.status}}. {{if .app.status.operationState}}{{.app.status.operationState.message}}{{end}}",
  webhook:
    '{"application": {{toJson .app.metadata.name}}, "sync": {{toJson .app.status.sync.status}}, "health": {{toJson .app.status.health.status}}, "revision": {{toJson .app.status.sync.revision}}, "message": {{if .app.status.operationState}}{{toJson .app.status.operationState.message}}{{else}}""{{end}}}',
};

/** Sends one notification per revision, so that a persistent state is not reported repeatedly. */
const oncePer = "app.status.operationState?.syncResult?.revision";

const triggers = {
  "on-sync-failed":
    "app.status.operationState != nil and app.status.operationState.phase in ['Error', 'Failed']",
  "on-health-degraded": "app.status.health.status == 'Degraded'",
};

/** @see https://argo-cd.readthedocs.io/en/stable/operator-manual/notifications/services/webhook/ */
function notificationValues({ kind, token }: ArgoCdNotifySettings) {
  const headers = [
    { name: "Content-Type", value: kind === "webhook" ? "application/json" : "text/plain" },
    ...(kind === "ntfy" ? [{ name: "Title", value: "Argo CD" }] : []),
    ...(token ? [{ name: "Authorization", value: "Bearer $token" }] : []),
  ];
  const template = { webhook: { bramble: { method: "POST", body: bodies[kind] } } };
  return {
    secret: { create: false, name: notificationsSecret },
    notifiers: { "service.webhook.bramble": stringify({ url: "$url", headers }) },
    templates: { "template.bramble": stringify(template, { lineWidth: 0 }) },
    triggers: Object.fromEntries(
      Object.entries(triggers).map(([name, when]) => [
        `trigger.${name}`,
        stringify([{ when, oncePer, send: ["bramble"] }], { lineWidth: 0 }),
      ]),
    ),
    subscriptions: [{ recipients: ["bramble"], triggers: Object.keys(triggers) }],
  };
}

/**
 * Values of the Argo CD chart: one replica of each component, Dex only with a login server, TLS
 * terminated by Traefik, and the admin password in a separate Secret. Few parallel operations and a
 * Git poll every three minutes keep the load low enough for a Pi that also runs other workloads.
 *
 * @see https://github.com/argoproj/argo-helm/tree/main/charts/argo-cd
 */
export function argoCdValues(settings: ArgoCdSettings) {
  const { domain, knownHosts = [], delivered, hasApps, notify } = settings;
  const login = settings.login && argoCdLogin(settings.login);
  const probes = {
    livenessProbe: { enabled: true, ...patientLiveness },
    readinessProbe: { enabled: true },
  };
  return {
    // The chart's policies would allow traffic that Bramble's policies block.
    global: { domain, networkPolicy: { create: false } },
    // The chart's cluster roles allow everything in the whole cluster.
    createClusterRoles: false,
    extraObjects: renderWatchRights(charts.argoCd.namespace, delivered, hasApps),
    configs: {
      params: {
        "server.insecure": true,
        "controller.status.processors": "5",
        "controller.operation.processors": "2",
        "controller.kubectl.parallelism.limit": "4",
        "reposerver.parallelism.limit": "2",
      },
      cm: {
        "timeout.reconciliation": "180s",
        "timeout.reconciliation.jitter": "30s",
        "resource.respectRBAC": "normal",
        "resource.customizations.health.PersistentVolumeClaim": claimHealth,
        ...(login && { "dex.config": login.dex }),
      },
      ...(login && { rbac: login.rbac }),
      ...(knownHosts.length > 0 && { ssh: { extraHosts: knownHosts.join("\n") } }),
      secret: { createSecret: false },
    },
    controller: {
      replicas: 1,
      resources: resources("50m", "160Mi", "768Mi"),
      // The annotation restarts the controller, which only checks at startup which kinds it may
      // watch.
      ...(hasApps && { podAnnotations: { "bramble.dev/delivers": "apps" } }),
    },
    server: {
      replicas: 1,
      livenessProbe: patientLiveness,
      resources: resources("10m", "64Mi", "256Mi"),
    },
    repoServer: {
      replicas: 1,
      livenessProbe: patientLiveness,
      automountServiceAccountToken: false,
      resources: resources("10m", "64Mi", "512Mi"),
      copyutil: { resources: resources("10m", "64Mi", "128Mi") },
    },
    applicationSet: { replicas: 1, ...probes, resources: resources("10m", "40Mi", "192Mi") },
    notifications: {
      ...probes,
      resources: resources("10m", "40Mi", "192Mi"),
      ...(notify && notificationValues(notify)),
    },
    redis: {
      ...probes,
      // The chart's own times for Redis are long enough.
      livenessProbe: { enabled: true },
      automountServiceAccountToken: false,
      resources: resources("10m", "16Mi", "96Mi"),
    },
    redisSecretInit: { resources: resources("10m", "24Mi", "96Mi") },
    dex: login ? { ...probes, resources: resources("10m", "32Mi", "128Mi") } : { enabled: false },
  };
}
