import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { type ResourceHook, secret } from "@pulumi/pulumi";
import { parse, stringify } from "yaml";
import { ChangeGuard } from "../../../components/updates/ChangeGuard";
import { readLedger, stoppedWaits } from "../../../components/backup/observe";
import { checkCreation } from "../../../components/cluster/resume/Creations";
import { Objects } from "../../../components/cluster/resume/objects";
import { findRepairs } from "../../../components/cluster/resume/repair";
import { type Inputs, keyOf, type Recorded } from "../../../components/engine/past";
import { Rollouts } from "../../../components/cluster/rollout/Rollouts";
import type { Workload } from "../../../components/cluster/rollout/workloads";
import { applicationOf } from "../../../components/gitops/renderAppsDelivery";
import { VolumeMoves } from "../../../components/volumeMoves/VolumeMoves";
import { stackApps } from "../../../config/apps/stackApps";
import { type Config, configSchema } from "../../../config/schema";
import type { RunningApp } from "../../../operations/apps/findApp";
import { withFolder } from "../folders";
import { frozen } from "../frozen";
import { ownCluster, plausibleOutputs, runProgram, type Sections } from "../program";
import { pluralOf, type Process, specText, type Stored } from "./FakeApi";
import { FakeCluster } from "./FakeCluster";
import { restorer } from "./FakeData";
import { appOf } from "./pods";
import { guardedStack } from "../../../components/workloads/declaredApps";

const base = {
  ...ownCluster,
  media: { enabled: false },
  platform: Object.fromEntries(
    ["monitoring", "logging", "argocd"].map((part) => [part, { enabled: false }]),
  ),
};

export const backedUp = { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } };

/** An app with a volume, a database, a file and a secret, of which each version has its own name. */
export const shop = (version: string, more: object = {}) => ({
  image: `acme/shop:${version}`,
  port: 80,
  uses: ["postgres"],
  volumes: { "/data": { size: "1Gi" } },
  files: { "/etc/version": version },
  secrets: { [`KEY_${version.toUpperCase()}`]: "shopPassword" },
  ...more,
});

export const worker = {
  image: "acme/worker:1",
  port: 80,
  uses: ["postgres"],
  database: { name: "shop" },
};

export const tags = ["apps.shop-data", "postgres-shop"];

type Resource = Recorded & { readonly inputs: Stored };

/** How a run or a command has ended. */
export interface Ended {
  /** Empty for exit code 0, and `killed` if it was. */
  readonly error: string;
  readonly said: string;
  readonly seconds: number;
  readonly process: Process;
  /** How many writes it has made, and how often a container has started or ended meanwhile. */
  readonly steps: number;
}

/** A run outlasts a short power cut. After the other, the hosts boot when the run has failed. */
export const interruptions = ["kill", "power cut", "short power cut", "sleep"] as const;

/** What goes wrong while a process runs. */
export interface Trouble {
  /** It is killed at this write. */
  readonly killedAt?: number;
  /** It is killed after so many seconds. */
  readonly killedAfter?: number;
  /** At the step of this number, or at the first one that matches. */
  readonly interrupted?: {
    readonly by: (typeof interruptions)[number] | "dead host";
    readonly step: number | RegExp;
  };
  readonly fault?: Process["fault"];
  /** The kinds that `--target` or `--exclude` leaves out of the run. */
  readonly without?: readonly string[];
  /** pi-2 dies after so many seconds. */
  readonly hostDiesAfter?: number;
}

/** Parsed stack files, by their JSON. Each step of a test reads its file several times. */
const configs = new Map<string, Config>();

/** The resources of stack files. Tests of faults deploy the same file hundreds of times. */
const programs = new Map<string, readonly Resource[]>();

const guarded = new WeakMap<Config, ReturnType<typeof guardedStack>>();

function guardedOf(config: Config) {
  const stack = guarded.get(config) ?? guardedStack(config);
  guarded.set(config, stack);
  return stack;
}

const faked =
  /:(Service|Secret|ConfigMap|Job|Deployment|CronJob|HorizontalPodAutoscaler|Database|ClusterPatch|PersistentVolumeClaimPatch)$/;

/** Unlike those of own apps, the claims of the media stack are no patches. */
const isMediaClaim = (urn: string) => /MediaStack\$[^$]*:PersistentVolumeClaim::/.test(urn);

