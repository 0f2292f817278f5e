import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { parse } from "yaml";
import { type Api, apiAt } from "./restorer/api.ts";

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

/** Reads the API of any other cluster: kubectl knows all the ways to log in. */
export function foreignApi(kubeconfig: string, context = ""): Api {
  const script =
    'f=$(mktemp) && trap \'rm -f "$f"\' EXIT && cat >"$f" && kubectl --kubeconfig "$f" "$@"';
  return async (path) => {
    const words = ["--context", context, "--request-timeout=10s", "get", "--raw", path];
    const running = promisify(execFile)("sh", ["-c", script, "sh", ...words], {
      maxBuffer: Infinity,
    });
    running.child.stdin?.end(kubeconfig);
    try {
      return (await running).stdout;
    } catch (error) {
      const { stderr = "" } = error as { stderr?: string };
      if (stderr.includes("(NotFound)")) return undefined;
      throw new Error(stderr.trim(), { cause: error });
    }
  };
}
