import * as pulumi from "@pulumi/pulumi";
import { type Api, foreignApi, ownApi } from "./api";
import { ClusterProvider, type Connected } from "./ClusterProvider";
import { Resumption, type Versions } from "./resume/Resumption";
import { providerName } from "../engine/past";
import { Readiness } from "./rollout/Readiness";
import { runError } from "../engine/runError";
import { hasSucceeded, type Outside, outside, showProgress, valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import type { Config } from "../../config/schema";

type Source = Config["cluster"]["source"];

const isSet = (variable: string): boolean => process.env[variable] === "true";

/** Whether this is a preview of a k3s cluster that no run has begun, so its kubeconfig is unknown. */
export const isFirstPreview = (
  source: Source | undefined,
  { isPreview, past }: Pick<Outside, "isPreview" | "past">,
): boolean => isPreview && source === "k3s" && past?.resources.length === 0;

/**
 * Sets up the repair of what interrupted runs have left. Call it before the first resource is made.
 */
export function resume(versions?: Versions, source?: Source): Resumption | undefined {
  const run = outside();
  if (run?.past === undefined) return undefined;
  const resumption = new Resumption(
    run,
    run.past,
    isSet("PULUMI_K8S_UPSERT_EXISTING_OBJECTS"),
    versions,
  );
  // The engine would send each object back to a hook that has no cluster to look at.
  if (!isFirstPreview(source, run))
    pulumi.runtime.registerStackTransformation(resumption.transformation);
  return resumption;
}

/** The checks that a run makes before it changes anything in the cluster. */
export interface Comparisons {
  readonly resumption: Resumption | undefined;
  /** Returns an error message for each change of the stack file that the cluster cannot take. */
  readonly refusals: (api: Api) => Promise<readonly string[]>;
  /** Steps on hosts that the provider does not depend on, but that `beforeChanges` must follow. */
  readonly laterSteps?: () => readonly pulumi.Resource[];
  /** Runs if nothing is refused. */
  readonly beforeChanges?: ((readiness: Readiness) => Promise<void>) | undefined;
}

function refuse(lines: readonly string[]): void {
  if (lines.length > 0) throw runError(lines.join("\n"));
}

/** Checks the stack file without waiting for the hosts. Returns whether the cluster has answered. */
async function checkAtOnce(api: Api | undefined, { refusals }: Comparisons): Promise<boolean> {
  const refused = api && (await refusals(api).catch(() => undefined));
  refuse(refused ?? []);
  return refused !== undefined;
}

/**
 * Checks the stack file and the state against the cluster. If the cluster does not answer, a
 * preview warns and a run fails.
 *
 * @param hosts resolves when the hosts are set up. A cluster that does not answer at once is asked
 *   again after that, because this run may be repairing it.
 * @param checked the first check, if the caller has begun it.
 */
export async function compare(
  api: Api | undefined,
  hosts: Promise<unknown>,
  comparisons: Comparisons,
  readiness: Pick<Readiness, "outside" | "isDown">,
  checked = checkAtOnce(api, comparisons),
): Promise<void> {
  const { resumption, refusals } = comparisons;
  const { isPreview, warn } = readiness.outside;
  const survey = (reached?: Api) => resumption?.survey(reached, (key) => readiness.isDown(key));
  if (api === undefined) return survey();
  const hasAnswered = await checked;
  await hosts;
  let refused: readonly string[] = [];
  try {
    if (!hasAnswered) refused = await refusals(api);
    await survey(api);
  } catch (error) {
    const line = `the cluster's volumes and objects were not checked, because ${(error as Error).message}`;
    if (!isPreview) throw runError(line);
    warn(line);
    await survey();
  }
  refuse(refused);
}

/**
 * Waits until the API serves its OpenAPI schema. The provider asks for that once, for 32 seconds, and
 * takes a failure for a cluster that is gone for the whole run. A new server builds the schema at the
 * first request, which is slow on a busy Pi, and answers later requests from its cache.
 *
 * @see https://github.com/pulumi/pulumi-kubernetes/blob/v4.35.2/provider/pkg/provider/provider.go
 *   (Configure)
 */
export async function awaitSchema(
  api: Api | undefined,
  run: Pick<Outside, "isPreview" | "recorded">,
): Promise<void> {
  if (run.isPreview || run.recorded("pulumi:providers:kubernetes", providerName)) return;
  await api?.("/openapi/v2").catch((error: unknown) => {
    throw runError(`the cluster's schema was not read, because ${(error as Error).message}`);
  });
}

/**
 * The Kubernetes provider of a cluster.
 *
 * Its cluster identifier is fixed: an unknown kubeconfig would otherwise replace the provider and
 * everything on it. ConfigMaps and Secrets are updated in place, so that pods never miss one.
 * Patches are forced: otherwise a manually edited field would keep its field manager, and every
 * later update would fail with a conflict. Objects are created by server-side apply, so that
 * previews of their edits pass; {@link Resumption} refuses to overwrite what others have made.
 *
 * @returns also `checked`, which rejects if the stack file is refused before the hosts are set up,
 *   and `admitted`, which rejects if it is refused at all.
 * @see https://www.pulumi.com/registry/packages/kubernetes/api-docs/provider/#inputs
 */
export function connect(
  { name, source, context }: Config["cluster"],
  kubeconfig: pulumi.Output<string>,
  dependsOn: readonly pulumi.Resource[],
  comparisons: Comparisons,
): Connected & Readonly<Record<"checked" | "admitted", Promise<unknown>>> {
  const run = outside();
  const api = Promise.resolve(run && valueOf(kubeconfig)).then((text) => {
    const patience = { tell: showProgress, mayBeOff: run?.isPreview };
    if (text)
      return source === "k3s" ? ownApi(text, patience) : foreignApi(text, context, patience);
    if (run?.recorded("pulumi:providers:kubernetes", providerName))
      run.warn("the cluster was not looked at: its kubeconfig is not known yet");
    return undefined;
  });
  const readiness = run && new Readiness(run, api, isSet("BRAMBLE_SKIP_AWAIT"));
  if (readiness) pulumi.runtime.registerStackTransformation(readiness.transformation);
  const checked = api.then((reached) => checkAtOnce(reached, comparisons));
  // This promise is an input of the provider, so a refusal comes before any change in the cluster.
  const upserts = api.then(async (reached) => {
    if (readiness === undefined) return true;
    const hosts = valueOf(dependsOn.map(({ urn }) => urn));
    const later = comparisons.laterSteps?.() ?? [];
    readiness.areHostsSetUp = async () =>
      (await Promise.all([...dependsOn, ...later].map(hasSucceeded))).every(Boolean);
    await compare(reached, hosts, comparisons, readiness, checked);
    await valueOf(later.map(({ urn }) => urn));
    await comparisons.beforeChanges?.(readiness);
    await awaitSchema(reached, readiness.outside);
    // Without the state, Bramble cannot tell its own objects from those of others. Upserts then
    // stay off, and the provider refuses to create any object that exists.
    return comparisons.resumption && true;
  });
  const provider = new ClusterProvider(
    providerName,
    {
      kubeconfig,
      clusterIdentifier: name,
      enableConfigMapMutable: true,
      enableSecretMutable: true,
      enablePatchForce: true,
      upsertExistingObjects: upserts,
      context,
    },
    { dependsOn: [...dependsOn] },
    readiness,
  );
  return { provider, api, checked, admitted: upserts };
}

/**
 * Adds two tasks: one deletes the leftovers of interrupted runs, the other waits for the workloads
 * that this run has not changed. Call it after Bramble's last resource is made.
 */
export function addTasks({ provider }: Connected, resumption: Resumption | undefined): void {
  const { readiness } = provider;
  const unwanted = async () => (await resumption?.unwanted()) ?? [];
  new Task("leftovers", {
    isDue: async () => (await unwanted()).length > 0,
    run: async () => {
      for (const [key, repair] of await unwanted()) await resumption?.repair(key, repair);
    },
    isPreviewed: true,
  });
  readiness?.add([provider], (rollouts) => rollouts.dnsReady());
  new Task("readiness", {
    isDue: async () => (await readiness?.isLastCheckDue()) === true,
    run: async () => readiness?.lastCheck(),
    isPreviewed: true,
  });
}
