import { spawnSync } from "node:child_process";
import type { meta } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../rollout/pods";

export type Metadata = Sparse<meta.v1.ObjectMeta>;

/** The fields of a Kubernetes object, a Helm release or a command that are read here. */
export interface Inputs {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: Metadata;
  readonly spec?: {
    readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string };
  };
  readonly name?: string;
  readonly namespace?: string;
  readonly version?: string;
  readonly values?: object;
  readonly description?: string;
  readonly create?: string;
  readonly update?: string;
}

/** A resource in Pulumi's state. */
export interface Recorded {
  readonly urn: string;
  readonly type: string;
  /** URN and ID of its provider. */
  readonly provider?: string;
  readonly inputs?: Inputs;
  readonly outputs?: {
    readonly metadata?: Metadata;
    readonly status?: { readonly revision?: number };
  };
  readonly retainOnDelete?: boolean;
  /** It was deleted for a replacement, which Pulumi still creates. */
  readonly pendingReplacement?: boolean;
}

/** What Pulumi knows of earlier runs. */
export interface Past {
  /** Each after those that it depends on. */
  readonly resources: readonly Recorded[];
  /** Steps whose end was never recorded, because the CLI was killed. */
  readonly pending: readonly { readonly type: string; readonly resource: Recorded }[];
  /** The last run was cancelled or has failed: its last steps may have changed something. */
  readonly hasFailed: boolean;
  /** Reads the resources again, with their secrets. */
  readonly revealed: () => readonly Recorded[];
}

export const releaseType = "kubernetes:helm.sh/v3:Release";

/** Name of the provider of the stack's cluster. A user's code may have others, for other clusters. */
export const providerName = "cluster";

/** Names what a resource stands for in the stack's cluster; undefined for other resources. */
export function keyOf({ type, provider, inputs = {} }: Omit<Recorded, "urn">): string | undefined {
  const isElsewhere =
    provider !== undefined &&
    !provider.includes(`::pulumi:providers:kubernetes::${providerName}::`);
  if (!type.startsWith("kubernetes:") || isElsewhere) return undefined;
  const { kind = "Release", metadata = inputs } = inputs;
  // A user's code may leave these to Pulumi, or take them from outputs.
  const { namespace, name }: { namespace?: unknown; name?: unknown } = metadata;
  if (typeof name !== "string") return undefined;
  if (typeof namespace === "string") return `${kind} ${namespace}/${name}`;
  return namespace === undefined && type !== releaseType ? `${kind} ${name}` : undefined;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** Whether the state has an input as it is wanted. An encrypted word counts as the same. */
export function isRecordedAs(recorded: unknown, wanted: unknown): boolean {
  // The provider records an object as the API would: without what is empty.
  if (recorded === undefined)
    return isObject(wanted)
      ? Object.values(wanted).every((one) => isRecordedAs(undefined, one))
      : !wanted;
  if (isObject(recorded) && "ciphertext" in recorded) return !isObject(wanted);
  if (!isObject(recorded) || !isObject(wanted)) return (recorded ?? null) === (wanted ?? null);
  return Object.keys({ ...recorded, ...wanted }).every((key) =>
    isRecordedAs(recorded[key], wanted[key]),
  );
}

/** Runs a script in which `ask` is `pulumi stack`. Returns what it writes to descriptors 1 and 3. */
function asking(stack: string, script: string): [string, string] {
  const ask = 'ask() { pulumi stack "$@" --stack "$STACK" --non-interactive; }';
  const { status, error, output } = spawnSync("sh", ["-c", `${ask}; ${script}`], {
    env: { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1", STACK: stack },
    encoding: "utf8",
    maxBuffer: Infinity,
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  if (status !== 0) throw error ?? new Error(output[2] ?? "");
  return [output[1] ?? "", output[3] ?? ""];
}

interface Exported {
  readonly deployment?: { resources?: Recorded[]; pending_operations?: Past["pending"] };
}

/** A secret is an object with its value as JSON in `plaintext`. */
const reveal = (_key: string, value: { plaintext?: unknown } | null): unknown =>
  typeof value?.plaintext === "string" ? JSON.parse(value.plaintext, reveal) : value;

/** Asks the CLI that runs the program. Reading needs no lock. */
export function readPast(stack: string): Past {
  // Side by side, since the program registers nothing until it has both.
  const [state, runs] = asking(
    stack,
    "ask history --json --page-size 2 >&3 & ask export && wait $!",
  );
  const { resources = [], pending_operations: pending = [] } =
    (JSON.parse(state) as Exported).deployment ?? {};
  const history = JSON.parse(runs) as { result: string }[];
  // Pulumi Cloud lists the current run too.
  const last = history.find(({ result }) => result !== "in-progress");
  return {
    resources,
    pending,
    hasFailed: last !== undefined && last.result !== "succeeded",
    revealed: () => {
      const [open] = asking(stack, "ask export --show-secrets");
      return (JSON.parse(open, reveal) as Exported).deployment?.resources ?? [];
    },
  };
}
