import * as pulumi from "@pulumi/pulumi";
import { type Outside, valueOf, withHook } from "../../engine/outside";
import { scriptDirectory } from "../../remote/scripts";
import type { Api } from "../api";
import { ClusterProvider } from "../ClusterProvider";
import { waitUntil } from "../waiting";
import { checkCreation } from "./Creations";
import { awaitsHandOver, Objects } from "./objects";
import { findRepairs, isUnsettled, type Repair, type Step, type Survey } from "./repair";
import { retryHookName, retrying } from "./retries";
import {
  type Inputs,
  isRecordedAs,
  keyOf,
  type Past,
  type Recorded,
  releaseType,
} from "../../engine/past";

const markerAnnotation = "bramble.dev/applied-again";
const commandMarker = / # again (\d+)$/;

/** Components whose children the provider registers itself, so transformations never see them. */
const remoteComponent = /^kubernetes:(helm\.sh\/v4|yaml\/v2|kustomize\/v2):/;

/**
 * Compares the apps in the cluster with the state. Every run does that, not only one after a
 * failure.
 */
export interface Versions {
  readonly isOfApp: (object: Inputs) => boolean;
  readonly isOutdated: (api: Api, recorded: Inputs) => Promise<boolean>;
}

interface SurveyResult {
  /** Unset if there is no cluster, or if the run takes over every object that it finds. */
  readonly objects?: Objects | undefined;
  readonly repairs: ReadonlyMap<string, Repair>;
}

/**
 * Lets a run continue from wherever an earlier one was interrupted, even if the user has since
 * taken the change back.
 *
 * A resource that needs a repair gets a new marker in its inputs: an annotation, a release's
 * description, or a comment in a command. The engine then updates the resource, and a hook does the
 * repair right before. Later runs repeat the marker that the state has, so their previews show no
 * change. The same hook refuses to create an object that exists.
 */
export class Resumption {
  private readonly wanted = new Map<string, Inputs>();
  private readonly recorded: ReadonlyMap<string | undefined, Recorded>;
  private finish: (found: SurveyResult) => void = () => undefined;
  private readonly found = new Promise<SurveyResult>((resolve) => (this.finish = resolve));
  private retryHook: pulumi.ErrorHook | undefined;

  /**
   * @param takesAll the run takes over every object that it finds, so none counts as a leftover.
   */
  constructor(
    private readonly outside: Outside,
    private readonly past: Past,
    private readonly takesAll: boolean,
    private readonly versions?: Versions,
  ) {
    this.recorded = new Map(past.resources.map((one) => [keyOf(one), one]));
  }