async function resourcesOf(file: Sections, secrets: Record<string, string>): Promise<Resource[]> {
  const { registrations } = await runProgram(
    { ...base, ops: backedUp, ...file },
    { secrets, outputs: plausibleOutputs },
  );
  return registrations
    .filter(({ type, urn }) => faked.test(type) || isMediaClaim(urn))
    .map(({ urn, type, inputs }) => ({
      urn,
      type,
      inputs: JSON.parse(JSON.stringify(inputs, reveal)) as Stored,
    }))
    .filter(({ inputs }) =>
      ["apps", "media", "postgres"].includes(inputs.metadata.namespace ?? ""),
    );
}

const phases = [["Secret", "ConfigMap"], ["Job"], ["Deployment", "CronJob"]];

/**
 * A stack on a {@link FakeCluster}. The resources are those of the real program. This stands in for
 * Pulumi's engine: it updates what differs from its state or needs a repair, between the real hooks, and
 * deletes last. Like the engine, it begins no step after one has failed.
 */
export class FakeStack {
  /** The sections of the stack file that tests change. */
  file: Sections = {};
  password = "first";
  /** More secrets of the stack file. */
  secrets: Readonly<Record<string, string>> = {};
  private readonly state = new Map<string, Resource>();
  private isIncomplete = false;
  /** Until a run has succeeded. The state is also empty after the last app has been removed. */
  private isFirst = true;
  private running: Process | undefined;

  constructor(
    readonly directory: string,
    readonly cluster = new FakeCluster(),
  ) {}

  get config() {
    const sections = { ...base, ops: backedUp, ...this.file };
    const key = JSON.stringify(sections);
    const config = configs.get(key) ?? frozen(structuredClone(configSchema.parse(sections)));
    configs.set(key, config);
    return config;
  }

  /** The value that an app's Secret has for a variable. */
  secret(key: string): string | undefined {
    const value = this.cluster.get("secrets", "apps", "shop")?.data?.[key];
    return value && Buffer.from(value, "base64").toString();
  }

  async up(file: Sections = this.file, trouble: Trouble = {}, isPreview = false): Promise<Ended> {
    this.file = file;
    const text = JSON.stringify(file);
    const secrets = {
      ...this.secrets,
      ...(text.includes("shopPassword") && { shopPassword: this.password }),
      ...(text.includes('"s3"') && { snapshotS3AccessKey: "id", snapshotS3SecretKey: "key" }),
    };
    const key = JSON.stringify([file, secrets]);
    const resources = programs.get(key) ?? frozen(await resourcesOf(file, secrets));
    programs.set(key, resources);
    if (!isPreview) this.publishNames(resources);
    const steps = resources.filter(({ inputs }) => inputs.kind !== "Service");
    return this.during(
      (process) => this.deploy(process, steps, isPreview, trouble.without),
      trouble,
    );
  }

  /** Runs a command for an app. The stack file has what the command has written to it afterwards. */
  async command(
    app: string,
    work: (app: RunningApp) => Promise<unknown>,
    trouble: Trouble = {},
  ): Promise<Ended> {
    const { directory, config, cluster } = this;
    const path = join(directory, "Pulumi.home.yaml");
    writeFileSync(
      path,
      stringify(
        { config: { "bramble:apps": this.file["apps"] } },
        { aliasDuplicateObjects: false },
      ),
    );
    // The progress of a command's own Jobs goes to standard error.
    const progress = mock.method(console, "error", (line: string) => this.running?.tell(line));
    const ended = await this.during(({ kubectl, clock, tell }) => {
      const workload = {
        ...cluster.get("deployments", "apps", app),
        kind: "Deployment",
      } as RunningApp["workload"];
      const running = {
        stack: "home",
        directory,
        print: tell,
        app,
        config,
        kubectl,
        clock,
        workload,
      };
      return work({
        ...running,
        attached: () => Promise.resolve(0),
        cluster: [],
        namespace: "apps",
      });
    }, trouble).finally(() => {
      progress.mock.restore();
    });
    const written = parse(readFileSync(path, "utf8")) as { config: Sections };
    this.file = { ...this.file, apps: written.config["bramble:apps"] };
    return ended;
  }

  /** `pulumi refresh`: the state gets what the cluster has, and loses what the cluster lacks. */
  refresh(): void {
    for (const [urn, one] of this.state) {
      const { kind = "", metadata } = one.inputs;
      const live = this.cluster.get(pluralOf(kind), metadata.namespace, metadata.name);
      const [outputs, was] = [structuredClone(live), one.outputs as Stored];
      if (outputs === undefined) this.state.delete(urn);
      else if (
        JSON.stringify([outputs.spec, outputs.data]) !== JSON.stringify([was.spec, was.data])
      )
        this.state.set(urn, { ...one, inputs: { ...outputs, kind }, outputs });
    }
  }

