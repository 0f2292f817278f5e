import * as pulumi from "@pulumi/pulumi";
import { type Outside, valueOf, withHook } from "../../engine/outside";
import { scriptDirectory } from "../../remote/scripts";
import type { Api } from "../api";
import { ClusterProvider } from "../ClusterProvider";
import { waitUntil } from "../waiting";
import { checkCreation } from "./Creations";
import { awaitsHandOver, Objects } from "./objects";
import { findRepairs, isUnsettled, type Repair, type Step, type Survey } from "./repair";
import {
  type Inputs,
  isRecordedAs,
  keyOf,
  type Past,
  type Recorded,
  releaseType,
} from "../../engine/past";

const annotation = "bramble.dev/applied-again";
const commandMark = / # again (\d+)$/;

/** Components whose children the provider registers itself, past the program's transformations. */
const remoteComponent = /^kubernetes:(helm\.sh\/v4|yaml\/v2|kustomize\/v2):/;

/** Compares the apps in the cluster with the state, which every run does. */
export interface Versions {
  readonly isOfApp: (object: Inputs) => boolean;
  readonly isOutdated: (api: Api, recorded: Inputs) => Promise<boolean>;
}

interface Found {
  /** Unset where there is no cluster, or all of it is to be taken over. */
  readonly objects?: Objects | undefined;
  readonly repairs: ReadonlyMap<string, Repair>;
}

/**
 * Lets a run go on from wherever an earlier one was interrupted, also if the change was taken back.
 *
 * What needs a repair gets a new mark in its inputs, so that the engine updates it, and a hook does
 * the repair right before. The mark stays as the state has it from then on, so later previews are
 * quiet. The same hook refuses to create what exists.
 */
export class Resumption {
  private readonly wanted = new Map<string, Inputs>();
  private readonly recorded: ReadonlyMap<string | undefined, Recorded>;
  private finish: (found: Found) => void = () => undefined;
  private readonly found = new Promise<Found>((resolve) => (this.finish = resolve));

  /** @param takesAll the run takes over what it finds, so nothing of that is a leftover. */
  constructor(
    private readonly outside: Outside,
    private readonly past: Past,
    private readonly takesAll: boolean,
    private readonly versions?: Versions,
  ) {
    this.recorded = new Map(past.resources.map((one) => [keyOf(one), one]));
  }

