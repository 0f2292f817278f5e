import type { apps } from "@pulumi/kubernetes/types/output";
import { services } from "../../catalogue/services";
import { appsNamespace } from "../../components/app/ownAppSpec";
import { applicationName } from "../../components/gitops/renderApplication";
import { applicationOf } from "../../components/gitops/renderAppsDelivery";
import { ownReleases } from "../../config/releases";
import type { Config } from "../../config/schema";
import { whilePaused } from "../gitops/applications";
import { awaitPodsGone } from "../lib/jobs";
import type { StoredObject } from "../lib/kubectl";
import type { RunRecorder } from "../lib/records";
import { mediaAppNames } from "../../components/media/mediaApps";
import type { AppConfigsContext } from "./backup";
import { awaitReleaseStarted, replicasNote, whileReleaseStopped } from "./stopRelease";

/** Namespace of an app. Hydra and Valkey have one as well. */
function homeOf({ apps, media }: Config, app: string): string {
  if (app === "hydra" || app === "valkey") return services[app].pods.namespace;
  const isMedia = !(app in apps) && mediaAppNames.some((name) => name === app);
  return isMedia ? media.namespace : appsNamespace;
}

const releaseOf = (config: Config, app: string) =>
  ownReleases(config).find(({ name }) => name === app);

async function scaledDown<T>(
  context: AppConfigsContext,
  app: string,
  recorder: RunRecorder,
  work: () => Promise<T>,
): Promise<T> {
  const { kubectl, config } = context;
  const { phase } = recorder;
  const namespace = homeOf(config, app);
  const here = ["--namespace", namespace];
  const isScheduled = config.apps[app]?.schedule !== undefined;
  const workload = `${isScheduled ? "cronjob" : "deployment"}/${app}`;
  const text = await kubectl(["get", workload, ...here, "--ignore-not-found", "--output", "json"]);
  // Pulumi creates it only once it has its database.
  if (text.trim() === "") return work();
  const { spec, metadata } = JSON.parse(text) as StoredObject;
  // An adopted app has labels of its own.
  const { selector }: Partial<apps.v1.DeploymentSpec> = spec ?? {};
  // The canary has the same volumes and databases.
  const canary = `${app}-canary`;
  const find = ["get", "deployment", canary, ...here, "--ignore-not-found", "--output", "name"];
  const isTried = app in config.apps && (await kubectl(find)).trim() !== "";
  const stopped = () => (isTried ? scaledDown(context, canary, recorder, work) : work());
  // An interrupted run leaves the app at zero replicas, with the original number in an annotation.
  const replicas = metadata.annotations?.[replicasNote] ?? JSON.stringify(spec?.["replicas"] ?? 1);
  const scaleTo = (count: string) =>
    isScheduled
      ? kubectl(["patch", workload, ...here, "-p", `{"spec":{"suspend":${String(count === "0")}}}`])
      : kubectl(["scale", workload, ...here, `--replicas=${count}`]);
  await kubectl(["annotate", workload, ...here, "--overwrite", `${replicasNote}=${replicas}`]);
  try {
    await phase(`stop ${app}`, async () => {
      await scaleTo("0");
      await awaitPodsGone(kubectl, namespace, app, selector?.matchLabels);
    });
    return await stopped();
  } finally {
    await phase(`start ${app}`, async () => {
      await scaleTo(replicas);
      await kubectl(["annotate", workload, ...here, `${replicasNote}-`]);
    });
  }
}

/** Stops apps while their data is in use, and always starts them again. */
export function whileStopped<T>(
  context: AppConfigsContext,
  [app, ...others]: readonly string[],
  recorder: RunRecorder,
  work: () => Promise<T>,
): Promise<T> {
  if (app === undefined) return work();
  const { config } = context;
  const rest = () => whileStopped(context, others, recorder, work);
  const release = releaseOf(config, app);
  if (release) return whileReleaseStopped(context.kubectl, release, recorder, rest);
  const stopped = () => scaledDown(context, app, recorder, rest);
  const { by, apps } = config.delivery;
  if (Object.hasOwn(config.apps, app))
    return apps === "argocd" ? whilePaused(context, applicationOf(app), stopped) : stopped();
  const isDelivered = by === "argocd" && homeOf(config, app) === config.media.namespace;
  return isDelivered ? whilePaused(context, applicationName, stopped) : stopped();
}

export async function awaitStarted(
  { config, kubectl }: AppConfigsContext,
  app: string,
): Promise<void> {
  const release = releaseOf(config, app);
  if (release) return awaitReleaseStarted(kubectl, release);
  if (config.apps[app]?.schedule !== undefined) return;
  const deployment = [`deployment/${app}`, "--namespace", homeOf(config, app)];
  if ((await kubectl(["get", ...deployment, "--ignore-not-found", "--output", "name"])) === "")
    return;
  await kubectl(["rollout", "status", ...deployment, "--timeout=10m"]);
}
