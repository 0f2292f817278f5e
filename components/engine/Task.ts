import * as pulumi from "@pulumi/pulumi";
import { outside, withHook } from "./outside";

const type = "bramble:run:Task";

interface TaskArgs {
  /** Whether there is work to do. It must only read. `result` is what {@link run} last returned. */
  readonly isDue: (result: string | undefined) => pulumi.Input<boolean>;
  /**
   * Does the work, also when the task is first created. If it returns a string, the state keeps
   * that.
   */
  readonly run: () => Promise<unknown>;
  /** `run` is called in a preview too, to say what it would do. */
  readonly isPreviewed?: boolean;
}

/**
 * A counter for an input: the recorded count, plus one if the work is due. If the state cannot be
 * read, it is the current time, so that the work always runs.
 */
export function runsOf(recorded: unknown, isDue: pulumi.Input<boolean>): pulumi.Output<number> {
  const count = outside()?.past === undefined ? Date.now() : Number(recorded ?? 0);
  return pulumi.unsecret(pulumi.output(isDue).apply((is) => count + Number(is)));
}

/**
 * Work that belongs to no object. When it is due, the input `runs` goes up and a hook does the
 * work. So a preview shows the task as an update, `--target` leaves it out, and a failed task is
 * due again.
 */
export class Task extends pulumi.ComponentResource {
  constructor(name: string, args: TaskArgs, opts: pulumi.ComponentResourceOptions = {}) {
    const run = outside();
    const { inputs, outputs } = run?.recorded(type, name) ?? {};
    let result = outputs?.result;
    const work = async () => {
      const text = await args.run();
      if (typeof text === "string") result = text;
    };
    const hook = run?.hook(name, work, { onDryRun: args.isPreviewed });
    const runs = run ? runsOf(inputs?.runs, args.isDue(result)) : 0;
    super(type, name, { runs }, withHook(opts, "before", hook));
    this.registerOutputs({ result: this.urn.apply(() => result) });
  }
}
