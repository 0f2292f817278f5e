import { spawnSync } from "node:child_process";
import type { meta } from "@pulumi/kubernetes/types/output";
import { parseState, type State, type StateResource } from "./state";
import type { Sparse } from "../shared/sparse";

export type Metadata = Sparse<meta.v1.ObjectMeta>;

/** The inputs that Bramble reads of a Kubernetes object, a Helm release, a command or a task. */
export interface Inputs {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: Metadata;
  readonly spec?: {
    readonly addresses?: readonly string[];
    readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string };
  };
  readonly name?: string;
  readonly namespace?: string;
  readonly chart?: string;
  readonly version?: string;
  readonly values?: object;
  readonly description?: string;
  readonly create?: string;
  readonly update?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly runs?: number;
  readonly edition?: number;
  readonly numbers?: Readonly<Record<string, number>>;
  readonly uid?: string;
}

interface Outputs {
  readonly metadata?: Metadata;
  readonly status?: { readonly revision?: number };
  readonly result?: string;
  /** That of a command. A secret one is an object. */
  readonly stdout?: unknown;
}

export type Recorded = StateResource<Inputs, Outputs>;

/** What Pulumi knows of earlier runs. */
export interface Past extends Omit<State<Recorded>, "text"> {
  /** The last run was not a complete, successful `up`, so some steps may have ended halfway. */
  readonly isIncomplete: boolean;
}

export const releaseType = "kubernetes:helm.sh/v3:Release";

/** Name of the provider of the stack's cluster. A user's code may have others, for other clusters. */
export const providerName = "cluster";

/**
 * `<kind> <namespace>/<name>` of an object or release in the stack's cluster; otherwise undefined.
 */
export function keyOf({ type, provider, inputs = {} }: Omit<Recorded, "urn">): string | undefined {
  const isElsewhere =
    provider !== undefined &&
    !provider.includes(`::pulumi:providers:kubernetes::${providerName}::`);
  if (!type.startsWith("kubernetes:") || isElsewhere) return undefined;
  const { kind = "Release", metadata = inputs } = inputs;
  // The user's code may leave namespace and name to Pulumi, or take them from outputs.
  const { namespace, name }: { namespace?: unknown; name?: unknown } = metadata;
  if (typeof name !== "string") return undefined;
  if (typeof namespace === "string") return `${kind} ${namespace}/${name}`;
  return namespace === undefined && type !== releaseType ? `${kind} ${name}` : undefined;
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** Whether a recorded input equals the wanted one. An encrypted value equals any scalar. */
export function isRecordedAs(recorded: unknown, wanted: unknown): boolean {
  // The provider records an object as the API server would, without its empty fields.
  if (recorded === undefined)
    return isObject(wanted)
      ? Object.values(wanted).every((one) => isRecordedAs(undefined, one))
      : !wanted;
  if (isObject(recorded) && "ciphertext" in recorded) return !isObject(wanted);
  if (!isObject(recorded) || !isObject(wanted)) return recorded === (wanted ?? null);
  return Object.keys({ ...recorded, ...wanted }).every((key) =>
    isRecordedAs(recorded[key], wanted[key]),
  );
}

/** An entry of `pulumi stack history`. */
interface Run {
  readonly kind: string;
  readonly result: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** The CLI records the names of a run's flags. */
const limitsRun = /^pulumi\.flag\.(target|exclude)/;

/**
 * Whether the last run was limited to some resources, or was no successful `up`.
 *
 * @param history the newest run first.
 */
export function isIncomplete(history: readonly Run[]): boolean {
  // Pulumi Cloud lists the current run too.
  const last = history.find(({ result }) => result !== "in-progress");
  if (last === undefined) return false;
  const isLimited = Object.keys(last.environment ?? {}).some((key) => limitsRun.test(key));
  return last.kind !== "update" || last.result !== "succeeded" || isLimited;
}

/** Reads the state and the history through the Pulumi CLI. That needs no lock. */
export function readPast(stack: string): Past {
  // Run both commands in parallel: the program registers nothing until it has both answers.
  const script = `ask() { pulumi stack "$@" --stack "$STACK" --non-interactive; }
    ask history --json --page-size 2 >&3 & ask export && wait $!`;
  const { status, error, output } = spawnSync("sh", ["-c", script], {
    env: { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1", STACK: stack },
    encoding: "utf8",
    maxBuffer: Infinity,
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  if (status !== 0) throw error ?? new Error(output[2] ?? "");
  const [, state, , history] = output;
  const { resources, pending } = parseState<Recorded>(state ?? "");
  return { resources, pending, isIncomplete: isIncomplete(JSON.parse(history ?? "") as Run[]) };
}
