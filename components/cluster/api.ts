import { parse } from "yaml";
import { type Api, sendTo } from "./client.ts";
import { apiThrough, kubectlWith, withKubeconfigFile } from "./kubectl";
import { type PatienceOptions, patient, type Send } from "./patience.ts";
import { until, type Watch } from "./waiting";

export type { Api };

type Texts = Readonly<Record<string, string | undefined>>;

function accessIn(kubeconfig: string) {
  const { clusters, users } = parse(kubeconfig) as {
    clusters: [{ cluster: Texts }];
    users: [{ user: Texts }];
  };
  const fields = { ...clusters[0].cluster, ...users[0].user };
  const data = (name: string) => Buffer.from(fields[`${name}-data`] ?? "", "base64");
  const { hostname: host, port } = new URL(fields["server"] ?? "");
  const credentials = {
    ca: data("certificate-authority"),
    cert: data("client-certificate"),
    key: data("client-key"),
  };
  return { host, port, ...credentials };
}

/**
 * Calls a k3s cluster of Bramble, whose kubeconfig has one server and a client certificate. It reads
 * that at the first call, because many commands make none.
 */
export function ownSend(kubeconfig: string): Send {
  let access: ReturnType<typeof accessIn> | undefined;
  return sendTo(() => (access ??= accessIn(kubeconfig)));
}

export const ownApi = (kubeconfig: string, patience?: PatienceOptions): Api =>
  patient(ownSend(kubeconfig), patience);

/** The API of any other cluster: kubectl knows all the ways to log in. */
export function foreignApi(kubeconfig: string, context?: string, patience?: PatienceOptions): Api {
  // A credential plugin sees the same variables as under the Kubernetes provider.
  const options = { environment: process.env };
  return apiThrough(
    (args, input) =>
      withKubeconfigFile(kubeconfig, (path) => kubectlWith(path, context)(args, input, options)),
    patience,
  );
}

/** Reads an object. Returns undefined if it does not exist. */
export async function read<T>(api: Api, path: string): Promise<T | undefined> {
  const text = await api(path);
  return text === undefined ? undefined : (JSON.parse(text) as T);
}

/** The items of a list; none if the cluster does not know their kind. */
export async function list<T>(api: Api, path: string): Promise<T[]> {
  return (await read<{ items?: T[] }>(api, path))?.items ?? [];
}

/** Write as the field manager `kubectl`, whose fields the provider takes over at its next apply. */
const asKubectl = "?fieldManager=kubectl";

/** @returns false if the object exists already, or if its namespace does not. */
export const create = async (api: Api, list: string, object: object): Promise<boolean> =>
  (await api(list + asKubectl, "POST", object)) !== undefined;

/**
 * Edits an object, and repeats the edit after a conflict. It uses PUT, because an existing cluster
 * is reached through kubectl, which cannot send a raw PATCH.
 *
 * @returns whether the object exists.
 */
export async function change<T>(watch: Watch, path: string, edit: (live: T) => T & object) {
  const seen = { exists: false };
  await until(watch, `changing ${path}`, async () => {
    const live = await read<T>(watch.api, path);
    seen.exists = live !== undefined;
    const isDone = !live || (await watch.api(path + asKubectl, "PUT", edit(live)));
    return isDone ? [] : [{ line: `${path} keeps changing`, patience: 30 }];
  });
  return seen.exists;
}
