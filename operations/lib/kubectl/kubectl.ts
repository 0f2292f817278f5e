import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { PassThrough } from "node:stream";
import { otherCluster, readUid, recordedUid } from "../../../components/cluster/identity";
import {
  apiThrough,
  clusterOptions,
  type Kubectl,
  kubectlWith,
  withKubeconfigFile,
} from "../../../components/cluster/kubectl";
import type { StoredObject } from "../../../components/cluster/objects";
import { isExpired, newerKubeconfig } from "../../../components/k3s/kubeconfig";
import { run } from "../../../components/shared/run";
import { localPath } from "../../../config/rules/localFiles";
import type { Config } from "../../../config/schema";
import { lookAtHosts } from "../inspect/hostStates";
import { readProviderKubeconfig, readConfigSecret, readSecretOutput } from "../secrets/read";
import { stackState } from "../pulumi/cli";
import { missingStack, NoCluster, requireDeployed } from "../pulumi/deployment";
import { answers } from "./answers";
import { whyNoCluster } from "./noCluster";
import { readDirectly } from "./reads";
import { askHost, type HostAccess, presentServers } from "../ssh/run";
import { readStackConfig } from "../stackFile/read";
import { ownSend } from "../../../components/cluster/api";

export { clusterOptions, type Kubectl, kubectlWith, type StoredObject };

/**
 * Returns the complete output of a command in a pod that has a shell. When a command ends, `kubectl
 * exec` can lose the output that is still on its way, even with exit code 0
 * (kubernetes/kubernetes#60140). So the shell prints an end marker, and keeps running until that
 * marker has arrived here.
 *
 * @param pod the pod and its options, as `kubectl exec` takes them.
 */
export async function wholeOutput(
  kubectl: Kubectl,
  pod: readonly string[],
  command: readonly string[],
): Promise<string> {
  const marker = randomUUID();
  const shell = ["sh", "-c", '"$@" && printf %s "$0" && cat >/dev/null', marker];
  const input = new PassThrough();
  let end = "";
  const onOutput = (part: string) => {
    end = (end + part).slice(-marker.length);
    if (end === marker) input.end();
  };
  const args = ["exec", "--stdin", ...pod, "--", ...shell, ...command];
  const text = await kubectl(args, undefined, { input, onOutput }).finally(() => input.end());
  if (!text.endsWith(marker)) {
    throw new Error(`kubectl exec ${pod.join(" ")}: the connection broke off: run again`);
  }
  return text.slice(0, -marker.length);
}

/** Runs kubectl attached to the terminal and returns its exit code. */
export type AttachedKubectl = (
  args: readonly string[],
  input?: AsyncIterable<string>,
) => Promise<number>;

/** Like {@link kubectlWith}, for interactive commands such as `logs --follow` and `exec`. */
export function attachedKubectl(kubeconfig: string, context?: string): AttachedKubectl {
  const common = clusterOptions(kubeconfig, context);
  return async (args, input) =>
    (await run("kubectl", [...common, ...args], { terminal: true, input })).code;
}

/** Reads a list, in the syntax of `kubectl get`: `getObjects(kubectl, "pods,services", "--all-namespaces")`. */
export async function getObjects<T = StoredObject>(
  kubectl: Kubectl,
  ...words: readonly string[]
): Promise<NoInfer<T>[]> {
  const objects = await readDirectly(kubectl, words);
  if (objects) return objects as T[];
  const text = await kubectl(["get", ...words, "--output", "json"]);
  return (JSON.parse(text) as { items: T[] }).items;
}

/** Lists the objects of a namespace by resource type, in kubectl syntax: `pods,services`. */
export function listObjects<T = StoredObject>(
  kubectl: Kubectl,
  kinds: string,
  namespace: string,
): Promise<NoInfer<T>[]> {
  return getObjects<T>(kubectl, kinds, "--namespace", namespace);
}

/** Reads one object, in the syntax of `kubectl get`; undefined if there is none. */
export async function findObject<T = StoredObject>(
  kubectl: Kubectl,
  ...words: readonly string[]
): Promise<NoInfer<T> | undefined> {
  const objects = await readDirectly(kubectl, words);
  if (objects) return objects[0] as T | undefined;
  const text = await kubectl(["get", ...words, "--ignore-not-found", "--output", "json"]);
  return text.trim() === "" ? undefined : (JSON.parse(text) as T);
}

/**
 * The reason that is recorded when a command reads the kubeconfig for its own use. `bramble log`
 * hides these records.
 */
export const toReachCluster = "to reach the cluster";

