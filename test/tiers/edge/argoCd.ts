import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { charts } from "../../../catalogue/charts";
import { writeChart } from "../../../lab/charts/archive";
import { argoCdDefinitions } from "../../../lab/charts/charts";
import { installArgoCd } from "../../../lab/conda";
import { labFolder } from "../../../lab/folders";
import { startService } from "../../../lab/services";
import { kubectl, lab } from "./stack";

const namespace = "argocd";
const accounts = ["application-controller", "applicationset-controller"].map(
  (one) => `argocd-${one}`,
);
const labels = { "app.kubernetes.io/part-of": "argocd" };
const rbac = "rbac.authorization.k8s.io";

/**
 * Adds a STAND-IN for Argo CD's chart, which is in no package, to a copy of the lab's charts. It has the
 * kinds, the settings, the rights in its own namespace and Bramble's `extraObjects`, and starts nothing.
 */
export async function withArgoCdChart(mirror: string): Promise<string> {
  const folder = join(labFolder(lab), "charts");
  cpSync(mirror, folder, { recursive: true });
  const objects = [
    ...accounts.map((name) => ({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name } })),
    {
      apiVersion: `${rbac}/v1`,
      kind: "RoleBinding",
      metadata: { name: "own" },
      roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "cluster-admin" },
      subjects: accounts.map((name) => ({ kind: "ServiceAccount", name, namespace })),
    },
  ];
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "argocd-cm", labels } };
  await writeChart(folder, charts.argoCd, {
    ...argoCdDefinitions,
    "templates/own.yaml": objects.map((one) => stringify(one)).join("---\n"),
    "templates/settings.yaml": `${stringify(settings)}data: {{ toJson .Values.configs.cm }}\n`,
    // As the real chart's argocd-notifications-secret.yaml, with its defaults.
    "values.yaml": "notifications: { secret: { create: true, name: argocd-notifications-secret } }",
    "templates/notifications.yaml": `{{ with .Values.notifications.secret }}{{ if .create }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
{{ end }}{{ end }}`,
    "templates/extra.yaml": "{{ range .Values.extraObjects }}\n---\n{{ toJson . }}\n{{ end }}\n",
  });
  return folder;
}

async function kubeconfigOf(account: string): Promise<string> {
  const token = await kubectl(`create token --namespace ${namespace} ${account} --duration 2h`);
  const cluster = { server: "https://10.77.0.11:6443", "insecure-skip-tls-verify": true };
  const file = join(labFolder(lab), `${account}.yaml`);
  const context = { cluster: "lab", user: "lab", namespace };
  const content = {
    clusters: [{ name: "lab", cluster }],
    users: [{ name: "lab", user: { token } }],
    contexts: [{ name: "lab", context }],
    "current-context": "lab",
  };
  writeFileSync(file, stringify(content), { mode: 0o600 });
  return file;
}

/** Starts the real Argo CD beside the cluster, with the rights of its ServiceAccounts. */
export async function startArgoCd(): Promise<void> {
  const programs = await installArgoCd();
  const redis = [join(programs, "redis-server"), "--bind", "127.0.0.1", "--save", ""];
  await startService(lab, "redis", redis);
  const start = async (name: string, ...args: string[]) => {
    const variables = {
      PATH: `${programs}:${process.env["PATH"] ?? ""}`,
      // Without a home, Argo CD's kubectl writes its cache into the clone.
      HOME: labFolder(lab),
      TMPDIR: labFolder(lab),
      ARGOCD_BINARY_NAME: name,
      ARGOCD_FAKE_IN_CLUSTER: "true",
      ARGOCD_GPG_ENABLED: "false",
      ARGOCD_APPLICATIONSET_CONTROLLER_REQUEUE_AFTER: "5s",
      ...(accounts.includes(name) && { KUBECONFIG: await kubeconfigOf(name) }),
    };
    const set = Object.entries(variables).map((pair) => pair.join("="));
    await startService(lab, name, ["env", "-i", ...set, "argocd", ...args]);
  };
  const [cache, repo] = [["--redis", "127.0.0.1:6379"], "127.0.0.1:8081"] as const;
  await start("argocd-repo-server", ...cache, "--disable-tls", "--revision-cache-expiration", "3s");
  await start(
    "argocd-application-controller",
    ...[...cache, "--repo-server", repo, "--repo-server-plaintext"],
    ...["--app-resync", "10", "--app-resync-jitter", "0"],
  );
  await start(
    "argocd-applicationset-controller",
    ...["--argocd-repo-server", repo, "--repo-server-plaintext", "--probe-addr", "127.0.0.1:8091"],
  );
}
