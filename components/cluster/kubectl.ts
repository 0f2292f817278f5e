import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withPrivateFolder } from "../remote/privateFolder";
import { run, type RunOptions } from "../shared/run";
import type { Api } from "./client.ts";

/** Runs kubectl against one cluster; rejects with kubectl's error message if it fails. */
export type Kubectl = (
  args: readonly string[],
  input?: string,
  options?: Pick<RunOptions, "input" | "onOutput" | "environment">,
) => Promise<string>;

export const clusterOptions = (kubeconfig: string, context?: string): string[] => [
  ...["--kubeconfig", kubeconfig],
  ...(context === undefined ? [] : ["--context", context]),
];

/** Returns a kubectl that uses the given kubeconfig file. */
export function kubectlWith(kubeconfig: string, context?: string): Kubectl {
  const common = clusterOptions(kubeconfig, context);
  return async (args, input, options) => {
    const { code, stdout, stderr } = await run("kubectl", [...common, ...args], {
      input,
      ...options,
    });
    if (code === 0) return stdout;
    // Without a connection, kubectl logs each attempt, and may say several times why it failed.
    const lines = stderr
      .replaceAll(/^[EIW]\d{4} .*\n/gm, "")
      .trim()
      .split("\n");
    const reason = [...new Set(lines)].join("\n");
    throw new Error(`kubectl ${args.slice(0, 3).join(" ")}: ${reason}`);
  };
}

/** Calls a function with the path of a kubeconfig. The file has mode 0600 and is deleted afterwards. */
export function withKubeconfigFile<T>(
  text: string,
  work: (path: string) => Promise<T>,
): Promise<T> {
  return withPrivateFolder((folder) => {
    const path = join(folder, "kubeconfig");
    writeFileSync(path, text, { mode: 0o600 });
    return work(path);
  });
}

/** The kubectl command for each HTTP method that `--raw` supports. */
const verbs: Readonly<Record<string, readonly string[]>> = {
  GET: ["get"],
  DELETE: ["delete"],
  POST: ["create", "--filename", "-"],
  PUT: ["replace", "--validate=false", "--filename", "-"],
};

/** The API of the cluster that a kubectl reaches. */
export function apiThrough(kubectl: Kubectl): Api {
  return async (path, method = "GET", body) => {
    const [verb = method, ...flags] = verbs[method] ?? [];
    const args = [verb, "--raw", path, ...flags, "--request-timeout=10s"];
    try {
      return await kubectl(args, body && JSON.stringify(body));
    } catch (error) {
      if (/\((NotFound|AlreadyExists|Conflict)\)/.test(String(error))) return undefined;
      throw error;
    }
  };
}