/** Reads the kubeconfig from the stack's secrets, outputs or state. The result is secret. */
async function kubeconfigText(stack: string, config: Config, directory: string): Promise<string> {
  const reading = { stack, directory, reason: toReachCluster };
  const text =
    config.cluster.source === "existing"
      ? await readConfigSecret("kubeconfig", reading).catch((error: unknown) => {
          throw missingStack(error);
        })
      : await readSecretOutput("kubeconfig", reading).catch(async (error: unknown) => {
          if (error instanceof NoCluster) throw error;
          const found = await readProviderKubeconfig(reading).catch(() => undefined);
          if (found === undefined) throw error;
          return found;
        });
  if (text.trim() === "") throw new Error(`stack ${stack} has no kubeconfig: run pulumi up first`);
  return config.cluster.source === "existing"
    ? text
    : validKubeconfig(text, { ...reading, config });
}

/**
 * Returns the stored admin kubeconfig. If its certificate expires soon because no `pulumi up` has
 * renewed it, fetches a newer one from a server.
 */
export async function validKubeconfig(stored: string, access: HostAccess): Promise<string> {
  const identity = process.env["BRAMBLE_IDENTITY"];
  const servers = presentServers(access.config);
  const text = await newerKubeconfig(stored, servers, async (host) => {
    const call = { host, script: "k3s-kubeconfig.sh", args: [], timeoutSeconds: 60 };
    const { code, stdout } = await askHost({ ...access, identity }, call);
    return code === 0 ? stdout : undefined;
  });
  if (isExpired(text)) throw new Error(expiredKubeconfig(access.stack));
  return text;
}

export const expiredKubeconfig = (stack: string): string =>
  `the kubeconfig of stack ${stack} has expired: run pulumi up, which renews it`;

async function requireAnswer(kubectl: Kubectl, access: HostAccess): Promise<void> {
  if (await answers(kubectl)) return;
  const { stack, config } = access;
  if (config.cluster.source === "k3s") {
    const identity = process.env["BRAMBLE_IDENTITY"];
    throw await whyNoCluster(access, await lookAtHosts({ ...access, identity }));
  }
  const kubeconfig = config.cluster.kubeconfigPath ?? "the secret kubeconfig";
  const fix = `check that the cluster runs, and that this machine reaches the server in ${kubeconfig}`;
  throw new NoCluster("down", `the Kubernetes API of stack ${stack} does not answer`, fix);
}

/** @throws Error if the kubeconfig of an existing cluster leads elsewhere than at the last run. */
async function requireSameCluster(
  kubectl: Kubectl,
  stack: string,
  config: Config,
  directory: string,
) {
  const state = await stackState(stack, directory).catch(missingStack);
  const recorded = state instanceof NoCluster ? undefined : recordedUid(state.resources);
  if (recorded === undefined) return;
  const refusal = otherCluster(
    recorded,
    await readUid(apiThrough(kubectl)),
    config.cluster.context,
  );
  if (refusal !== undefined) throw new Error(refusal);
}

/**
 * Calls a function with a client for a stack's cluster, and with the path of its kubeconfig. A
 * temporary file has mode 0600 and is deleted afterwards.
 *
 * @throws Error with one line and the next step if there is no cluster, if it does not answer, or
 *   if it is not the stack's.
 */
export async function withKubeconfig<T>(
  stack: string,
  config: Config,
  directory: string,
  work: (path: string, context: string | undefined, kubectl: Kubectl) => Promise<T>,
): Promise<T> {
  const { kubeconfigPath, context } = config.cluster;
  const reach = async (path: string) => {
    const kubectl = kubectlWith(path, context);
    await requireAnswer(kubectl, { stack, config, directory });
    if (config.cluster.source === "existing")
      await requireSameCluster(kubectl, stack, config, directory);
    const send = config.cluster.source === "k3s" ? ownSend(readFileSync(path, "utf8")) : undefined;
    return work(path, context, Object.assign(kubectl, { send }));
  };
  if (kubeconfigPath !== undefined) return reach(localPath(kubeconfigPath));
  return withKubeconfigFile(await kubeconfigText(stack, config, directory), reach);
}

/**
 * Throws unless the stack is deployed and its cluster answers. Commands that edit the stack file
 * and run `pulumi up` call this before they change anything.
 */
export async function requireCluster(stack: string, directory: string): Promise<void> {
  await requireDeployed(stack, directory);
  await withKubeconfig(stack, readStackConfig(stack, directory), directory, () =>
    Promise.resolve(),
  );
}

export function withKubectl<T>(
  stack: string,
  config: Config,
  directory: string,
  work: (kubectl: Kubectl) => Promise<T>,
): Promise<T> {
  return withKubeconfig(stack, config, directory, (_path, _context, kubectl) => work(kubectl));
}
