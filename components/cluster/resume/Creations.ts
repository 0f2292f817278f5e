import * as pulumi from "@pulumi/pulumi";
import { valueOf } from "../ClusterProvider";
import { type Objects, writtenAt } from "./objects";
import { type Inputs, keyOf, type Metadata } from "./state";

/** What a run knows of its cluster when the provider begins. */
export interface Settled {
  readonly objects: Objects;
  /** Keys of the objects in the state. */
  readonly recorded: ReadonlySet<string | undefined>;
  /** Keys of what an interrupted run has made and not recorded. */
  readonly leftovers: ReadonlySet<string>;
}

/** Components whose children the provider registers itself, past the program's transformations. */
const remoteComponent = /^kubernetes:(helm\.sh\/v4|yaml\/v2|kustomize\/v2):/;

const label = (metadata: Metadata | undefined, name: string) =>
  metadata?.labels?.[`app.kubernetes.io/${name}`];

/** Whether an object is one that this program has left in place when it no longer wanted it. */
const wasRetained = (live: Metadata, wanted: Inputs): boolean =>
  label(live, "part-of") === label(wanted.metadata, "part-of") &&
  (writtenAt(live) !== undefined || label(live, "managed-by") === "pulumi");

/** @throws Error with one line if creating this object would overwrite one that is not the stack's. */
export async function checkCreation(
  { objects, recorded, leftovers }: Settled,
  resource: { readonly type: string; readonly inputs: Inputs; readonly retainOnDelete: boolean },
  isPreview: boolean,
): Promise<void> {
  const { type, inputs, retainOnDelete } = resource;
  const key = keyOf(resource);
  // A patch is meant for what exists, and Helm has its own check.
  if (key === undefined || inputs.kind === undefined || type.endsWith("Patch")) return;
  // A replacement deletes its object first, except in a preview.
  if (isPreview && recorded.has(key)) return;
  const live = await objects.find(inputs).catch((error: unknown) => {
    const line = `whether ${key} exists is unknown: ${String(error)}`;
    // The cluster may be what this run repairs.
    if (!isPreview) throw new Error(line);
    void pulumi.log.warn(line);
  });
  if (live === undefined || (isPreview && leftovers.has(key))) return;
  if (live.deletionTimestamp) throw new Error(`${key} is being deleted: try again when it is gone`);
  if (leftovers.has(key)) await objects.releaseFields(inputs);
  else if (!retainOnDelete || !wasRetained(live, inputs))
    throw new Error(`${key} exists, and is not of this stack: delete it, or choose another name`);
}

/**
 * Refuses to create an object that exists. The provider would, but only if it creates by POST: the
 * fields then belong to another manager than that of its updates, and previews of edits fail.
 */
export class Creations {
  private readonly hooks: Readonly<Record<"plain" | "retained", pulumi.ResourceHook>>;

  /** @param settled gives undefined where there is no cluster, or all of it is to be taken over. */
  constructor(settled: Promise<Settled | undefined>) {
    const hook = (name: string, retainOnDelete: boolean) =>
      new pulumi.ResourceHook(
        name,
        async ({ type, newInputs = {} }) => {
          const { apiVersion, kind, metadata } = newInputs as Inputs;
          const inputs = { apiVersion, kind, metadata: await valueOf(pulumi.output(metadata)) };
          const known = await settled;
          const resource = { type, inputs: inputs as Inputs, retainOnDelete };
          if (known) await checkCreation(known, resource, pulumi.runtime.isDryRun());
        },
        { onDryRun: true },
      );
    this.hooks = { plain: hook("is-new", false), retained: hook("is-new-or-retained", true) };
  }

  /** The options of a resource in the stack's cluster, with the check. */
  guarded(type: string, opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
    if (remoteComponent.test(type)) {
      const transform: pulumi.ResourceTransform = (child) =>
        child.custom ? { ...child, opts: this.guarded(child.type, child.opts) } : undefined;
      return { ...opts, transforms: [...(opts.transforms ?? []), transform] };
    }
    const { hooks, retainOnDelete } = opts;
    const hook = retainOnDelete === true ? this.hooks.retained : this.hooks.plain;
    return { ...opts, hooks: { ...hooks, beforeCreate: [...(hooks?.beforeCreate ?? []), hook] } };
  }
}
