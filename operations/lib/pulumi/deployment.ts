import { stackState } from "./cli";
import { fullStackName } from "./stackName";

/** Why a stack has no cluster to talk to, and what to do next. */
export class NoCluster extends Error {
  constructor(
    readonly state: "not deployed" | "off" | "down",
    readonly found: string,
    readonly fix: string,
  ) {
    super(`${found}: ${fix}`);
  }
}

/** Whether an error says that nothing of a stack runs, so that no further check can pass. */
export const runsNothing = (error: unknown): error is NoCluster =>
  error instanceof NoCluster && error.state !== "down";

/** Converts Pulumi's error `no stack named …` to {@link NoCluster}. Throws any other error. */
export function missingStack(error: unknown): NoCluster {
  const [, found, fix] = /^Error: (no stack named '.*' found): (.*)/.exec(String(error)) ?? [];
  if (found === undefined || fix === undefined) throw error;
  return new NoCluster("not deployed", found, `${fix}, then pulumi up`);
}

/**
 * Checks in Pulumi's state whether the stack has a cluster. That needs no passphrase.
 *
 * @returns the reason if it has none, otherwise undefined.
 * @throws Error with one line if the state cannot be read.
 */
export function whyNotDeployed(stack: string, directory: string): Promise<NoCluster | undefined> {
  return stackState(stack, directory).then(({ resources }) => {
    const hasCluster = resources.some(
      ({ type, outputs }) =>
        type === "pulumi:providers:kubernetes" ||
        (type === "pulumi:pulumi:Stack" && outputs?.["kubeconfig"] !== undefined),
    );
    if (hasCluster) return undefined;
    const fix = `run pulumi up -s ${fullStackName(stack)}`;
    return new NoCluster("not deployed", `stack ${stack} is not deployed`, fix);
  }, missingStack);
}

/** @throws Error with one line unless Pulumi's state has a cluster. */
export async function requireDeployed(stack: string, directory: string): Promise<void> {
  const reason = await whyNotDeployed(stack, directory);
  if (reason !== undefined) throw reason;
}
