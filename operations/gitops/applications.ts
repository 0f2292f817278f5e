import { isPaused, type LiveApplication } from "../../components/gitops/awaitApps";
import { appLabel, applicationSetOf, automated } from "../../components/gitops/renderAppsDelivery";
import { argoCdNamespace, automatedNote } from "../../components/gitops/renderApplication";
import type { Config } from "../../config/schema";
import { type Kubectl, listObjects } from "../lib/kubectl/kubectl";

const kind = "applications.argoproj.io";

export interface ArgoCd {
  readonly config: Config;
  readonly kubectl: Kubectl;
}

const inNamespace = ({ config }: ArgoCd) => ["--namespace", argoCdNamespace(config)];

function patch(argo: ArgoCd, name: string, changes: object): Promise<string> {
  const merge = ["--type", "merge", "--patch", JSON.stringify(changes)];
  return argo.kubectl(["patch", kind, name, ...inNamespace(argo), ...merge]);
}

const syncing = (value: unknown, annotations: object) => ({
  metadata: { annotations },
  spec: { syncPolicy: { automated: value } },
});

/** Pauses an Application until {@link resumeApps}. A sync that is under way ends as well. */
export async function pause(argo: ArgoCd, name: string): Promise<void> {
  const get = ["get", kind, name, ...inNamespace(argo), "--output", "json"];
  await patch(argo, name, syncing(null, { [automatedNote]: null }));
  const { status } = JSON.parse(await argo.kubectl(get)) as LiveApplication;
  if (status?.operationState?.phase !== "Running") return;
  await patch(argo, name, { status: { operationState: { phase: "Terminating" } } });
}

async function ownApplications({ config, kubectl }: ArgoCd): Promise<LiveApplication[]> {
  const all = await listObjects<LiveApplication>(kubectl, kind, argoCdNamespace(config));
  return all.filter(({ metadata }) => Object.hasOwn({ ...metadata.labels }, appLabel));
}

/**
 * Resumes the user's paused Applications. Each is refreshed from Git first, or Argo CD would deploy
 * the version that was rolled back again.
 */
export async function resumeApps(argo: ArgoCd): Promise<void> {
  const annotations = { [automatedNote]: null, "argocd.argoproj.io/refresh": "normal" };
  for (const { metadata } of (await ownApplications(argo)).filter(isPaused))
    await patch(argo, metadata.name, syncing({ ...automated, enabled: null }, annotations));
}

/** Deletes the ApplicationSet and its Applications, and nothing that they have deployed. */
export async function dismissApps(argo: ArgoCd): Promise<void> {
  const { config, kubectl } = argo;
  const set = ["applicationsets.argoproj.io", applicationSetOf(config.cluster.name)];
  await kubectl(["delete", ...set, ...inNamespace(argo), "--cascade=orphan", "--ignore-not-found"]);
  for (const { metadata } of await ownApplications(argo)) {
    await patch(argo, metadata.name, { metadata: { finalizers: null } });
    await kubectl(["delete", kind, metadata.name, ...inNamespace(argo), "--ignore-not-found"]);
  }
}
