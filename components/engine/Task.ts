import * as pulumi from "@pulumi/pulumi";
import { runError } from "./runError";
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
 *
 * With `--continue-on-error`, the SDK resolves the URN of a failed resource too, and the engine goes
 * on to its deletions. The URN of a failed task rejects instead. That stops whatever waits for the
 * task, and an error of the program ends the run before any deletion.
 */
export class Task extends pulumi.ComponentResource {
  constructor(name: string, args: TaskArgs, opts: pulumi.ComponentResourceOptions = {}) {
    const run = outside();
    const { inputs, outputs } = run?.recorded(type, name) ?? {};
    let result = outputs?.result;
    let failure: string | undefined;
    const work = async () => {
      try {
        const text = await args.run();
        if (typeof text === "string") result = text;
      } catch (error) {
        failure = error instanceof Error ? error.message : String(error);
        throw error;
      }
    };
    const hook = run?.hook(name, work, { onDryRun: args.isPreviewed });
    const runs = run ? runsOf(inputs?.runs, args.isDue(result)) : 0;
    super(type, name, { runs }, withHook(opts, "before", hook));
    const urn = this.urn.apply((registered) => {
      if (failure === undefined) return registered;
      throw runError(`this run deletes nothing, in spite of --continue-on-error: ${failure}`);
    });
    Object.assign(this, { urn });
    this.registerOutputs({ result: this.urn.apply(() => result) });
  }
}
