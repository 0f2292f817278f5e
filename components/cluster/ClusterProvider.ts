import { Provider, type ProviderArgs } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import type { Api } from "../backup/restorer/api.ts";
import type { Rollouts } from "./rollout/Rollouts";
import type { Workload } from "./rollout/workloads";

/** A Kubernetes provider on which Bramble waits for workloads itself, see {@link Rollouts}. */
export class ClusterProvider extends Provider {
  /** @param rollouts gives undefined where nothing is waited for, as in a preview. */
  constructor(
    name: string,
    args: ProviderArgs,
    opts: pulumi.ResourceOptions,
    readonly rollouts: Promise<Rollouts | undefined>,
  ) {
    super(name, args, opts);
  }
}

/** A provider, and the API of its cluster where the program may read it. */
export interface Connected {
  readonly provider: ClusterProvider;
  readonly api: Promise<Api | undefined>;
}

/** The value of an output; undefined if it is unknown. */
export async function valueOf<T>(output: pulumi.Output<T>): Promise<T | undefined> {
  let value: T | undefined;
  await pulumi.isSecret(output.apply((known) => void (value = known)));
  return value;
}

/**
 * Met as soon as the object exists. With `pulumi.com/skipAwait`, Pulumi would not wait for a deletion
 * either, and a renamed app would start beside its former self.
 */
const waitFor = "pulumi.com/waitFor";
const exists = "jsonpath={.metadata.name}";
const skipAwait = "pulumi.com/skipAwait";

interface Annotated {
  readonly kind: string;
  readonly metadata: { readonly annotations: Readonly<Record<string, string>> };
}

/** An object that the provider does not wait for, if Bramble does. */
export function leftToBramble<T extends Annotated>(
  object: T,
  { provider }: pulumi.ResourceOptions,
): T {
  const { kind, metadata } = object;
  if (!(provider instanceof ClusterProvider) || skipAwait in metadata.annotations) return object;
  // A wait records the object from a cache, and tells old from new by the generation. A Service has
  // none, so the state could keep it as it was before an update. Its deletion is awaited either way.
  const mark = kind === "Service" ? { [skipAwait]: "true" } : { [waitFor]: exists };
  return {
    ...object,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...mark } },
  };
}

type Runner = pulumi.Resource & {
  readonly metadata: pulumi.Output<{
    name: string;
    namespace: string;
    uid?: string;
    annotations?: Record<string, string>;
  }>;
  readonly spec: pulumi.Output<Workload["wanted"]>;
};

/**
 * Holds back all that depends on an object of {@link leftToBramble} until it is ready, in every run.
 *
 * @param peers names of the apps that it calls.
 */
export function awaitRollout<T extends Runner>(
  kind: Workload["kind"],
  resource: T,
  { provider }: pulumi.ResourceOptions,
  peers: readonly string[] = [],
): T {
  if (!(provider instanceof ClusterProvider)) return resource;
  // A resource is registered when the URNs of its dependencies are known.
  const urn = resource.urn.apply(async (known) => {
    const rollouts = await provider.rollouts;
    const metadata = rollouts && (await valueOf(resource.metadata));
    // Of a resource that `--target` has kept from being created, the outputs are its inputs.
    if (metadata?.uid === undefined || metadata.annotations?.[waitFor] !== exists) return known;
    const wanted = kind === "Job" ? undefined : await valueOf(resource.spec);
    await rollouts?.ready(
      { kind, namespace: metadata.namespace, name: metadata.name, wanted },
      peers,
    );
    return known;
  });
  return Object.assign(resource, { urn });
}

/** Fails the run unless all that a Helm release runs is ready. Helm looks only when it changes. */
export function awaitRelease(
  status: pulumi.Output<{ name: string; namespace: string } | undefined>,
  { provider }: pulumi.ResourceOptions,
): void {
  if (!(provider instanceof ClusterProvider)) return;
  void provider.rollouts.then(async (rollouts) => {
    const release = rollouts && (await valueOf(status));
    if (release) await rollouts.releaseReady(release.namespace, release.name);
  });
}
