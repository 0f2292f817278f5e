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
  /** Seconds for which a pod may be slow. */
  readonly timeout: number;
}

async function ofRelease<Kind>(api: Api, { namespace, name }: Installed, plural: string) {
  const all = await list<StoredObject<Kind>>(api, `/api/v1/namespaces/${namespace}/${plural}`);
  return all.filter((one) => isOfRelease(one, name));
}

/** Helm would take over a claim that the uninstall of a replacement is still deleting. */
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
    const has = spec?.externalIPs?.length ?? status?.loadBalancer?.ingress?.length;
    if (spec?.type !== "LoadBalancer" || has) return [];
    const line = `the Service ${name} gets no address: see kubectl describe service --namespace ${release.namespace} ${name}`;
    return { line, patience: patience.away };
  });
}

type Job = StoredObject<batch.v1.Job>;

const jobsOf = ({ namespace }: Installed) => `/apis/batch/v1/namespaces/${namespace}/jobs`;

const eventsOf = ({ metadata }: Job) => metadata.annotations?.["helm.sh/hook"] ?? "";

/** What keeps the pod of a hook from starting. A Job that crashes has a limit of its own. */
async function hookTroubles(api: Api, { metadata: { namespace = "", name } }: Job) {
  const { pods } = await progressOf(api, { kind: "Job", namespace, name });
  const all = await Promise.all(((await pods?.()) ?? []).map((pod) => diagnose(api, pod, false)));
  return all.flatMap((trouble) =>
    trouble && !trouble.ended
      ? { ...trouble, line: `${namespace}/${name} does not start: ${trouble.line}` }
      : [],
  );
}

/**
 * Helm waits for its hooks even so. If the pod of one cannot start, or a pod of the release that a
 * late hook needs, this fails the hook's Job: nothing else ends Helm's wait.
 *
 * @param clock ends the watch by failing, once Helm is done.
 */
async function watchHooks(rollouts: Rollouts, release: Installed, clock: Clock) {
  const { api } = rollouts;
  const { namespace, name, timeout } = release;
  const earlier = new Set((await list<Job>(api, jobsOf(release))).map((one) => one.metadata.uid));
  const running = async () =>
    (await list<Job>(api, jobsOf(release))).filter(
      (job) => eventsOf(job) && job.status?.active && !earlier.has(job.metadata.uid),
    );
  let [hooks, verdict]: [Job[], Wait[]] = [[], []];
  let isAwaited = false;
  const look = async () => {
    hooks = await running();
    if (!isAwaited && hooks.some((job) => !eventsOf(job).includes("pre-"))) {
      isAwaited = true;
      rollouts.releaseReady(namespace, name, timeout).catch((error: unknown) => {
        verdict = [{ line: (error as Error).message, patience: 0 }];
      });
    }
    const troubles = await Promise.all(hooks.map((job) => hookTroubles(api, job)));
    const waits = hooks.length > 0 ? [...verdict, ...troubles.flat()] : [];
    return waits.length > 0 ? waits : [{ line: "", patience: Infinity }];
  };
  const [late] = await waitUntil(`the state of the hooks of ${name}`, look, clock);
  // First, since the run ends with Helm.
  await outside()?.announce(late?.line ?? "", "error");
  for (const job of await running()) {
    const spec = { ...job.spec, activeDeadlineSeconds: 1 };
    const body = { ...job, apiVersion: "batch/v1", kind: "Job", spec };
    await api(`${jobsOf(release)}/${job.metadata.name}`, "PUT", body);
  }
}

/**
 * Creates a Helm release. On Bramble's provider, Bramble waits for its pods in place of Helm, which
 * waits to the end for one that can never start, and then gives no reason.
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
  // It must not keep a run from ending in which Helm has failed.
  const pause = () => sleep(5000, undefined, { signal: helm.signal, ref: false });
  const before = readiness.outside.hook(`${key} may start`, async () => {
    const rollouts = await readiness.rollouts;
    if (rollouts === undefined) return;
    await rollouts.dnsReady();
    await rollouts.until(`whether the old claims of ${name} are gone`, () =>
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
    holdsStep: true,
    workloads: (api) => workloadsOf(api, namespace, name),
    ready: async (rollouts) => {
      await rollouts.releaseReady(namespace, name, timeout);
      await rollouts.until(`whether ${name} has its addresses`, () =>
        missingAddresses(rollouts.api, release),
      );
    },
  });
}
