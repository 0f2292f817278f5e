import type { Api } from "../../../components/cluster/api";
import { patient, Transient } from "../../../components/cluster/patience.ts";
import type { Clock } from "../../../components/cluster/waiting";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { frozen } from "../frozen";

export interface Stored {
  apiVersion?: string;
  kind?: string;
  metadata: {
    name: string;
    namespace?: string;
    uid?: string;
    generation?: number;
    resourceVersion?: string;
    creationTimestamp?: string;
    deletionTimestamp?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    ownerReferences?: { uid?: string }[];
    managedFields?: object[];
  };
  spec?: object;
  status?: object;
  data?: Record<string, string>;
}

const groups = {
  "/api/v1": "Pod ConfigMap Secret Node PersistentVolume PersistentVolumeClaim Event",
  "/apis/apps/v1": "Deployment StatefulSet ReplicaSet",
  "/apis/batch/v1": "Job CronJob",
  "/apis/storage.k8s.io/v1": "StorageClass",
  "/apis/postgresql.cnpg.io/v1": "Database",
  "/apis/argoproj.io/v1alpha1": "Application",
};

export const pluralOf = (kind: string) => kind.toLowerCase() + (kind.endsWith("s") ? "es" : "s");

const copy = <T>(value: T) => JSON.parse(JSON.stringify(value)) as T;

const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const texts = new WeakMap<object, string>();

/**
 * The JSON of a stored `spec`, or of a part of it. Waits and controllers ask for it each second, so
 * it is made once. The value is frozen, so that the text stays true: change it with `put`.
 */
export function specText(spec: object | undefined): string {
  if (spec === undefined) return "";
  const known = texts.get(spec);
  if (known !== undefined) return known;
  const text = JSON.stringify(spec);
  texts.set(frozen(spec), text);
  return text;
}

/** The JSON of an object. Every object has `metadata`, so the spec follows a comma. */
function objectText({ spec, ...rest }: Stored): string {
  const text = JSON.stringify(rest);
  return spec === undefined ? text : `${text.slice(0, -1)},"spec":${specText(spec)}}`;
}

const immutable = ({ spec }: Stored) => JSON.stringify({ ...spec, suspend: undefined });

/** RFC 7386. */
function merged(target: unknown, patch: unknown): unknown {
  if (!isMap(patch)) return patch;
  const all = isMap(target) ? target : {};
  const changed = Object.entries(patch).map(([key, value]) => [key, merged(all[key], value)]);
  return Object.fromEntries(
    [...Object.entries(all), ...changed].filter(([key]) => patch[String(key)] !== null),
  );
}

/** A process that talks to the cluster, until it is killed. */
export interface Process {
  readonly api: Api;
  readonly kubectl: Kubectl;
  readonly clock: Clock;
  readonly tell: (line: string) => void;
  /** With the second at which it was said. */
  readonly said: [number, string][];
  /** Each request that was no GET. */
  readonly writes: string[];
  /** It dies instead of making more writes than this. */
  lives: number;
  /** Runs before each write that is more than a heartbeat. */
  onWrite?: (request: string) => void;
  /** Its laptop sleeps until this second: it does nothing, and a request on its way arrives late. */
  wakesAt: number;
  sleptSeconds: number;
  /** How many requests it has made. */
  calls: number;
  /** The request that fails once, by its number. */
  fault?: { readonly call: number; readonly hasEffect: boolean } | undefined;
}

/**
 * Stands in for the API server, with a clock that only {@link run} moves. Like the real one, it refuses
 * a second object of a name, an outdated resourceVersion and another template for a Job, and lists items
 * without their kind. It has no admission, defaults or field managers.
 */
export class FakeApi {
  second = 0;
  /** The controllers: each runs once a second. */
  readonly loops: (() => unknown)[] = [];
  /** What every request fails with. */
  outage: Transient | undefined;
  /** Runs when a container has started or ended. */
  onStep: (what: string) => void = () => undefined;
  readonly logs = new Map<string, string>();
  private readonly objects = new Map<string, Map<string, Stored>>();
  private sleepers: (() => void)[] = [];
  private count = 0;

