import * as pulumi from "@pulumi/pulumi";
import { type Outside, showProgress, valueOf, withHook } from "../../engine/outside";
import type { Api } from "../api";
import { Unavailable } from "../patience.ts";
import { type Clock, realClock, type Wait } from "../waiting";
import { dnsWaits } from "./dns";
import { Rollouts } from "./Rollouts";
import { restartCrashing, type Workload } from "./workloads";

/** How to wait for the workloads of a resource. */
export interface Tracked<T> {
  /** Resolves when the workloads are ready. `resource` is set once Pulumi has finished its step. */
  readonly ready: (rollouts: Rollouts, resource?: T) => Promise<void>;
  readonly workloads?: (api: Api) => Promise<readonly Workload[]>;
  /**
   * Wait even with `BRAMBLE_SKIP_AWAIT`, and also hold back the resources that only use one of its
   * outputs.
   */
  readonly isStrict?: boolean;
}

interface Check extends Pick<Tracked<unknown>, "workloads"> {
  /** Resolves when Pulumi is done with the resource: true if it is left for the last check. */
  readonly isLeft: Promise<boolean>;
  readonly ready: (rollouts: Rollouts) => Promise<void>;
}

/** A clock that turns a wait into a single check: the wait fails where it would have paused. */
const singlePoll: Clock = { now: Date.now, pause: () => Promise.reject(new Error("not yet")) };

/**
 * Decides which workloads a run waits for. A hook reports each resource that the engine has
 * changed, and the run waits for that one at once, but never in the hook: see `Outside.sequel`. The
 * task `readiness` checks the unchanged ones last, so a run with `--target` skips them.
 */
export class Readiness {
  /** Why an app waits for its data, which may take longer than any start. */
  dataWaits: (api: Api, app: string) => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** Why an app is stopped, if Bramble has stopped it. */
  stoppedWaits: (api: Api, app: string) => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** False if the set-up of a host has failed, and the run has gone on. Not for a preview. */
  areHostsSetUp: () => Promise<boolean> = () => Promise.resolve(true);
  readonly rollouts: Promise<Rollouts | undefined>;
  private readonly checks: Check[] = [];
  private readonly byKey = new Map<string, Check["ready"]>();
  private readonly parents = new Map<pulumi.Resource, pulumi.Resource | undefined>();
  /** For each resource, its own wait and those of its descendants. */
  private readonly waits = new Map<pulumi.Resource, Promise<unknown>[]>();
  private readonly reasons = new Set<string>();
  private failure: Error | undefined;

  /** @param isSkipped `BRAMBLE_SKIP_AWAIT` is set: wait only for Helm releases that change. */
  constructor(
    readonly outside: Outside,
    private readonly api: Promise<Api | undefined>,
    readonly isSkipped: boolean,
  ) {
    this.rollouts = api.then((found) => found && this.rolloutsOf(found, showProgress, realClock));
  }

  /** Makes `dependsOn` wait until a workload is ready. The provider waits only until it exists. */
  readonly transformation: pulumi.ResourceTransformation = ({ resource, props, opts }) => {
    this.parents.set(resource, opts.parent);
    const given = [opts.dependsOn ?? []].flat();
    const waits = given.flatMap((one) =>
      pulumi.Resource.isInstance(one) ? (this.waits.get(one) ?? []) : [],
    );
    if (waits.length === 0) return undefined;
    const dependsOn = Promise.all(waits).then(() => given as pulumi.Input<pulumi.Resource>[]);
    return { props, opts: { ...opts, dependsOn } };
  };

  /**
   * Creates a resource, and waits for its workloads.
   *
   * @param key kind, namespace and name, as `keyOf` gives them.
   */
  track<T extends pulumi.CustomResource>(
    key: string,
    opts: pulumi.CustomResourceOptions,
    create: (opts: pulumi.CustomResourceOptions) => T,
    tracked: Tracked<T>,
  ): T {
    const { ready, workloads, isStrict = false } = tracked;
    const isAwaited = !this.outside.isPreview && (isStrict || !this.isSkipped);
    let isChanged = false;
    const changed = async () => {
      const rollouts = isAwaited ? await this.rollouts : undefined;
      if (rollouts) await this.restart(rollouts.api, tracked);
      isChanged = true;
    };
    const hook = this.outside.hook(`${key} runs`, changed, { onDryRun: true });
    const resource = create(withHook(opts, "after", hook));
    const sequels = this.waits.get(resource) ?? [];
    const isLeft = Promise.all([valueOf(resource.id), ...sequels]).then(async ([id]) => {
      const rollouts = isChanged && isAwaited ? await this.rollouts : undefined;
      if (rollouts) await ready(rollouts, resource).catch(this.blame(resource));
      // A resource that `--target` has kept from being created has no ID.
      return !isChanged && Boolean(id);
    });
    this.byKey.set(key, ready);
    this.checks.push({ isLeft, workloads, ready: (rollouts) => ready(rollouts, resource) });
    this.holdBack(resource, isLeft);
    // A resource is registered only when it has the URNs of all that its inputs come from.
    if (isStrict)
      Object.assign(resource, { urn: resource.urn.apply((urn) => isLeft.then(() => urn)) });
    return resource;
  }

