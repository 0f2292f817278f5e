import { type Api, read } from "../cluster/api";
import { isPaused, type LiveApplication } from "./awaitApps";
import { applicationName, type Resumed, resumedAt } from "./renderApplication";

export const applicationPath = (namespace: string, name: string): string =>
  `/apis/argoproj.io/v1alpha1/namespaces/${namespace}/applications/${name}`;

/**
 * Reads what the Application must declare so that `pulumi up` resumes it. Pulumi applies an object
 * only when its inputs change. So the annotation {@link resumedAt} gets a new value whenever the
 * Application is paused, and keeps its value otherwise.
 */
export async function readPause(api: Api, namespace: string): Promise<Resumed> {
  const live = await read<LiveApplication>(api, applicationPath(namespace, applicationName));
  if (live === undefined) return {};
  const { metadata, spec } = live;
  const { automated } = spec.syncPolicy ?? {};
  return {
    at: isPaused({ spec }) ? String(metadata.generation) : metadata.annotations?.[resumedAt],
    hasSwitch: automated?.enabled !== undefined,
  };
}