  /** Adds the marks and the hook. Must see every resource before {@link survey}. */
  readonly transformation: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
    const inputs = props as Inputs;
    if (type === "command:remote:Command") return { props: this.marked(name, inputs), opts };
    const provider = opts.provider ?? opts.parent?.getProvider(type);
    if (!type.startsWith("kubernetes:") || !(provider instanceof ClusterProvider)) return undefined;
    // An update of an adopted object would remove the fields that the program does not name.
    const isAdopted = opts.ignoreChanges?.includes("metadata.labels") === true;
    // With nothing but its name and labels, it overwrites nothing.
    if (isAdopted && Object.keys(props).every((key) => /^(apiVersion|kind|metadata)$/.test(key)))
      return undefined;
    return {
      props: isAdopted ? props : this.annotated(type, inputs),
      opts: this.hooked(type, opts),
    };
  };

  /**
   * Compares the cluster with the state. It only reads.
   *
   * @param api undefined if there is no cluster yet, or a preview cannot reach it.
   */
  async survey(api: Api | undefined, isDown: Survey["isDown"]): Promise<void> {
    const { past, wanted, versions } = this;
    const isOutdated = async (object: Inputs) =>
      api !== undefined && versions?.isOfApp(object) === true && versions.isOutdated(api, object);
    const objects = api && !this.takesAll ? new Objects(api) : undefined;
    const repairs = objects
      ? await findRepairs({ past, wanted, objects, isDown, isOutdated })
      : new Map();
    this.finish({ objects, repairs });
  }

  /** The repairs of what has left the program, and so has no resource to do them. */
  async unwanted(): Promise<[key: string, Repair][]> {
    return [...(await this.found).repairs].filter(([key]) => !this.wanted.has(key));
  }

  /** Says what a repair does, and does it unless this is a preview. Call it only in a hook. */
  async repair(key: string, { line, fix }: Repair, step: Step = {}): Promise<void> {
    await this.outside.announce(`${key} ${line}`);
    if (fix === undefined || this.outside.isPreview) return;
    const [late] = await waitUntil(`the state of ${key}`, () => fix(step));
    if (late) throw new Error(late.line);
  }

  private hooked(type: string, opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
    if (remoteComponent.test(type)) {
      const transform: pulumi.ResourceTransform = (child) =>
        child.custom ? { ...child, opts: this.hooked(child.type, child.opts) } : undefined;
      return { ...opts, transforms: [...(opts.transforms ?? []), transform] };
    }
    const retainOnDelete = opts.retainOnDelete === true;
    const name = retainOnDelete ? "is-new-or-retained" : "is-new";
    const work = (step: pulumi.ResourceHookArgs) => this.prepare(step, retainOnDelete);
    return withHook(opts, "before", this.outside.hook(name, work, { onDryRun: true }));
  }

  private async prepare(args: pulumi.ResourceHookArgs, retainOnDelete: boolean): Promise<void> {
    const { type, newInputs = {}, oldInputs } = args;
    const { objects, repairs } = await this.found;
    if (objects === undefined) return;
    // Secrets come as outputs. A preview needs only the name, and may not know the rest.
    const { metadata, ...given } = newInputs as Inputs;
    const inputs = (
      this.outside.isPreview
        ? { ...given, metadata: (await valueOf(metadata)) ?? metadata }
        : await valueOf(newInputs)
    ) as Inputs;
    const key = keyOf({ type, inputs });
    if (key === undefined) return;
    const [repair, isUpdate] = [repairs.get(key), oldInputs !== undefined];
    if (repair) await this.repair(key, repair, { inputs, isUpdate });
    if (isUpdate) return;
    const known = { isRecorded: this.recorded.has(key), isLeftover: repair?.isLeftover === true };
    await checkCreation(objects, { type, inputs, retainOnDelete, ...known }, this.outside);
  }

  private annotated(type: string, inputs: Inputs): pulumi.Inputs {
    const key = keyOf({ type, inputs });
    if (key === undefined) return inputs;
    this.wanted.set(key, inputs);
    const { inputs: before, outputs } = this.recorded.get(key) ?? {};
    if (before === undefined) return inputs;
    const kept =
      type === releaseType ? before.description : before.metadata?.annotations?.[annotation];
    // An adopted object is recorded without a `spec`. Any mark has come with an update.
    const hasFormerOwner =
      kept === undefined &&
      inputs.spec !== undefined &&
      (before.spec === undefined || awaitsHandOver(outputs?.metadata));
    const mark = this.found.then(async ({ repairs }) => {
      const repair = repairs.get(key);
      const spec = hasFormerOwner ? await valueOf(inputs.spec) : undefined;
      const isEdited = spec !== undefined && !isRecordedAs(before.spec, spec);
      // The dry run of such an edit would keep the former owner's fields, such as a second port of the
      // same name, and fail. With an unknown input, the provider leaves the dry run out.
      if (this.outside.isPreview && (isEdited || repair?.failsDryRun))
        return pulumi.runtime.unknownValue;
      return isEdited ? "to own its fields" : (repair?.mark ?? kept);
    });
    if (type === releaseType) return { ...inputs, description: inputs.description ?? mark };
    const isCompared = isUnsettled(this.past) || this.versions?.isOfApp(inputs) === true;
    if (kept === undefined && !hasFormerOwner && !isCompared) return inputs;
    const { metadata } = inputs;
    const marked = mark.then((value) =>
      value === undefined
        ? metadata
        : pulumi
            .output(metadata?.annotations)
            .apply((all) => ({ ...metadata, annotations: { ...all, [annotation]: value } })),
    );
    return { ...inputs, metadata: marked };
  }

  /** A script that was under way when the CLI was killed runs again. Bramble's are all idempotent. */
  private marked(name: string, inputs: Inputs): Inputs {
    const isIt = ({ type, urn }: Recorded) =>
      type === "command:remote:Command" && urn.endsWith(`::${name}`);
    const verb = inputs.update === undefined ? "create" : "update";
    const before = commandMark.exec(this.past.resources.find(isIt)?.inputs?.[verb] ?? "");
    const wasCut = this.past.pending.some(
      ({ type, resource }) => type !== "creating" && isIt(resource),
    );
    const count = Number(before?.[1] ?? 0) + Number(wasCut);
    const text = inputs[verb];
    return count === 0 || typeof text !== "string" || !text.includes(scriptDirectory)
      ? inputs
      : { ...inputs, [verb]: `${text} # again ${count}` };
  }
}