  /**
   * For a transformation: adds long work after a resource is created or updated. The resources that
   * depend on it wait for that work, and so does the end of the run.
   */
  follow(
    { resource, opts }: Pick<pulumi.ResourceTransformationArgs, "resource" | "opts">,
    name: string,
    work: () => Promise<void>,
  ): pulumi.ResourceOptions {
    const sequel = this.outside.sequel(name, work);
    if (sequel === undefined) return opts;
    // The resource has no ID before its transformations have run.
    const ended = Promise.resolve()
      .then(() => valueOf((resource as pulumi.CustomResource).id))
      .then(() => sequel.begun()?.catch(this.blame(resource)));
    this.checks.push({ isLeft: ended.then(() => false), ready: () => ended });
    this.parents.set(resource, opts.parent);
    this.holdBack(resource, ended);
    return withHook(opts, "after", sequel.hook);
  }

  /**
   * Adds a wait to the last check, which begins when Pulumi is done with the resources in `after`.
   */
  add(after: readonly pulumi.Resource[], ready: Check["ready"]): void {
    this.checks.push({ isLeft: valueOf(after.map(({ urn }) => urn)).then(() => true), ready });
  }

  /** Makes the last check, and with it the end of the run, wait for some work. */
  include(work: Promise<void>): void {
    this.checks.push({ isLeft: work.then(() => false), ready: () => work });
  }

  /** Resolves when what depends on a resource may go on. */
  ready(resource: pulumi.Resource): Promise<unknown> {
    return Promise.all(this.waits.get(resource) ?? []);
  }

  /** Whether the workloads of a tracked resource are not ready right now. */
  async isDown(key: string): Promise<boolean> {
    const [api, ready] = [await this.api, this.byKey.get(key)];
    if (api === undefined || ready === undefined || this.isSkipped) return false;
    const rollouts = this.rolloutsOf(api, () => undefined, singlePoll);
    return ready(rollouts).then(
      () => false,
      (error: unknown) => (error instanceof Unavailable ? Promise.reject(error) : true),
    );
  }

  /** Waits for all that this run has changed. Then returns whether anything else is not ready. */
  async isLastCheckDue(): Promise<boolean> {
    const [api, remainingChecks] = [await this.api, await this.remainingChecks()];
    if (api === undefined || this.isSkipped) return false;
    const rollouts = this.rolloutsOf(api, (line) => this.reasons.add(line), singlePoll);
    const all = await Promise.all(remainingChecks.map(({ ready }) => succeeds(ready(rollouts))));
    return all.includes(false);
  }

  /** Waits for the workloads that this run has not changed. A preview only warns of them. */
  async lastCheck(): Promise<void> {
    const rollouts = await this.rollouts;
    if (rollouts === undefined || this.isSkipped) return;
    if (this.outside.isPreview) {
      for (const line of this.reasons) this.outside.warn(line);
      return;
    }
    const finish = async (check: Check) => {
      await this.restart(rollouts.api, check);
      await check.ready(rollouts);
    };
    await Promise.all((await this.remainingChecks()).map(finish));
  }

  /** Makes all that depends on a resource, or on one of its ancestors, wait. */
  private holdBack(resource: pulumi.Resource, wait: Promise<unknown>): void {
    for (let one: pulumi.Resource | undefined = resource; one; one = this.parents.get(one))
      this.waits.set(one, [...(this.waits.get(one) ?? []), wait]);
  }

  private async remainingChecks(): Promise<Check[]> {
    const remainingChecks: Check[] = [];
    // Await one at a time, because the user's own code may add more checks meanwhile.
    for (const check of this.checks) if (await check.isLeft) remainingChecks.push(check);
    return remainingChecks;
  }

  private rolloutsOf(api: Api, tell: (line: string) => void, clock: Clock): Rollouts {
    const rollouts = new Rollouts(api, tell, clock);
    rollouts.dataWaits = (app) => this.dataWaits(api, app);
    rollouts.stoppedWaits = (app) => this.stoppedWaits(api, app);
    rollouts.warn = this.outside.warn;
    if (!this.isSkipped) rollouts.dnsWaits = () => dnsWaits(api, this.outside.warn);
    return rollouts;
  }

  /**
   * Deletes crashing pods. That only saves time, so errors are ignored: the next wait reports them.
   */
  private async restart(api: Api, { workloads }: Pick<Check, "workloads">): Promise<void> {
    const all = (await workloads?.(api).catch(() => [])) ?? [];
    await Promise.allSettled(all.map((one) => restartCrashing(api, one, this.outside.warn)));
  }

  /** The first failure ends all waits. Report it once, on the resource that has caused it. */
  private blame(resource: pulumi.Resource) {
    return ({ message }: Error): never => {
      // Once the program's own code has ended, the SDK prints an error's `stack`.
      throw (this.failure ??= Object.assign(new pulumi.ResourceError(message, resource, true), {
        stack: message,
      }));
    };
  }
}

const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );
