import * as pulumi from "@pulumi/pulumi";
import { outside, withHook } from "./outside";

const type = "bramble:run:Task";

interface TaskArgs {
  /** Whether there is work. It only reads, and gets what {@link run} has last returned. */
  readonly isDue: (result: string | undefined) => pulumi.Input<boolean>;
  /** Also runs when the task is created. The state keeps a text that it returns. */
  readonly run: () => Promise<unknown>;
  /** `run` is called in a preview too, to say what it would do. */
  readonly isPreviewed?: boolean;
}

/** How often something has run, if it runs now when it is due. Without the state, it always runs. */
export function runsOf(recorded: unknown, isDue: pulumi.Input<boolean>): pulumi.Output<number> {
  const count = outside()?.past === undefined ? Date.now() : Number(recorded ?? 0);
  return pulumi.unsecret(pulumi.output(isDue).apply((is) => count + Number(is)));
}

/**
 * Work that belongs to no object. When it is due, the input `runs` goes up and a hook does it. So a
 * preview shows it as an update, `--target` leaves it out, and one that fails is due again.
 */
export class Task extends pulumi.ComponentResource {
  constructor(name: string, args: TaskArgs, opts: pulumi.ComponentResourceOptions = {}) {
    const world = outside();
    const { inputs, outputs } = world?.recorded(type, name) ?? {};
    let result = outputs?.result;
    const work = async () => {
      const text = await args.run();
      if (typeof text === "string") result = text;
    };
    const hook = world?.hook(name, work, { onDryRun: args.isPreviewed });
    const runs = world ? runsOf(inputs?.runs, args.isDue(result)) : 0;
    super(type, name, { runs }, withHook(opts, "before", hook));
    this.registerOutputs({ result: this.urn.apply(() => result) });
  }
}
