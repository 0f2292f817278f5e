import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { printFailuresPlainly } from "./failures";
import { type Past, readPast, type Recorded } from "./past";
import { requireEngineVersion } from "./version";
import { engineAddress, engineRun } from "./sdk";

/**
 * The program's permission to reach hosts, the cluster, chart repositories and the Pulumi CLI.
 *
 * With it, the program may read at any time. It writes only in a {@link hook}, so that the engine
 * decides whether that happens: not in a preview, a refresh or a destroy, and not outside `--target`.
 */
export class Outside {
  readonly isPreview = pulumi.runtime.isDryRun();
  /** Runs before the engine learns that a step has failed. It begins no further step then. */
  beforeFailure: () => Promise<void> = () => Promise.resolve();
  private readonly hooks = new Map<string, pulumi.ResourceHook>();
  private readonly warned = new Set<string>();
  private readonly sequels = new Map<string, Promise<void>>();
  private hasHookFailed = false;
  /** The error of the first hook that has failed. Later ones may only follow from it. */
  private cause: string | undefined;
  private earlier: { readonly past?: Past } | undefined;

  /** What earlier runs have recorded; undefined, with a warning, if that cannot be read. */
  get past(): Past | undefined {
    return (this.earlier ??= this.readPast()).past;
  }

  /** A resource as the last run has recorded it. */
  recorded(type: string, name: string): Recorded | undefined {
    return this.past?.resources.find((one) => one.urn.endsWith(`${type}::${name}`));
  }

  /**
   * The hook of this name, which the first call creates. In a preview it returns undefined, unless
   * the hook has `onDryRun`.
   *
   * @see https://www.pulumi.com/docs/iac/concepts/options/hooks/
   */
  hook(name: string, work: pulumi.ResourceHookFunction, options?: pulumi.ResourceHookOptions) {
    if (this.isPreview && options?.onDryRun !== true) return undefined;
    const call: pulumi.ResourceHookFunction = async (step) => {
      try {
        await work(step);
      } catch (error) {
        const cause = (this.cause ??= error instanceof Error ? error.message : String(error));
        await this.finishWork();
        // The CLI prints the messages of the stack and those of this resource in a random order. With
        // the cause at the end of both, the stack's warnings cannot push it off the screen.
        await this.announce(cause, "error");
        throw error;
      }
    };
    const hook = this.hooks.get(name) ?? new pulumi.ResourceHook(name, call, options);
    this.hooks.set(name, hook);
    return hook;
  }

  /** The engine ends the program after a failure, and an update must not end half done. */
  async finishWork(): Promise<void> {
    await this.beforeFailure();
    this.hasHookFailed = true;
    await Promise.allSettled(this.sequels.values());
  }

  /**
   * A hook for long work after a step. The hook begins the work and returns: during a hook after a
   * step, the engine holds that resource's lock, and no other step can write the state. Once a hook
   * has failed, it stays until its work has ended, because the engine then waits only for steps.
   *
   * @returns the hook, and a function that gives the work if the hook has begun it.
   */
  sequel(name: string, work: () => Promise<void>) {
    const hook = this.hook(name, async () => {
      const begun = work();
      this.sequels.set(name, begun);
      const ended = Promise.allSettled([begun]);
      if (this.hasHookFailed) await ended;
    });
    return hook && { hook, begun: () => this.sequels.get(name) };
  }

  /** A hook that decides whether a failed step is repeated. */
  errorHook(name: string, decide: pulumi.ErrorHookFunction): pulumi.ErrorHook {
    return new pulumi.ErrorHook(name, async (step) => {
      const isRepeated = await decide(step);
      if (!isRepeated) await this.beforeFailure();
      return isRepeated;
    });
  }

  /** Logs a warning, unless this run has logged the same line before. */
  readonly warn = (line: string): void => {
    void this.announce(line);
  };

  /**
   * Like {@link warn}, and waits until the engine has the line: a failed run drops the SDK's log
   * queue.
   */
  async announce(line: string, level: "info" | "warn" | "error" = "warn"): Promise<void> {
    if (this.warned.has(line)) return;
    this.warned.add(line);
    // Do not wait for ever: a log line of the user's code may block the queue until the resource
    // that it names exists.
    await Promise.race([pulumi.log[level](line), sleep(10_000, undefined, { ref: false })]);
  }

  private readPast() {
    try {
      return { past: readPast(stackForCli()) };
    } catch (error) {
      const reason = String(error).trim().split("\n").at(-1) ?? "";
      this.warn(
        `pulumi stack export has failed (${reason}): after an interrupted run, use pulumi up --refresh`,
      );
      return {};
    }
  }
}

/** The name by which the Pulumi CLI finds a stack of this run's project. */
export function stackForCli(stack = pulumi.getStack()): string {
  const owner = pulumi.getOrganization();
  // A state in a folder or a bucket has no organization, and its oldest layout rejects one.
  return `${owner === "organization" ? "" : `${owner}/`}${stack}`;
}

/** Shows a line while the run lasts. The summary at its end leaves the line out. */
export const showProgress = (line: string): void =>
  void pulumi.log.info(line, undefined, undefined, true);

const runs = new WeakMap<object, Outside>();

function beginRun(): Outside {
  const address = engineAddress();
  if (address) requireEngineVersion(address);
  printFailuresPlainly();
  return new Outside();
}

/**
 * The {@link Outside} of this run. Undefined without Pulumi's engine, as in `bramble plan` and
 * tests.
 *
 * @throws pulumi.RunError with one line if the engine is too old.
 */
export function outside(): Outside | undefined {
  const run = engineRun();
  if (run === undefined) return undefined;
  const handle = runs.get(run) ?? beginRun();
  runs.set(run, handle);
  return handle;
}

/** Adds a hook that runs before, or after, a resource is created or updated. */
export function withHook<Options extends pulumi.ResourceOptions>(
  opts: Options,
  when: "before" | "after",
  hook: pulumi.ResourceHook | undefined,
): Options {
  if (hook === undefined) return opts;
  const hooks = { ...opts.hooks };
  for (const step of [`${when}Create`, `${when}Update`] as const)
    hooks[step] = [...(hooks[step] ?? []), hook];
  return { ...opts, hooks };
}

/** The value of an input; undefined if it is unknown, as in a preview or outside `--target`. */
export async function valueOf<T>(input: pulumi.Input<T>): Promise<pulumi.Unwrap<T> | undefined> {
  let value: pulumi.Unwrap<T> | undefined;
  const applied = pulumi.output(input).apply((known) => void (value = known));
  // `apply` is skipped for an unknown value. Only `isSecret` settles for such an output too.
  await pulumi.isSecret(applied);
  return value;
}

/**
 * Whether Pulumi's step on a custom resource has succeeded, in a run that is no preview. With
 * `--continue-on-error`, a resource that has failed or was skipped has a URN and may have an ID, but
 * its other outputs are unknown.
 */
export async function hasSucceeded(resource: pulumi.Resource): Promise<boolean> {
  const outputs = Object.values(resource).filter((one) => pulumi.Output.isInstance(one));
  return (await valueOf(pulumi.all(outputs).apply(() => true))) === true;
}
