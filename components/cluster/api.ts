import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { parse } from "yaml";
import { type Api, apiAt } from "../backup/restorer/api.ts";

type Texts = Readonly<Record<string, string | undefined>>;

/** The API of a k3s cluster of Bramble, whose kubeconfig has one server and a client certificate. */
export function ownApi(kubeconfig: string): Api {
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
  return apiAt(() => ({ host, port, timeout: 10_000, ...credentials }));
}

/** kubectl's commands for the methods that it can send as they are. */
const verbs: Readonly<Record<string, readonly string[]>> = {
  GET: ["get"],
  DELETE: ["delete"],
  POST: ["create", "--filename", "-"],
  PUT: ["replace", "--validate=false", "--filename", "-"],
};

/** The API of any other cluster: kubectl knows all the ways to log in. */
export function foreignApi(kubeconfig: string, context = ""): Api {
  // Standard input has the body in its first line, then the kubeconfig.
  const script = `f=$(mktemp) && trap 'rm -f "$f"' EXIT && IFS= read -r body && cat >"$f" &&
    printf %s "$body" | kubectl --kubeconfig "$f" "$@"`;
  return async (path, method = "GET", body) => {
    const words = ["--context", context, "--request-timeout=10s", ...(verbs[method] ?? [method])];
    const running = promisify(execFile)("sh", ["-c", script, "sh", ...words, "--raw", path], {
      maxBuffer: Infinity,
    });
    running.child.stdin?.end(`${body ? JSON.stringify(body) : ""}\n${kubeconfig}`);
    try {
      return (await running).stdout;
    } catch (error) {
      const { stderr = "" } = error as { stderr?: string };
      if (/\((NotFound|AlreadyExists|Conflict)\)/.test(stderr)) return undefined;
      throw new Error(stderr.trim(), { cause: error });
    }
  };
}

/** An object; undefined if there is none. */
export async function read<T>(api: Api, path: string): Promise<T | undefined> {
  const text = await api(path);
  return text === undefined ? undefined : (JSON.parse(text) as T);
}

/** The items of a list; none if the cluster does not know their kind. */
export async function list<T>(api: Api, path: string): Promise<T[]> {
  return (await read<{ items?: T[] }>(api, path))?.items ?? [];
}
