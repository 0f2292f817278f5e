import { z } from "zod";
import type { Project, Service } from "./model";
import { type Note, type AddNote, noteAdder } from "./notes";

const text = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const texts = z.array(text).default([]);
const pairs = z.record(z.string(), text).default({});
const flag = z.union([z.boolean(), z.stringbool()]).default(false);
const words = z.array(text).nullish();
const amounts = z.looseObject({ memory: text.optional(), cpus: text.optional() }).prefault({});

/** The keys of a service that are carried over. */
const carried = z.object({
  cap_add: texts,
  cap_drop: texts,
  command: words,
  container_name: text.optional(),
  cpus: text.optional(),
  depends_on: z.record(z.string(), z.object({ condition: text.optional() })).default({}),
  deploy: z
    .looseObject({
      replicas: text.optional(),
      labels: pairs,
      resources: z.object({ limits: amounts, reservations: amounts }).prefault({}),
    })
    .prefault({}),
  devices: z
    .array(z.union([z.string(), z.object({ source: text, target: text.optional() })]))
    .default([]),
  dns: texts,
  dns_opt: texts,
  dns_search: texts,
  domainname: text.optional(),
  entrypoint: words,
  environment: pairs,
  expose: texts,
  extra_hosts: texts,
  group_add: texts,
  healthcheck: z
    .object({ test: texts, disable: flag, timeout: text.optional(), start_period: text.optional() })
    .optional(),
  hostname: text.optional(),
  image: text.default(""),
  ipc: text.optional(),
  labels: pairs,
  links: texts,
  mem_limit: text.optional(),
  mem_reservation: text.optional(),
  network_mode: text.default(""),
  networks: z.record(z.string(), z.looseObject({ aliases: texts }).nullable()).default({}),
  pid: text.optional(),
  platform: text.optional(),
  ports: z
    .array(
      z.object({
        target: z.coerce.number(),
        published: text.default(""),
        protocol: text.default("tcp"),
        host_ip: text.default(""),
        app_protocol: text.optional(),
      }),
    )
    .default([]),
  privileged: flag,
  read_only: flag,
  restart: text.optional(),
  scale: text.optional(),
  security_opt: texts,
  stdin_open: flag,
  stop_grace_period: text.optional(),
  sysctls: pairs,
  tty: flag,
  user: text.optional(),
  volumes: z
    .array(
      z.object({
        type: text,
        source: text.default(""),
        target: text,
        read_only: flag,
        volume: z.looseObject({}).default({}),
      }),
    )
    .default([]),
  working_dir: text.optional(),
  /** Of Quadlet: the names of Podman's secrets, by variable. */
  "x-secret-environment": pairs,
  /** Of Quadlet: `Type=oneshot`. */
  "x-runs-once": flag,
});

/** Keys that mounts/mounts.ts carries over. */
const mounted = /^(configs|secrets|shm_size|tmpfs|volumes_from)$/;

/** Keys that the readers have applied, or whose work the cluster does anyway. */
const irrelevant =
  /^(attach|develop|env_file|extends|init|label_file|logging|profiles|pull_policy|pull_refresh_after|x-.*)$/;

const irrelevantInDeploy = /^(replicas|labels|resources|restart_policy|(update|rollback)_config)$/;

const gpu = "name the device instead, such as `devices: [/dev/dri]`";

const advice: Readonly<Record<string, string>> = {
  build: "Bramble runs the image that is named",
  "deploy.placement": "name the host in `node`",
  "deploy.resources.reservations.devices": gpu,
  device_cgroup_rules: "name the device in `devices`",
  gpus: gpu,
  mac_address: "an app's `address` is announced by its host",
  "networks.ipv4_address": "other apps call it by name, and your network at its `address`",
  "networks.ipv6_address": "apps have no IPv6 address",
  post_start: "write it as `lifecycle` in `patch`",
  pre_stop: "write it as `lifecycle` in `patch`",
  stop_signal: "the app gets the stop signal of its image",
  ulimits: "the app gets the limits of the host's container runtime",
};

/** A service with its keys checked. */
export type Source = z.output<typeof carried> & {
  readonly name: string;
  readonly service: Service;
  readonly note: AddNote;
};

