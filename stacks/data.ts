import { setTimeout as sleep } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import {
  compareData,
  isUncompared,
  type Observed,
  readLedger,
  reportData,
  stoppedWaits,
  strandedBackups,
  unfinished,
} from "../components/backup/observe";
import type { Api } from "../components/cluster/api";
import { onGoneHosts } from "../components/helm/lostVolumes";
import { outside, withHook } from "../components/outside";
import { ownReleases } from "../config/releases";
import type { Config } from "../config/schema";
import { dataPlaces, restorerNamespace } from "./appBackups";
import { checkNodes } from "./fit";
import { comparePostgres } from "./postgresMajors";
import { databasesOf, stackWorkloads, wantedClaims } from "./workloads";
import { type Connected, readinessOf } from "../components/cluster/ClusterProvider";

/** Compares the cluster's data and memory with the stack file. Logs the warnings, gives the errors. */
export async function checkData(config: Config, api: Api): Promise<string[]> {
  const workloads = stackWorkloads(config);
  const tags = databasesOf(workloads).map(({ tag }) => tag);
  // Their volumes are made anew on another host.
  const gone = config.hosts.flatMap(({ name, state }) => (state === "gone" ? name : []));
  const { errors, warnings } = await compareData(api, wantedClaims(workloads), tags, gone);
  const postgres = await comparePostgres(config, api);
  errors.push(...postgres.errors);
  warnings.push(...postgres.warnings);
  for (const release of gone.length > 0 ? ownReleases(config) : [])
    if (release.backup) warnings.push(...(await onGoneHosts(api, release, gone)));
  if (config.cluster.source === "existing") {
    const unknown = (error: unknown) => [`whether the stack fits is unknown: ${String(error)}`];
    warnings.push(...(await checkNodes(config, api).catch(unknown)));
  }
  for (const line of warnings) outside()?.warn(line);
  const saved = thingsOf(config).map(({ tag }) => tag);
  const hosts = config.hosts.map(({ name }) => name);
  return [...errors, ...(await strandedBackups(api, restorerNamespace(config), saved, hosts))];
}

function thingsOf(config: Config): Observed["things"] {
  return dataPlaces(config).flatMap(({ namespace, copied }) => {
    const isAwaited = namespace !== config.media.namespace || config.media.awaitReady;
    return copied.map(({ app, sharedWith, tag }) => ({
      app,
      sharedWith,
      tag,
      namespace,
      isAwaited,
    }));
  });
}

/**
 * Holds back what needs a database until the restorer has compared that with its backups. The resource
 * that stands for a database is named like its tag.
 */
export function afterComparison(config: Config): pulumi.ResourceTransformation {
  const [all, restorer] = [thingsOf(config), restorerNamespace(config)];
  return ({ type, name, props, opts }) => {
    const [things, readiness] = [all.filter(({ tag }) => tag === name), readinessOf(opts)];
    if (
      things.length === 0 ||
      !/:(Database|Deployment)$/.test(type) ||
      readiness?.isSkipped !== false
    )
      return undefined;
    const hook = readiness.outside.hook(`${name} has its newest data`, async () => {
      const rollouts = await readiness.rollouts;
      const observed = { restorer, things, since: Infinity, tell: () => undefined };
      await rollouts?.until(`whether ${name} has its newest data`, async () =>
        isUncompared(await readLedger(rollouts.api, restorer), name)
          ? unfinished(rollouts.api, observed)
          : [],
      );
    });
    return { props, opts: withHook(opts, "after", hook) };
  };
}

/**
 * Lets `pulumi up` say what was restored and what waits, and succeed only when all data is there.
 *
 * @param workloads what must be deployed before that can be told.
 */
export function observeData(
  config: Config,
  cluster: Connected,
  workloads: readonly pulumi.Resource[],
): void {
  const things = thingsOf(config);
  const { readiness } = cluster.provider;
  if (things.length === 0 || readiness === undefined) return;
  const { isPreview, warn } = readiness.outside;
  const observed: Observed = {
    restorer: restorerNamespace(config),
    things,
    since: Date.now(),
    tell: isPreview ? () => undefined : warn,
  };
  readiness.dataWaits = async (api, name) => {
    // A database of MariaDB has a pod that is named like its tag.
    const owners = things
      .filter(({ app, sharedWith = [], tag }) => [app, ...sharedWith, tag].includes(name))
      .map(({ app }) => app);
    // An app may be queued behind the fill of another.
    return (await unfinished(api, observed)).filter(
      ({ app, patience }) => owners.includes(app) || patience === Infinity,
    );
  };
  readiness.stoppedWaits = async (api, app) =>
    stoppedWaits(await readLedger(api, observed.restorer), app);
  let isDeployed = false;
  readiness.add(workloads, (rollouts) => {
    isDeployed = true;
    const look = () => unfinished(rollouts.api, observed);
    return rollouts.until("whether the apps have their data", look);
  });
  // Tells of restores while the provider waits for a database. It keeps no failed run from ending.
  const report = async (api: Api | undefined) => {
    while (api && (await sleep(5000, !isDeployed, { ref: false })))
      // The last check looks at the same, and fails if it cannot.
      await reportData(api, observed).catch(() => undefined);
  };
  if (!isPreview && !readiness.isSkipped) void cluster.api.then(report);
}
