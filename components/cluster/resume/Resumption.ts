import * as pulumi from "@pulumi/pulumi";
import type { Api } from "../../backup/restorer/api.ts";
import { scriptDirectory } from "../../remote/scripts";
import { ClusterProvider } from "../ClusterProvider";
import { runError } from "../runError";
import { outwait } from "../waiting";
import { Objects } from "./objects";
import { isUnsettled, repair } from "./repair";
import { type Inputs, keyOf, type Past, releaseType } from "./state";

const annotation = "bramble.dev/applied-again";
const commandMark = / # again (\d+)$/;

type Marks = ReadonlyMap<string, string>;

/**
 * Lets a run go on from wherever an earlier one was interrupted, also if the change was taken back.
 *
 * What Pulumi has to apply again gets a new mark in its inputs. The mark stays as the state has it
 * from then on, so later previews are quiet.
 */
export class Resumption {
  private readonly wanted = new Map<string, Inputs>();
  private readonly recorded: ReadonlyMap<string | undefined, Inputs | undefined>;
  private finish: (marks: Marks) => void = () => undefined;
  private readonly marks = new Promise<Marks>((resolve) => (this.finish = resolve));

  /** @param takesAll the run takes over what it finds, so nothing of that is a leftover. */
  constructor(
    private readonly past: Past,
    private readonly takesAll: boolean,
  ) {
    this.recorded = new Map(past.resources.map((one) => [keyOf(one), one.inputs]));
  }

  /** Adds the marks. Must see every resource of the program before {@link settle}. */
  readonly transformation: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
    const inputs = props as Inputs;
    if (type === "command:remote:Command") return { props: this.marked(name, inputs), opts };
    const key = opts.provider instanceof ClusterProvider ? keyOf({ type, inputs }) : undefined;
    // An update of an adopted object would remove the fields that the program does not name.
    if (key === undefined || opts.ignoreChanges?.includes("metadata.labels")) return undefined;
    this.wanted.set(key, inputs);
    const before = this.recorded.get(key);
    const kept =
      type === releaseType ? before?.description : before?.metadata?.annotations?.[annotation];
    if (before === undefined) return undefined;
    const mark = this.marks.then((marks) => marks.get(key) ?? kept);
    if (type === releaseType)
      return { props: { ...props, description: inputs.description ?? mark }, opts };
    if (kept === undefined && !isUnsettled(this.past)) return undefined;
    const { metadata } = inputs;
    const marked = mark.then((value) =>
      value === undefined
        ? metadata
        : pulumi
            .output(metadata?.annotations)
            .apply((all) => ({ ...metadata, annotations: { ...all, [annotation]: value } })),
    );
    return { props: { ...props, metadata: marked }, opts };
  };

  /** A script that was under way when the CLI was killed runs again. Bramble's are all idempotent. */
  private marked(name: string, inputs: Inputs): Inputs {
    const isIt = ({ type, urn }: Past["resources"][number]) =>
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

  /**
   * Clears the way in the cluster. A preview only looks, and gives up at once: the cluster may be
   * what the run repairs.
   *
   * @param api undefined if there is no cluster yet.
   * @returns whether the provider must take over objects that exist.
   */
  async settle(api: Api | undefined): Promise<boolean> {
    const { past, wanted } = this;
    const told = new Set<string>();
    const tell = (line: string) => {
      if (!told.has(line)) void pulumi.log.warn(line);
      told.add(line);
    };
    const isPreview = pulumi.runtime.isDryRun();
    const marks = new Map<string, string>();
    let takesOver = false;
    const pass = async () => {
      if (api === undefined || this.takesAll) return [];
      const repairs = await repair({
        past,
        wanted,
        objects: new Objects(api),
        isPreview,
        tell,
        marks,
      });
      takesOver ||= repairs.takesOver;
      return repairs.waits;
    };
    if (isPreview) await pass().catch(() => undefined);
    const [late] = isPreview ? [] : await outwait("what the last run has left", pass);
    if (late) throw runError(late.line);
    this.finish(marks);
    return takesOver;
  }
}