  get now(): number {
    return Date.UTC(2026, 0, 1) + this.second * 1000;
  }

  get time(): string {
    return new Date(this.now).toISOString();
  }

  all<T = Stored>(plural: string): NoInfer<T>[] {
    return [...this.of(plural).values()] as T[];
  }

  get<T = Stored>(
    plural: string,
    namespace: string | undefined,
    name: string,
  ): NoInfer<T> | undefined {
    return this.of(plural).get(`${namespace ?? ""}/${name}`) as T | undefined;
  }

  /** Creates an object, or replaces all of it but its status. */
  put<T extends Stored>(plural: string, given: T): T {
    const object = copy(given);
    const { namespace, name } = object.metadata;
    const old = this.get(plural, namespace, name);
    const isChanged = specText(old?.spec) !== specText(object.spec);
    Object.assign(object.metadata, {
      uid: old?.metadata.uid ?? `uid-${(this.count += 1)}`,
      creationTimestamp: old?.metadata.creationTimestamp ?? this.time,
      resourceVersion: String((this.count += 1)),
      generation: (old?.metadata.generation ?? 0) + Number(isChanged),
    });
    if (old?.status) object.status = old.status;
    this.of(plural).set(`${namespace ?? ""}/${name}`, object);
    return object;
  }

  /** A pod goes when its kubelet has ended it. */
  remove(plural: string, { metadata }: Stored, isForced = plural !== "pods"): void {
    if (isForced) this.of(plural).delete(`${metadata.namespace ?? ""}/${metadata.name}`);
    else metadata.deletionTimestamp ??= this.time;
  }

  /** Returns the function that puts the objects back as they are now. Pods and Jobs start anew. */
  snapshot(): () => void {
    const saved = [...this.objects].map(([plural, all]) => [plural, copy([...all])] as const);
    return () => {
      for (const all of this.objects.values()) all.clear();
      for (const [plural, all] of saved)
        if (!["pods", "jobs"].includes(plural)) this.objects.set(plural, new Map(copy(all)));
    };
  }

  process(): Process {
    const never = new Promise<never>(() => undefined);
    const pause = async () => {
      do await (own.lives < 0 ? never : new Promise<void>((wake) => this.sleepers.push(wake)));
      while (this.second < own.wakesAt);
    };
    const send: Api = async (path, method = "GET", body) => {
      if (method !== "GET" && own.lives >= 0 && !this.isHeartbeat(path, body))
        own.onWrite?.(`${method} ${path}`);
      if (this.second < own.wakesAt) await pause();
      if (method !== "GET" && own.lives >= 0) own.lives -= 1;
      await (own.lives < 0 ? never : undefined);
      if (this.outage) throw this.outage;
      const fault = (own.calls += 1) === own.fault?.call ? own.fault : undefined;
      if (fault?.hasEffect === false) throw new Transient("500 etcdserver: leader changed");
      if (method !== "GET") own.writes.push(`${method} ${path}`);
      const text = this.answer(path, method, body && copy(body as Stored));
      if (fault) throw new Transient("socket hang up");
      return text;
    };
    const tell = (line: string) => void own.said.push([this.second, line]);
    const clock: Clock = {
      now: () => this.now,
      pause,
      every: (seconds, work) => {
        const loop = () => {
          if (this.second % seconds === 0 && own.lives >= 0 && this.second >= own.wakesAt) work();
        };
        this.loops.push(loop);
        return () => void this.loops.splice(this.loops.indexOf(loop), 1);
      },
    };
    const own: Process = {
      api: patient(send, { clock, tell }),
      said: [],
      writes: [],
      lives: Infinity,
      calls: 0,
      wakesAt: 0,
      sleptSeconds: 0,
      tell,
      clock,
      kubectl: async ([verb = "", raw, path = "", , namespace = ""], input) => {
        if (verb === "logs") return this.logs.get(raw ?? "") ?? "";
        if (verb === "get" && raw === "cronjob")
          return (await send(`/apis/batch/v1/namespaces/${namespace}/cronjobs/${path}`)) ?? "";
        const method = { get: "GET", create: "POST", replace: "PUT", delete: "DELETE" }[verb];
        if (raw !== "--raw" || method === undefined)
          throw new Error(`kubectl ${verb} ${raw ?? ""} is not faked`);
        const text = await send(
          path,
          method,
          input === undefined ? undefined : (JSON.parse(input) as object),
        );
        if (text === undefined) throw new Error("Error from server (NotFound)");
        return text;
      },
    };
    return own;
  }

