// Answers the usual forms of `kubectl get` with Bramble's own client, which needs no process.
import { parseArgs } from "node:util";
import { read } from "../../../components/cluster/api";
import { apiThrough, type Kubectl } from "../../../components/cluster/kubectl";
import type { StoredObject } from "../../../components/cluster/objects";

const kindsIn = (apiVersion: string, isNamespaced: boolean, ...names: string[]) =>
  names.map((kind) => {
    const singular = kind.toLowerCase();
    const plural = singular + (singular.endsWith("s") ? "es" : "s");
    return { apiVersion, kind, singular, plural, isNamespaced };
  });

/** kubectl asks the cluster about all other kinds, such as those of a chart. */
const builtInKinds = [
  ...kindsIn("v1", false, "Namespace", "Node", "PersistentVolume"),
  ...kindsIn("v1", true, "ConfigMap", "Event", "PersistentVolumeClaim", "Pod", "Secret", "Service"),
  ...kindsIn("apps/v1", true, "DaemonSet", "Deployment", "StatefulSet"),
  ...kindsIn("batch/v1", true, "CronJob", "Job"),
  ...kindsIn("storage.k8s.io/v1", false, "StorageClass"),
];

const options = {
  namespace: { type: "string" },
  "all-namespaces": { type: "boolean" },
  selector: { type: "string" },
  "field-selector": { type: "string" },
} as const;

/** The requests for the words after `kubectl get`. Undefined if only kubectl understands them. */
function requestsFor(words: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...words],
    options,
    allowPositionals: true,
    strict: false,
  });
  const [types = "", name, ...others] = positionals.flatMap((word) => word.split("/"));
  if (others.length > 0 || Object.keys(values).some((one) => !(one in options))) return undefined;
  const { namespace, selector, "field-selector": fields } = values;
  const query = new URLSearchParams({
    ...(typeof selector === "string" && { labelSelector: selector }),
    ...(typeof fields === "string" && { fieldSelector: fields }),
  });
  const requests = types.split(",").map((type) => {
    const known = builtInKinds.find(({ singular, plural }) => [singular, plural].includes(type));
    if (known === undefined) return undefined;
    const { apiVersion, kind, plural, isNamespaced } = known;
    const isLocal = isNamespaced && values["all-namespaces"] !== true;
    // The kubeconfig may name a default namespace.
    if (isLocal && typeof namespace !== "string") return undefined;
    const steps = [
      ...(isLocal ? ["namespaces", String(namespace)] : []),
      plural,
      name ?? [],
    ].flat();
    const group = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}`;
    const path = `${group}/${steps.map(encodeURIComponent).join("/")}`;
    return { apiVersion, kind, path: query.size > 0 ? `${path}?${query.toString()}` : path };
  });
  return requests.every((one) => one !== undefined) ? requests : undefined;
}

/**
 * Reads the objects that `kubectl get <words>` prints. An object that does not exist is left out.
 *
 * @returns undefined if this read or this cluster needs kubectl.
 */
export async function readDirectly(
  kubectl: Kubectl,
  words: readonly string[],
): Promise<StoredObject[] | undefined> {
  const requests = kubectl.send && requestsFor(words);
  if (requests === undefined) return undefined;
  const api = apiThrough(kubectl);
  const answers = requests.map(async ({ apiVersion, kind, path }) => {
    const answer = await read<StoredObject & { items?: StoredObject[] }>(api, path);
    const objects = answer === undefined ? [] : (answer.items ?? [answer]);
    // The items of a list have no kind of their own.
    return objects.map((one) => ({ ...one, apiVersion, kind }));
  });
  return (await Promise.all(answers)).flat();
}