  /** Adds the markers and the hook. It must see every resource before {@link survey} runs. */
  readonly transformation: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
    const inputs = props as Inputs;
    if (type === "command:remote:Command") return { props: this.marked(name, inputs), opts };
    const provider = opts.provider ?? opts.parent?.getProvider(type);
    if (!type.startsWith("kubernetes:") || !(provider instanceof ClusterProvider)) return undefined;
    // An adopted object gets no marker: an update would remove the fields that the program omits.
    const isAdopted = opts.ignoreChanges?.includes("metadata.labels") === true;
    // An adopted object that has only metadata overwrites nothing, so it needs no hook either.
    if (isAdopted && Object.keys(props).every((key) => /^(apiVersion|kind|metadata)$/.test(key)))
      return undefined;
    return {
      props: isAdopted ? props : this.withObjectMarker(type, inputs),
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

  /**
   * The repairs of objects that have left the program, and so have no resource whose hook does
   * them.
   */
  async unwanted(): Promise<[key: string, Repair][]> {
    return [...(await this.found).repairs].filter(([key]) => !this.wanted.has(key));
  }

  /** Says what a repair does, and does it unless this is a preview. Call it only in a hook. */
  async repair(key: string, { line, fix }: Repair, step: Step = {}): Promise<void> {
    await this.outside.announce(`${key} ${line}`);
    if (fix === undefined || this.outside.isPreview) return;
    const [late] = await waitUntil(() => fix(step));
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
    const before = this.outside.hook(name, work, { onDryRun: true });
    return withHook(this.retried(opts), "before", before);
  }

  private retried(opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
    const { outside, found } = this;
    this.retryHook ??= outside.errorHook(
      retryHookName,
      retrying(
        outside,
        found.then(({ objects }) => objects),
      ),
    );
    const onError = [...(opts.hooks?.onError ?? []), this.retryHook];
    return { ...opts, hooks: { ...opts.hooks, onError } };
  }

  private async prepare(args: pulumi.ResourceHookArgs, retainOnDelete: boolean): Promise<void> {
    const { type, newInputs = {}, oldInputs } = args;
    const { objects, repairs } = await this.found;
    if (objects === undefined) return;
    // Secret inputs arrive as outputs. A preview resolves only the metadata: it needs just the
    // name, and the rest may be unknown.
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

  private withObjectMarker(type: string, inputs: Inputs): pulumi.Inputs {
    const key = keyOf({ type, inputs });
    if (key === undefined) return inputs;
    this.wanted.set(key, inputs);
    const { inputs: before, outputs } = this.recorded.get(key) ?? {};
    if (before === undefined) return inputs;
    const recordedMarker =
      type === releaseType ? before.description : before.metadata?.annotations?.[markerAnnotation];
    // Whether another field manager still owns fields, as for an adopted object, which is recorded
    // without a `spec`. An object that has a marker has been updated, and Pulumi owns it since.
    const hasFormerOwner =
      recordedMarker === undefined &&
      inputs.spec !== undefined &&
      (before.spec === undefined || awaitsHandOver(outputs?.metadata));
    const marker = this.found.then(async ({ repairs }) => {
      const repair = repairs.get(key);
      const spec = hasFormerOwner ? await valueOf(inputs.spec) : undefined;
      const isEdited = spec !== undefined && !isRecordedAs(before.spec, spec);
      // The dry run of such an edit would keep the former owner's fields, such as a second port of
      // the same name, and fail. An unknown input makes the provider skip the dry run.
      if (this.outside.isPreview && (isEdited || repair?.failsDryRun))
        return pulumi.runtime.unknownValue;
      return isEdited ? "to own its fields" : (repair?.marker ?? recordedMarker);
    });
    if (type === releaseType) return { ...inputs, description: inputs.description ?? marker };
    const isCompared = isUnsettled(this.past) || this.versions?.isOfApp(inputs) === true;
    if (recordedMarker === undefined && !hasFormerOwner && !isCompared) return inputs;
    const { metadata } = inputs;
    const markedMetadata = marker.then((value) =>
      value === undefined
        ? metadata
        : pulumi
            .output(metadata?.annotations)
            .apply((all) => ({ ...metadata, annotations: { ...all, [markerAnnotation]: value } })),
    );
    return { ...inputs, metadata: markedMetadata };
  }

  /**
   * Changes the text of a command that was under way when the CLI was killed, so that it runs
   * again. That is safe for Bramble's own scripts, which are all idempotent.
   */
  private marked(name: string, inputs: Inputs): Inputs {
    const isThisCommand = ({ type, urn }: Recorded) =>
      type === "command:remote:Command" && urn.endsWith(`::${name}`);
    const verb = inputs.update === undefined ? "create" : "update";
    const before = commandMarker.exec(
      this.past.resources.find(isThisCommand)?.inputs?.[verb] ?? "",
    );
    const wasInterrupted = this.past.pending.some(
      ({ type, resource }) => type !== "creating" && isThisCommand(resource),
    );
    const count = Number(before?.[1] ?? 0) + Number(wasInterrupted);
    const text = inputs[verb];
    return count === 0 || typeof text !== "string" || !text.includes(scriptDirectory)
      ? inputs
      : { ...inputs, [verb]: `${text} # again ${count}` };
  }
}