  /** Empties the state, as `pulumi destroy` and `cluster restore --everything` do. */
  forget(): void {
    this.state.clear();
  }

  /** Kills the process that runs. */
  kill(): void {
    if (this.running) this.running.lives = -1;
  }

  /** Gives an app to an Argo CD with self-heal. Returns a reader of its sync policy. */
  deliverByArgoCd(app: string, syncPolicy: object) {
    const delivery = { apps: "argocd", repository: "https://git.example.org/a.git" };
    this.file = {
      ...this.file,
      delivery,
      platform: { ...base.platform, argocd: { enabled: true } },
    };
    const metadata = { name: applicationOf(app), namespace: "argocd", labels: { app } };
    this.cluster.put("applications", { metadata, spec: { syncPolicy } });
    for (const [urn, { inputs }] of this.state)
      if (inputs.metadata.name === app) this.state.delete(urn);
    type Application = { spec: { syncPolicy: object } } | undefined;
    return () =>
      this.cluster.get<Application>("applications", "argocd", metadata.name)?.spec.syncPolicy;
  }

  /** Lets the host come back and the restorer finish. */
  async settle(): Promise<void> {
    const { cluster } = this;
    cluster.diedAt = undefined;
    await cluster.run(
      () => !Object.keys(cluster.ledger.data ?? {}).some((key) => key.startsWith("stopped")),
      1500,
    );
    await cluster.run(() => false, 8);
  }

  /** A Service has no hooks, so it is there at once, without a step. */
  private publishNames(resources: readonly { inputs: Stored }[]): void {
    for (const { inputs } of resources)
      if (inputs.kind === "Service" && /-(pods|exposed)$/.test(inputs.metadata.name))
        this.cluster.networkServices.set(appOf(inputs), inputs.spec ?? {});
    for (const [app, { aliases }] of Object.entries(this.config.apps))
      for (const alias of aliases) this.cluster.aliases.set(alias, app);
  }

  private async during(
    work: (process: Process) => Promise<unknown>,
    trouble: Trouble,
  ): Promise<Ended> {
    const { cluster } = this;
    const [own, began] = [(this.running = cluster.process()), cluster.second];
    const handlers = (["SIGINT", "SIGTERM"] as const).map(
      (signal) => [signal, process.listeners(signal)] as const,
    );
    own.lives = trouble.killedAt ?? Infinity;
    own.fault = trouble.fault;
    let [steps, { interrupted }] = [0, trouble];
    own.onWrite = cluster.onStep = (what) => {
      const { by, step } = interrupted ?? {};
      const isDue = step instanceof RegExp ? step.test(what) : step === steps;
      steps += 1;
      if (!by || !isDue || own.lives < 0) return;
      interrupted = undefined;
      own.tell(`(${by}: ${what})`);
      if (by === "kill") this.kill();
      else if (by === "dead host") cluster.diedAt = cluster.second;
      else if (by === "sleep") own.wakesAt = cluster.second + (own.sleptSeconds = 90);
      else cluster.cutPower(by === "power cut" ? Infinity : 40);
    };
    let error: string | undefined;
    work(own).then(
      () => (error = ""),
      (thrown: unknown) => (error = (thrown as Error).message),
    );
    const isOver = () => {
      if (cluster.second === began + (trouble.hostDiesAfter ?? -1))
        cluster.diedAt ??= cluster.second;
      if (cluster.second === began + (trouble.killedAfter ?? -1)) this.kill();
      return error !== undefined || own.lives < 0;
    };
    const hasEnded = await cluster.run(isOver, 3600);
    const said = own.said.map(([, line]) => line.trimEnd()).join("\n");
    assert.ok(hasEnded, `it does not end:\n${said}`);
    own.lives = -1;
    cluster.boot();
    // A killed command has not removed its own.
    for (const [signal, before] of handlers)
      for (const one of process.listeners(signal))
        if (!before.includes(one)) process.off(signal, one);
    return { error: error ?? "killed", said, seconds: cluster.second - began, process: own, steps };
  }

