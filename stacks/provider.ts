import * as pulumi from "@pulumi/pulumi";
import { foreignApi, ownApi } from "../components/cluster/api";
import { ClusterProvider, type Connected, valueOf } from "../components/cluster/ClusterProvider";
import { Resumption } from "../components/cluster/resume/Resumption";
import { providerName, readPast } from "../components/cluster/resume/state";
import { Rollouts } from "../components/cluster/rollout/Rollouts";
import { isMocked } from "../components/isMocked";
import type { Config } from "../config/schema";
import { checkData } from "./data";

const isSet = (variable: string): boolean => process.env[variable] === "true";

/** Reads what earlier runs have left undone. Call it before the first resource is made. */
export function resume(): Resumption | undefined {
  if (isMocked()) return undefined;
  const owner = pulumi.getOrganization();
  // State in a folder or a bucket has no organization, and its oldest layout accepts none.
  const stack = `${owner === "organization" ? "" : `${owner}/`}${pulumi.getStack()}`;
  try {
    const resumption = new Resumption(readPast(stack), isSet("PULUMI_K8S_UPSERT_EXISTING_OBJECTS"));
    pulumi.runtime.registerStackTransformation(resumption.transformation);
    return resumption;
  } catch (error) {
    const reason = String(error).trim().split("\n").at(-1) ?? "";
    void pulumi.log.warn(
      `pulumi stack export has failed (${reason}): after an interrupted run, use pulumi up --refresh`,
    );
    return undefined;
  }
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
 * @see https://www.pulumi.com/registry/packages/kubernetes/api-docs/provider/#inputs
 */
export function connect(
  config: Config,
  kubeconfig: pulumi.Output<string>,
  dependsOn: readonly pulumi.Resource[],
  resumption: Resumption | undefined,
): Connected {
  const { name, source, context } = config.cluster;
  const known = isMocked() ? Promise.resolve(undefined) : valueOf(kubeconfig);
  const api = known.then((text) => {
    if (!text) return undefined;
    return source === "k3s" ? ownApi(text) : foreignApi(text, context);
  });
  // The provider waits for this, so a refusal comes before any change in the cluster.
  const upserts = api.then(async (found) => {
    if (found) await checkData(config, found);
    if (resumption) await Promise.all(dependsOn.map(({ urn }) => valueOf(urn)));
    await resumption?.settle(found);
    return isMocked() || resumption !== undefined;
  });
  const tell = (line: string) => void pulumi.log.info(line, undefined, undefined, true);
  const isAwaited = !pulumi.runtime.isDryRun() && !isSet("BRAMBLE_SKIP_AWAIT");
  const provider = new ClusterProvider(
    providerName,
    {
      kubeconfig,
      clusterIdentifier: name,
      enableConfigMapMutable: true,
      enableSecretMutable: true,
      enablePatchForce: true,
      // Without the state, Bramble cannot tell its own objects from others: the provider refuses both.
      upsertExistingObjects: upserts.then((is) => is || undefined),
      context,
    },
    { dependsOn: [...dependsOn] },
    api.then((found) => (found && isAwaited ? new Rollouts(found, tell) : undefined)),
  );
  return { provider, api };
}
