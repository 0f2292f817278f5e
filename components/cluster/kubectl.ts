import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withPrivateFolder } from "../remote/privateFolder";
import { run, type RunOptions } from "../shared/run";
import type { Api } from "./client.ts";
import { transientIn } from "./goErrors";
import { outlasting, type PatienceOptions, patient, type Send } from "./patience.ts";

/** Runs kubectl against one cluster; rejects with kubectl's error message if it fails. */
export interface Kubectl {
  (
    args: readonly string[],
    input?: string,
    options?: Pick<RunOptions, "input" | "onOutput" | "environment">,
  ): Promise<string>;
  /** Calls the API of the same cluster without a process. Unset if only kubectl can log in there. */
  readonly send?: Send | undefined;
}

export const clusterOptions = (kubeconfig: string, context?: string): string[] => [
  ...["--kubeconfig", kubeconfig],
  ...(context === undefined ? [] : ["--context", context]),
];

/** Commands that would wait for ever for an API server that hangs. Others have their own limit. */
const shortCommands = /^(get|create|patch|annotate|label|api-resources|certificate)$/;

/** kubectl's own errors from before it starts a command in a pod. */
const beforeExec =
  /^(Unable to connect to the server|The connection to the server|Error from server)/;

/** Without a connection, kubectl logs each attempt, and may say several times why it failed. */
const reasonsIn = (stderr: string): string[] => [
  ...new Set(
    stderr
      .replaceAll(/^[EIW]\d{4} .*\n/gm, "")
      .trim()
      .split("\n"),
  ),
];

/** Whether a repeated command has failed only because its earlier try had succeeded. */
function wasDone(verb: string, reasons: readonly string[]): boolean {
  const mark = { create: "already exists", delete: "(NotFound)" }[verb];
  const errors = reasons.filter((line) => !line.startsWith("Warning: "));
  return mark !== undefined && errors.length > 0 && errors.every((line) => line.includes(mark));
}

/**
 * Returns a kubectl that uses the given kubeconfig file, and outlasts an outage of the API. Give a
 * new object its name: with `generateName`, a repeated `create` would make a second one.
 */
export function kubectlWith(
  kubeconfig: string,
  context?: string,
  patience?: PatienceOptions,
): Kubectl {
  const common = clusterOptions(kubeconfig, context);
  const outlast = outlasting(patience);
  return (args, input, options) =>
    outlast(async (_seconds, isRepeat) => {
      // `apiThrough` repeats its raw calls itself, because it can tell whether a write has arrived.
      const [verb = "", isRaw] = [args[0], args[1] === "--raw"];
      const limit = shortCommands.test(verb) && !isRaw ? ["--request-timeout=60s"] : [];
      const words = [...common, ...args, ...limit];
      const { code, stdout, stderr } = await run("kubectl", words, { input, ...options });
      const reasons = reasonsIn(stderr);
      if (code === 0 || (isRepeat && wasDone(verb, reasons))) return stdout;
      const reason = reasons.join("\n");
      const isStream = verb === "exec" || verb === "port-forward";
      const hasRun = isStream && (stdout !== "" || !beforeExec.test(reason));
      const isRepeatable = !isRaw && !hasRun && typeof options?.input !== "object";
      // Of several objects, one may be refused. That needs its message, and no other try.
      const isRefused = /is invalid|denied the request/.test(reason);
      const fault = isRepeatable && !isRefused ? transientIn(reason) : undefined;
      throw (
        fault ?? new Error(`kubectl ${args.slice(0, 3).join(" ")}: ${reason}`, { cause: reason })
      );
    });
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

/** Calls the API through a kubectl, with one try. */
export function sendThrough(kubectl: Kubectl): Send {
  return async (path, method, body, seconds) => {
    const [verb = method, ...flags] = verbs[method] ?? [];
    const args = [verb, "--raw", path, ...flags, `--request-timeout=${seconds}s`];
    try {
      return await kubectl(args, body && JSON.stringify(body));
    } catch (error) {
      const { message, cause = message } = error as Error;
      if (/\((NotFound|AlreadyExists|Conflict)\)/.test(message)) return undefined;
      throw transientIn(String(cause)) ?? error;
    }
  };
}

/** The API of the cluster that a kubectl reaches, by Bramble's own client where that can log in. */
export const apiThrough = (kubectl: Kubectl, patience?: PatienceOptions): Api =>
  patient(kubectl.send ?? sendThrough(kubectl), patience);