  /** Lets time pass until something holds. */
  async run(isOver: () => boolean, seconds: number): Promise<boolean> {
    const end = this.second + seconds;
    for (; ; this.second += 1) {
      await new Promise(setImmediate);
      if (isOver()) return true;
      if (this.second >= end) return false;
      for (const loop of [...this.loops]) await loop();
      for (const wake of this.sleepers.splice(0)) wake();
    }
  }

  private isHeartbeat(path: string, body: Partial<Stored> = {}): boolean {
    if (!path.endsWith("/ledger")) return false;
    const [one, other] = [body, this.get("configmaps", body.metadata?.namespace, "ledger")].map(
      (ledger) => JSON.stringify(ledger?.data ?? {}).replaceAll(/heartbeat\W+\d+/g, ""),
    );
    return one === other;
  }

  private of(plural: string): Map<string, Stored> {
    let objects = this.objects.get(plural);
    if (objects === undefined) this.objects.set(plural, (objects = new Map<string, Stored>()));
    return objects;
  }

  /** Answers one request, without any fault. */
  answer(url: string, method: string, body: Stored | undefined): string | undefined {
    const [path = "", query] = url.split("?");
    const [group, kinds] = Object.entries(groups).find(([one]) => path.startsWith(one)) ?? [];
    if (group === undefined || kinds === undefined) return undefined;
    if (path === group) {
      const resources = kinds
        .split(" ")
        .map((kind) => ({ kind, name: pluralOf(kind), namespaced: true }));
      return JSON.stringify({ resources });
    }
    const [, namespace, plural = "", name, part] =
      /^(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?(?:\/(\w+)?)?$/.exec(
        path.slice(group.length),
      ) ?? [];
    if (name === undefined && body !== undefined) {
      if (this.get(plural, namespace, body.metadata.name)) return undefined;
      return JSON.stringify(
        this.put(plural, { ...body, metadata: { ...body.metadata, namespace } }),
      );
    }
    if (name === undefined) {
      const selector = new URLSearchParams(query).get("labelSelector")?.split(",") ?? [];
      const wanted = selector.map((one) => one.split("="));
      const items = this.all(plural).filter(
        ({ metadata: { namespace: own, labels = {} } }) =>
          (namespace ?? own) === own && wanted.every(([key = "", value]) => labels[key] === value),
      );
      return `{"items":[${items.map((one) => objectText({ ...one, kind: undefined })).join()}]}`;
    }
    const live = this.get(plural, namespace, name);
    if (live === undefined) return undefined;
    if (part === "log") return this.logs.get(name) ?? "";
    const { replicas = 0 } = (live.spec ?? {}) as { replicas?: number };
    const seen =
      part === "scale"
        ? { metadata: live.metadata, spec: { replicas: replicas || undefined } }
        : live;
    if (method === "DELETE")
      this.remove(plural, live, query === "gracePeriodSeconds=0" || undefined);
    if (method === "DELETE" || body === undefined) return objectText(seen);
    const next = (method === "PATCH" ? merged(seen, body) : body) as Stored;
    if (next.metadata.resourceVersion !== live.metadata.resourceVersion) return undefined;
    if (plural === "jobs" && immutable(next) !== immutable(live))
      throw new Error(`${path}: 422 field is immutable`);
    const scaled = { ...live, spec: { ...live.spec, replicas: 0, ...next.spec } };
    return JSON.stringify(this.put(plural, part === "scale" ? scaled : next));
  }
}
