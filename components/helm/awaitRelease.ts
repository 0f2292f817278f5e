import { setTimeout as sleep } from "node:timers/promises";
import type { batch, core } from "@pulumi/kubernetes/types/output";
import type * as pulumi from "@pulumi/pulumi";
import { type Api, list } from "../cluster/api";
import { readinessOf } from "../cluster/ClusterProvider";
import type { StoredObject } from "../cluster/objects";
import { diagnose, patience } from "../cluster/rollout/pods";
import type { Rollouts } from "../cluster/rollout/Rollouts";
import { isOfRelease, progressOf, workloadsOf } from "../cluster/rollout/workloads";
import { type Clock, type Wait, waitUntil } from "../cluster/waiting";
import { outside, withHook } from "../engine/outside";

interface Installed {
  readonly namespace: string;
  readonly name: string;
  /** Seconds to wait for a slow pod. */
  readonly timeout: number;
}

async function ofRelease<Kind>(api: Api, { namespace, name }: Installed, plural: string) {
  const objects = await list<StoredObject<Kind>>(api, `/api/v1/namespaces/${namespace}/${plural}`);
  return objects.filter((object) => isOfRelease(object, name));
}

/**
 * Waits for the claims that a replaced release is still deleting. The new release would take them
 * over and then lose them.
 */
async function leavingClaims(api: Api, release: Installed): Promise<Wait[]> {
  const claims = await ofRelease(api, release, "persistentvolumeclaims");
  return claims.flatMap(({ metadata: { name, deletionTimestamp } }) =>
    deletionTimestamp
      ? {
          line: `the claim ${release.namespace}/${name} is still being deleted`,
          patience: patience.away,
        }
      : [],
  );
}

async function missingAddresses(api: Api, release: Installed): Promise<Wait[]> {
  const services = await ofRelease<core.v1.Service>(api, release, "services");
  return services.flatMap(({ metadata: { name }, spec, status }) => {
    const addressCount = spec?.externalIPs?.length ?? status?.loadBalancer?.ingress?.length;
    if (spec?.type !== "LoadBalancer" || addressCount) return [];
    const line = `the Service ${name} gets no address: see kubectl describe service --namespace ${release.namespace} ${name}`;
    return { line, patience: patience.away };
  });
}

type Job = StoredObject<batch.v1.Job>;

const jobsOf = ({ namespace }: Installed) => `/apis/batch/v1/namespaces/${namespace}/jobs`;

const hookEventsOf = ({ metadata }: Job) => metadata.annotations?.["helm.sh/hook"] ?? "";

/** Why the pod of a hook does not start. Crashes are left to the Job's own `backoffLimit`. */
async function hookTroubles(api: Api, { metadata: { namespace = "", name } }: Job) {
  const { pods } = await progressOf(api, { kind: "Job", namespace, name });
  const troubles = await Promise.all(
    ((await pods?.()) ?? []).map((pod) => diagnose(api, pod, false)),
  );
  return troubles.flatMap((trouble) =>
    trouble && !trouble.ended
      ? { ...trouble, line: `${namespace}/${name} does not start: ${trouble.line}` }
      : [],
  );
}

/**
 * Helm waits for its hooks even with `skipAwait`. This fails a hook's Job if its pod cannot start
 * or, for a post-install or post-upgrade hook, if a pod of the release cannot. Nothing else ends
 * Helm's wait.
 *
 * @param clock its `pause` throws when Helm is done, which ends the watch.
 */
async function watchHooks(rollouts: Rollouts, release: Installed, clock: Clock) {
  const { api } = rollouts;
  const { namespace, name, timeout } = release;
  const earlier = new Set((await list<Job>(api, jobsOf(release))).map((job) => job.metadata.uid));
  const running = async () =>
    (await list<Job>(api, jobsOf(release))).filter(
      (job) => hookEventsOf(job) && job.status?.active && !earlier.has(job.metadata.uid),
    );
  let [hooks, verdict]: [Job[], Wait[]] = [[], []];
  let isAwaited = false;
  const poll = async () => {
    hooks = await running();
    if (!isAwaited && hooks.some((job) => !hookEventsOf(job).includes("pre-"))) {
      isAwaited = true;
      rollouts.releaseReady(namespace, name, timeout).catch((error: unknown) => {
        verdict = [{ line: (error as Error).message, patience: 0 }];
      });
    }
    const troubles = await Promise.all(hooks.map((job) => hookTroubles(api, job)));
    const waits = hooks.length > 0 ? [...verdict, ...troubles.flat()] : [];
    return waits.length > 0 ? waits : [{ line: "", patience: Infinity }];
  };
  const [late] = await waitUntil(poll, clock);
  // Report the reason first, because the run ends as soon as Helm fails.
  await outside()?.announce(late?.line ?? "", "error");
  for (const job of await running()) {
    const spec = { ...job.spec, activeDeadlineSeconds: 1 };
    const body = { ...job, apiVersion: "batch/v1", kind: "Job", spec };
    await api(`${jobsOf(release)}/${job.metadata.name}`, "PUT", body);
  }
}

/**
 * Creates a Helm release. With Bramble's provider, Bramble waits for the pods instead of Helm. Helm
 * would wait until its timeout for a pod that can never start, and then give no reason.
 */
export function createRelease<T extends pulumi.CustomResource>(
  release: Installed,
  opts: pulumi.CustomResourceOptions,
  create: (opts: pulumi.CustomResourceOptions) => T,
): T {
  const readiness = readinessOf(opts);
  if (readiness === undefined) return create(opts);
  const { namespace, name, timeout } = release;
  const key = `Release ${namespace}/${name}`;
  const helm = new AbortController();
  // `ref: false`, so that the timer does not keep the program running after Helm has failed.
  const pause = () => sleep(5000, undefined, { signal: helm.signal, ref: false });
  const before = readiness.outside.hook(`${key} may start`, async () => {
    const rollouts = await readiness.rollouts;
    if (rollouts === undefined) return;
    await rollouts.dnsReady();
    await rollouts.until(`deleting the old claims of ${name}`, () =>
      leavingClaims(rollouts.api, release),
    );
    watchHooks(rollouts, release, { now: Date.now, pause }).catch((error: unknown) => {
      if (helm.signal.aborted) return;
      rollouts.warn(`the hooks of ${name} are not watched: ${String(error)}`);
    });
  });
  const after = readiness.outside.hook(`${key} is installed`, () => {
    helm.abort();
  });
  const hooked = withHook(withHook(opts, "before", before), "after", after);
  return readiness.track(key, hooked, create, {
    isStrict: true,
    workloads: (api) => workloadsOf(api, namespace, name),
    ready: async (rollouts) => {
      await rollouts.releaseReady(namespace, name, timeout);
      await rollouts.until(`waiting for the addresses of ${name}`, () =>
        missingAddresses(rollouts.api, release),
      );
    },
  });
}