  private async deploy(
    own: Process,
    resources: readonly Resource[],
    isPreview: boolean,
    without: readonly string[] = [],
  ): Promise<void> {
    const { cluster, state } = this;
    const past = { resources: [...state.values()], pending: [], isIncomplete: this.isIncomplete };
    const announce = (line: string) =>
      Promise.resolve(own.said.some(([, said]) => said === line) ? undefined : line).then(
        (fresh) => {
          if (fresh) own.tell(fresh);
        },
      );
    const guard = new ChangeGuard(
      {
        isPreview,
        past,
        hook: (_name, callback, options) =>
          isPreview && !options?.onDryRun ? undefined : ({ callback } as ResourceHook),
        announce,
      },
      guardedOf(this.config),
    );
    const rollouts = new Rollouts(own.api, own.tell, own.clock);
    rollouts.stoppedWaits = async (app) =>
      stoppedWaits(own, await readLedger(own.api, restorer), app);
    const register = new Map<Resource, (urn: string) => void>();
    const options = new Map(
      resources.map((one) => {
        const resource = { urn: new Promise((resolve) => register.set(one, resolve)) };
        const args = {
          type: one.type,
          props: propsOf(one.inputs),
          resource,
          opts: { dependsOn: [{}] },
        };
        return [one, guard.transformation(args as never)?.opts];
      }),
    );
    const ofApps = resources.filter(({ inputs }) => guard.apps.isOfApp(inputs));
    const objects = new Objects(own.api);
    const repairs = await findRepairs({
      past,
      wanted: new Map(ofApps.map((one) => [keyOf(one) ?? "", one.inputs as Inputs])),
      objects,
      isDown: (key) => Promise.resolve(/^(Deployment|Job) /.test(key) && !this.runs(key)),
      isOutdated: (object) => guard.apps.isOutdated(own.api, object),
    });
    this.isIncomplete ||= !isPreview;
    const moves = new VolumeMoves(
      { isPreview, announce },
      this.config,
      guardedOf(this.config),
      own,
      this.isFirst,
    );
    if ((await moves.survey()).isDue) await moves.run();
    if (!isPreview) cluster.applyStorage?.(this.config);
    guard.connect(own, rollouts);
    await guard.beforeRemoval();
    const run = { hasFailed: false };
    let endRun: () => void = () => undefined;
    const runEnded = new Promise<void>((resolve) => (endRun = resolve));
    const step = async (one: Resource) => {
      const { dependsOn = [], hooks } = options.get(one) ?? {};
      await Promise.race([Promise.all(dependsOn as unknown[]), runEnded]);
      const registered = () => register.get(one)?.(one.urn);
      const { inputs, urn } = one;
      const [old, repair, plural] = [
        state.get(urn)?.inputs,
        repairs.get(keyOf(one) ?? ""),
        pluralOf(inputs.kind ?? ""),
      ];
      if (run.hasFailed) return;
      if (ofApps.includes(one) && without.includes(inputs.kind ?? "")) return registered();
      if (specText(old) === specText(inputs) && !repair) return registered();
      const live = cluster.get(plural, inputs.metadata.namespace, inputs.metadata.name);
      const isReplaced =
        plural === "jobs" &&
        (JSON.stringify(old?.spec) !== JSON.stringify(inputs.spec) ||
          JSON.stringify(live?.status ?? {}).includes("Failed"));
      const call = async (when: "beforeUpdate" | "afterUpdate") => {
        for (const hook of hooks?.[when] ?? [])
          await (hook as ResourceHook).callback({
            oldInputs: old,
            newInputs: inputs,
          } as never);
      };
      if (isReplaced && !isPreview) {
        await objects.remove(inputs);
        state.delete(urn);
      }
      await call("beforeUpdate").catch(async (error: unknown) => {
        await guard.endUpdates();
        throw error;
      });
      if (isPreview) return registered();
      while ((await repair?.fix?.({ inputs, isUpdate: old !== undefined && !isReplaced }))?.length)
        await own.clock.pause();
      if (this.isFirst && past.resources.length === 0) {
        const creation = { ...one, retainOnDelete: false, isRecorded: false, isLeftover: false };
        await checkCreation(objects, creation, { isPreview, warn: own.tell });
      }
      await own.api("/a-step-of-the-provider", "PATCH");
      const outputs = this.apply(inputs);
      // The engine records the step while the work that follows it goes on.
      state.set(urn, { ...one, outputs });
      const sequel = call("afterUpdate");
      registered();
      await sequel;
      if (plural === "jobs" || plural === "deployments") await rollouts.ready(workloadOf(inputs));
    };
    // The backup jobs of a new database come before its server, and the database after it.
    const rank = ({ inputs }: Resource) => ["Cluster", "Database"].indexOf(inputs.kind ?? "");
    for (const one of resources.toSorted((a, b) => rank(a) - rank(b)))
      if (!ofApps.includes(one)) await step(one);
    const update = async (app: string) => {
      const parts = ofApps.filter(
        ({ inputs }) => inputs.metadata.name.replace(/(-canary)?(-before)?$/, "") === app,
      );
      for (const kinds of phases)
        await Promise.all(
          parts.filter(({ inputs }) => kinds.includes(inputs.kind ?? "")).map(step),
        );
    };
    const failed = (error: unknown) => {
      run.hasFailed = true;
      endRun();
      throw error;
    };
    const ends = await Promise.allSettled(
      Object.keys(stackApps(this.config)).map((app) => update(app).catch(failed)),
    );
    // Pulumi shows each error.
    const errors = ends.flatMap((end) =>
      end.status === "rejected" ? (end.reason as Error).message : [],
    );
    if (errors.length > 0) throw new Error([...new Set(errors)].join("\n"));
    await guard.finished();
    if (isPreview || without.length > 0) return;
    for (const { inputs } of ofApps)
      if (inputs.kind === "Deployment") await rollouts.ready(workloadOf(inputs));
    const order = ({ inputs }: Resource) =>
      phases.findIndex((kinds) => kinds.includes(inputs.kind ?? ""));
    for (const { urn, inputs } of [...state.values()].sort((a, b) => order(b) - order(a))) {
      if (resources.some((one) => one.urn === urn)) continue;
      await own.api("/a-step-of-the-provider", "PATCH");
      if (!/Claim|Database|Cluster/.test(inputs.kind ?? ""))
        cluster.remove(pluralOf(inputs.kind ?? ""), inputs);
      state.delete(urn);
    }
    this.isIncomplete = this.isFirst = false;
  }

