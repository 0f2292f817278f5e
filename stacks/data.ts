import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { foreignApi, ownApi } from "../components/backup/clusterApi";
import { awaitData, compareData, type Observed, reportData } from "../components/backup/observe";
import { databaseNames } from "../config/derived";
import type { Config } from "../config/schema";
import { dataPlaces, restorerNamespace, wantedClaims } from "./appBackups";

/** `bramble plan` and unit tests never talk to a cluster. */
const isMocked = (): boolean => getMonitor() instanceof MockMonitor;

const apiOf = ({ cluster }: Config, kubeconfig: string) =>
  cluster.source === "k3s" ? ownApi(kubeconfig) : foreignApi(kubeconfig, cluster.context);

/** The API of the cluster, where the program may read it. */
export function readableApi(config: Config, kubeconfig: pulumi.Output<string>) {
  return isMocked() ? undefined : kubeconfig.apply((text) => apiOf(config, text));
}

/**
 * Gives the kubeconfig once the cluster's data was compared with the stack file, so that a refusal
 * comes before any change in the cluster.
 */
export function checkedFirst(
  config: Config,
  kubeconfig: pulumi.Output<string>,
): pulumi.Output<string> {
  if (isMocked()) return kubeconfig;
  return kubeconfig.apply(async (text) => {
    const { errors, warnings } = await compareData(
      apiOf(config, text),
      wantedClaims(config),
      databaseNames(config),
    )
      // The cluster may be what this run repairs. If it stays away, the provider says so.
      .catch(() => ({ errors: [], warnings: [] }));
    for (const line of warnings) await pulumi.log.warn(line);
    if (errors.length > 0) throw new pulumi.RunError(errors.join("\n"));
    return text;
  });
}

/**
 * Lets `pulumi up` say what was restored and what waits, and succeed only when all data is there.
 *
 * @param workloads what must be deployed before that can be told.
 */
export function observeData(
  config: Config,
  kubeconfig: pulumi.Output<string>,
  workloads: readonly pulumi.Resource[],
): void {
  const things = dataPlaces(config).flatMap(({ namespace, copied }) => {
    const isAwaited = namespace !== config.media.namespace || config.media.awaitReady;
    return copied.map(({ app, tag }) => ({ app, tag, namespace, isAwaited }));
  });
  if (isMocked() || pulumi.runtime.isDryRun() || things.length === 0) return;
  const told = new Set<string>();
  const tell = (line: string) => {
    if (!told.has(line)) void pulumi.log.warn(line);
    told.add(line);
  };
  const observed: Observed = {
    restorer: restorerNamespace(config),
    things,
    since: Date.now(),
    tell,
  };
  kubeconfig.apply((text) => {
    const api = apiOf(config, text);
    let isDeployed = false;
    // While Pulumi waits for an app. This must not keep a run that has failed from ending.
    const follow = async () => {
      while (await sleep(5000, !isDeployed, { ref: false }))
        await reportData(api, observed).catch(() => undefined);
    };
    void follow();
    pulumi.all(workloads.map(({ urn }) => urn)).apply(async () => {
      isDeployed = true;
      const problems = await awaitData(api, observed);
      if (problems.length > 0) throw new pulumi.RunError(problems.join("\n"));
    });
  });
}
