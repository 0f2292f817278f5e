import { type MediaApp, mediaAppSettings } from "../../components/media/mediaSettings";
import type { MediaConfig } from "../../config/schema";
import type { Diagnosis } from "../lib/diagnosis/report";
import { type Kubectl, listObjects } from "../lib/kubectl/kubectl";
import type { Forward } from "../lib/kubectl/portForward";
import { messageOf } from "../lib/messageOf";
import { fail, ok, warn } from "../lib/diagnosis/check";

/** The address of an app, as reachable from this machine. */
export interface AppAddress {
  readonly app: string;
  readonly namespace: string;
  readonly port: number;
  /** Such as `http://10.69.1.156:7878`; undefined if the app has no address of its own. */
  readonly url: string | undefined;
  readonly health: MediaApp["row"]["health"];
}

/** Reaches a cluster: through its API, and through forwarded ports. */
export interface ClusterAccess {
  readonly kubectl: Kubectl;
  readonly forward: Forward;
}

const answerSeconds = 10;

/** Returns the addresses of the enabled apps, as reachable from this machine. */
export function appAddresses(media: MediaConfig): AppAddress[] {
  return mediaAppSettings(media).map(({ row: { name, ports, health }, spec: { address } }) => ({
    app: name,
    namespace: media.namespace,
    port: ports[0].number,
    url: address === undefined ? undefined : `http://${address}:${String(ports[0].number)}`,
    health,
  }));
}

/** Requests an app's health endpoint without an API key. @throws Error unless it is healthy. */
async function checkHealth(url: string, { health }: AppAddress): Promise<string> {
  const response = await fetch(`${url}${health.path}`, {
    redirect: "manual",
    signal: AbortSignal.timeout(answerSeconds * 1000),
  }).catch((error: unknown) => {
    const { cause, name } = error as { name: string; cause?: { code?: string } };
    throw new Error(`no answer: ${cause?.code ?? name}`);
  });
  const found = `HTTP ${String(response.status)} on ${health.path}`;
  if (!response.ok) throw new Error(found);
  return found;
}

/**
 * Forwards a port to an app that is ready. Readiness stands in for the health request, because
 * qBittorrent refuses every request through a forwarded port.
 */
async function forwardIfReady(
  { app, namespace, port }: AppAddress,
  access: ClusterAccess,
): Promise<string> {
  const deployments = await listObjects(access.kubectl, "deployments", namespace);
  const { status } = deployments.find(({ metadata }) => metadata.name === app) ?? {};
  if (!status?.["readyReplicas"]) throw new Error("no pod of it is ready");
  return access.forward(namespace, app, port);
}

/**
 * Checks that an app answers at its address or, if it has none, in the cluster. Also returns the
 * URL.
 */
export async function checkAddress(
  target: AppAddress,
  access: ClusterAccess | undefined,
): Promise<{ readonly finding: Diagnosis; readonly url?: string }> {
  const { app, namespace, url } = target;
  const row = { id: `${app}-address`, title: url === undefined ? app : `${app} ${url}` };
  try {
    if (url !== undefined) {
      return { url, finding: { ...row, ...ok(await checkHealth(url, target)) } };
    }
    if (access === undefined) {
      const found = "it has no address, and the cluster cannot be asked";
      return { finding: { ...row, state: "unknown", found } };
    }
    const forwarded = await forwardIfReady(target, access);
    const plexFix = "set media.apps.plex.address to a free address of a pool";
    const finding =
      app === "plex"
        ? warn("ready, but it has no address to offer to TVs and phones", plexFix)
        : ok("ready; it has no address of its own");
    return { url: forwarded, finding: { ...row, ...finding } };
  } catch (error) {
    const fix = `kubectl get pods,services --namespace ${namespace} --selector app.kubernetes.io/name=${app}`;
    return { finding: { ...row, ...fail(messageOf(error), fix) } };
  }
}