  private runs(key: string): boolean {
    const [kind = "", namespace, name = ""] = key.split(/[ /]/);
    const live = this.cluster.get(pluralOf(kind), namespace, name);
    return kind === "Job"
      ? !live || JSON.stringify(live.status).includes("Complete")
      : this.cluster.serving(name).length > 0;
  }

  /** The provider takes over what kubectl has written, so only the keys of another manager stay. */
  private apply(inputs: Stored): Stored {
    const { cluster } = this;
    const { kind = "", metadata } = inputs;
    const managedFields = [
      { manager: "pulumi-kubernetes", operation: "Apply", time: cluster.time },
    ];
    const old = cluster.get(pluralOf(kind), metadata.namespace, metadata.name);
    const others = (old?.metadata.managedFields ?? []).filter((one) =>
      JSON.stringify(one).includes('"bramble"'),
    );
    const kept = Object.entries(old?.data ?? {}).filter(([key]) =>
      JSON.stringify(others).includes(`"f:${key}"`),
    );
    // Pulumi ignores the replicas of an app that has an autoscaler.
    const { replicas } = (old?.spec ?? {}) as { replicas?: number };
    const isScaled =
      replicas !== undefined && typeof this.config.apps[metadata.name]?.replicas === "object";
    const applied = {
      ...inputs,
      ...(isScaled && { spec: { ...inputs.spec, replicas } }),
      ...(inputs.data && { data: { ...Object.fromEntries(kept), ...inputs.data } }),
      metadata: { ...metadata, managedFields: [...managedFields, ...others] },
    };
    const live =
      kind === "PersistentVolumeClaim"
        ? cluster.applyClaim(applied)
        : cluster.put(pluralOf(kind), applied);
    if (kind === "Database") live.status = { applied: true };
    if (kind === "Cluster") cluster.addVolume(inputs, "pi-1");
    return JSON.parse(JSON.stringify(live)) as Stored;
  }
}

/** Like the SDK, which makes a secret output of a Secret's data. */
const propsOf = (inputs: Stored) =>
  inputs.kind === "Secret" ? { ...inputs, data: secret(inputs.data) } : inputs;

const workloadOf = ({ kind, metadata: { namespace = "", name }, spec }: Stored) =>
  ({ kind, namespace, name, wanted: kind === "Job" ? undefined : spec }) as Workload;

function reveal(_key: string, value: unknown): unknown {
  const isSecret =
    typeof value === "object" && value !== null && "4dabf18193072939515e22adb298388d" in value;
  return isSecret ? (value as { value?: unknown }).value : value;
}

/** A test that begins with a deployed stack, whose app `shop` is written to throughout. */
export const from =
  (file: Record<string, unknown>, test: (stack: FakeStack) => Promise<void>) => () =>
    withFolder(async (folder) => {
      const stack = new FakeStack(folder);
      assert.equal((await stack.up(file)).error, "");
      stack.cluster.isWritten = true;
      await stack.settle();
      await test(stack);
      assert.deepEqual(stack.cluster.faults, []);
    });
