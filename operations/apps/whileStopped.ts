import { type Cluster, readDeployed } from "../../components/updates/deployed";
import { Stops } from "../../components/updates/Stops";
import type { Api } from "../../components/cluster/api";
import { apiThrough } from "../../components/cluster/kubectl";
import { Unavailable } from "../../components/cluster/patience.ts";
import { type Clock, realClock } from "../../components/cluster/waiting";
import type { Config } from "../../config/schema";
import type { Kubectl } from "../lib/kubectl/kubectl";
import type { RunRecorder } from "../lib/records/records";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { restorerNamespace } from "../../components/workloads/backups";
import { guardedStack } from "../../components/workloads/declaredApps";

/** A stack whose cluster a command has reached. */
export interface ReachedCluster extends Pick<StackTarget, "print"> {
  readonly config: Config;
  readonly kubectl: Kubectl;
  /** Default: that of `kubectl`. */
  readonly api?: Api | undefined;
  readonly clock?: Clock | undefined;
}

export function clusterOf(reached: ReachedCluster): Cluster {
  const { config, kubectl, print, clock = realClock } = reached;
  const tell = (line: string) => {
    print(`${line}\n`);
  };
  const { api = apiThrough(kubectl, { clock, tell }) } = reached;
  return { api, clock, tell, restorer: restorerNamespace(config) };
}

/** The cluster of a command, with its apps and their data. */
export async function deployedIn(reached: ReachedCluster) {
  const cluster = clusterOf(reached);
  return { cluster, ...(await readDeployed(cluster.api, guardedStack(reached.config))) };
}

/** What becomes of a restore that is in the ledger, and that its command could not finish. */
export const restorerFinishes = (apps: string, error?: unknown): string =>
  `the restorer finishes it${error instanceof Unavailable ? " when the cluster is back" : ""}, and then starts ${apps}`;

/** Stops apps, does work on their data, and starts them again. */
export async function whileStopped<T>(
  reached: ReachedCluster,
  names: readonly string[],
  { phase }: Pick<RunRecorder, "phase">,
  work: () => Promise<T>,
): Promise<T> {
  const { cluster, apps } = await deployedIn(reached);
  const stops = new Stops(cluster);
  const stopped = apps.filter(({ name }) => names.includes(name));
  const result = await stops.during(stopped, work);
  await phase(`start ${names.join(", ")}`, () => stops.start());
  return result;
}