/** Reads the keys of a service, and reports those that nothing carries over. */
export function sourceOf(service: Service, notes: Note[]): Source {
  const { name, values, at } = service;
  const note = noteAdder(notes, at);
  const { data, error } = carried.safeParse(values);
  if (data === undefined) {
    const key = String(error.issues[0]?.path[0]);
    throw new Error(`${at(key)}: has a form that Compose does not know: correct it`);
  }
  const { limits, reservations } = data.deploy.resources;
  const left = (prefix: string, fields: object, known: RegExp) =>
    Object.entries(fields)
      .filter(([key, value]) => !known.test(key) && JSON.stringify(value) !== "{}")
      .map(([key]) => prefix + key);
  for (const path of [
    ...left("", values, irrelevant).filter((key) => !(key in carried.shape) && !mounted.test(key)),
    ...left("deploy.", data.deploy, irrelevantInDeploy),
    ...left("deploy.resources.limits.", limits, /^(memory|cpus)$/),
    ...left("deploy.resources.reservations.", reservations, /^(memory|cpus)$/),
    ...Object.values(data.networks).flatMap((one) => left("networks.", one ?? {}, /^aliases$/)),
  ]) {
    const [key = path, ...inner] = path.split(".");
    const fix = advice[path] ?? "if the app needs it, try to set it with `patch`";
    note(
      key,
      `${inner.join(".")} is not carried over: ${fix}`.trim(),
      /limit|^(cpu|mem|oom|stop|build)/.test(path) ? "minor" : "check",
    );
  }
  return { ...data, name, service, note };
}

/** The addresses that the files give a container in its networks. */
export const fixedAddresses = ({ networks }: Source): unknown[] =>
  Object.values(networks).map((one) => one?.["ipv4_address"]);

/** The name and the address in an entry of `extra_hosts`. */
export function extraHost(entry: string) {
  const [, host = "", ip = ""] = /^([^=:]+)[=:]\[?(.*?)\]?$/.exec(entry) ?? [];
  return { host, ip };
}

/** Turns the `extra_hosts` that lead to other containers into `links`, as their addresses change. */
export function linkExtraHosts(sources: readonly Source[]): void {
  for (const source of sources) {
    source.extra_hosts = source.extra_hosts.filter((entry) => {
      const { host, ip } = extraHost(entry);
      const other = sources.find((one) => fixedAddresses(one).includes(ip));
      if (other) source.links = [...source.links, `${other.name}:${host}`];
      return other === undefined;
    });
  }
}

/** The names by which the other containers of a project call each one. */
export function hostNames(sources: readonly Source[]): Map<Source, string[]> {
  const links = sources.flatMap((one) => one.links.map((link) => link.split(":")));
  return new Map(
    sources.map((source) => {
      const { name, container_name: container, hostname, networks } = source;
      const all = [
        ...[name, container, hostname],
        ...Object.values(networks).flatMap((one) => one?.aliases),
        ...links.filter(([linked]) => linked === name).map(([, alias]) => alias),
      ];
      const names = new Set(all.flatMap((one) => one?.toLowerCase() ?? []));
      return [source, [...names].filter((one) => one !== "localhost")];
    }),
  );
}

/** Whether a container has labels for a proxy that serves it. */
export const hasProxyLabels = ({ labels }: Source): boolean =>
  /traefik|caddy/.test(Object.keys(labels).join());

/** Whether a container is reached from outside its project. */
export const isOpen = (source: Source): boolean =>
  source.ports.length > 0 || hasProxyLabels(source);

/** The keys of a container's networks in its project. */
export const networksOf = ({ network_mode: mode, networks }: Source): string[] =>
  mode === "" && Object.keys(networks).length === 0 ? ["default"] : Object.keys(networks);

/** Whether a container has no route out: it has no network, or only internal ones. */
export function isCutOff(source: Source, { networks }: Project): boolean {
  const own = networksOf(source);
  const isInternal = (key: string) => networks[key]?.["internal"] === true;
  return source.network_mode === "none" || (own.length > 0 && own.every(isInternal));
}

/** `ghcr.io/acme/notes:1` without its version. */
export const repositoryOf = (image: string): string => image.replace(/(:[^/@]*)?(@.*)?$/, "");

/** `notes` for `ghcr.io/acme/notes:1`. */
export const programOf = ({ image }: Source): string => repositoryOf(image).replace(/.*\//, "");

/** Removes the keys whose value is unset, an empty list or an empty map. */
export function withoutEmpty<T extends object>(fields: T): T {
  const isEmpty = (value: unknown) => ["{}", "[]", "null"].includes(JSON.stringify(value ?? null));
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value))) as T;
}
