import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, resolve } from "node:path";
import type { z } from "zod";
import type { apps } from "../../../config/apps";
import { serviceNames } from "../../../catalogue/services";
import { isInventoryName } from "../../../config/inventory";
import { configKeys } from "../../../config/parse";
import { type Backing, backingImages, backingOf, connected } from "./backing";
import { hiddenValues, holdsSecret, isSecret } from "./secret";
import {
  holdsHost,
  hostPattern,
  isMap,
  listOf,
  pairsOf,
  type Project,
  type Service,
  textOf,
  wordsOf,
} from "./service";

/** A row of `bramble:apps` as written in the stack file. */
export type Row = z.input<typeof apps>[string];

/** What becomes of a project. */
export interface Translation {
  readonly rows: Readonly<Record<string, Row>>;
  /** Values for the encrypted config, by key. */
  readonly secrets: ReadonlyMap<string, string>;
  /** One line for each part without an equivalent: where it is, and what to do. */
  readonly notes: readonly string[];
}

/** What all services of a project share while they are translated. */
interface Context {
  readonly project: Project;
  /** The services that become apps, with their names. */
  readonly apps: ReadonlyMap<Service, string>;
  readonly backings: readonly Backing[];
  /** Secrets that must not appear in anything else. */
  readonly hidden: readonly string[];
  readonly secrets: Map<string, string>;
}

type Note = (key: string, text: string) => void;

const outside = "or run it in Docker or Podman beside k3s";

/** How to make an image for a Raspberry Pi. */
export const imageBuild = "docker buildx build --platform linux/arm64 --tag <image> --push .";

/** What to do about keys without an equivalent. */
const advice: Readonly<Record<string, string>> = {
  build: `Bramble builds no images: run \`${imageBuild}\``,
  cap_add: `apps get no more capabilities: try without, ${outside}`,
  devices: `apps get no devices of the host: try without, ${outside}`,
  extends: "write one file first: docker compose config >all.yaml",
  network_mode: `apps have a network of their own: \`lan\` lets one call devices in yours; if it was behind a VPN, run it in Docker or Podman beside k3s`,
  privileged: `apps are never privileged: try without, ${outside}`,
  working_dir: "name the programs in `command` and `args` with their full path",
};

/** Keys that are translated below, or that need no translation in a cluster. */
const covered =
  /^(command|container_name|depends_on|deploy|entrypoint|env_file|environment|expose|healthcheck|hostname|image|init|labels|links|logging|mem_limit|networks|platform|ports|profiles|pull_policy|restart|scale|secrets|stdin_open|tmpfs|tty|user|volumes|x-.*)$/;

/** Ports that do not speak HTTP: number, name, and images that listen there without saying so. */
const otherPorts: readonly (readonly [port: number, name: string, image?: RegExp])[] = [
  [22, "ssh"],
  [25, "smtp"],
  [53, "dns"],
  [1883, "mqtt", /^(eclipse-)?mosquitto/],
  [3306, "mysql", /^(mysql|mariadb)/],
  [5432, "postgres", /^(postg|pgvect)/],
  [5672, "amqp", /^rabbitmq/],
  [6379, "redis", /^(redis|valkey)/],
  [11211, "memcached", /^memcached/],
  [27017, "mongodb", /^mongo/],
];

const shortPort =
  /^(?:(?<host_ip>\[.*\]|\d+(?:\.\d+){3}):)?(?:\d*:)?(?<target>\d+)(?:\/(?<protocol>tcp|udp))?$/;

/** The port at which others call a service that names none. */
function calledPort({ aliases, values }: Service, { services }: Project): unknown {
  const called = new RegExp(`${hostPattern(aliases).source}:(\\d+)`);
  const texts = services.flatMap(({ environment }) => Object.values(environment));
  const image = basename(textOf(values["image"]));
  return (
    texts.flatMap((text) => called.exec(text)?.[1] ?? [])[0] ??
    otherPorts.find(([, , images]) => images?.test(image))?.[0]
  );
}

/** Ports, route and health check. */
function reachOf(service: Service, name: string, project: Project, note: Note): Partial<Row> {
  const { values } = service;
  const { services } = project;
  const read = (given: unknown) => {
    const found = isMap(given) ? given : shortPort.exec(String(given))?.groups;
    if (found === undefined) note("ports", "ranges are not carried over: list each in `ports`");
    const { target, protocol = "tcp", host_ip: address } = found ?? {};
    const isLocal = /^(127\.|\[?::1)/.test(String(address));
    return { target: Number(target), isTcp: protocol === "tcp", isLocal };
  };
  const published = listOf(values["ports"])
    .map(read)
    .filter(({ target }) => target > 0);
  const inner = [...listOf(values["expose"]), ...listOf(calledPort(service, project))].map(read);
  const labels = pairsOf(values["labels"])
    .map(([key, value]) => `${key}=${value ?? ""}`)
    .join("\n");
  const routed = /^traefik\..*\.server\.port=(\d+)$/m.exec(labels)?.[1];
  const routeHost = /^traefik\..*\.rule=.*Host\(`([^.`]+)/m.exec(labels)?.[1];

  const check = values["healthcheck"];
  const asked = /https?:\/\/[^\s'"|;)]+/.exec(
    listOf(isMap(check) ? check["test"] : check).join(" "),
  )?.[0];
  const url = asked !== undefined && URL.canParse(asked) ? new URL(asked) : undefined;
  const checked = url && Number(url.port || 80);

  if (asked === undefined && JSON.stringify(check ?? "").includes("CMD")) {
    note("healthcheck", "whether its port answers is checked instead");
  }

  const known = [...published, ...inner];
  const nameOf = (target: number) => otherPorts.find(([port]) => port === target)?.[1];
  const web = known.find(({ target, isTcp }) => isTcp && !nameOf(target))?.target;
  const port = routed === undefined ? (web ?? checked) : Number(routed);
  const others = known.filter(({ target, isTcp }) => target !== port || !isTcp);
  const ports = others.map(({ target, isTcp }): [string, string | number] => {
    const plain = nameOf(target) ?? `port-${String(target)}`;
    return isTcp ? [plain, target] : [`${plain}-udp`, `${String(target)}/udp`];
  });
  if (others.some((one) => published.includes(one) && !one.isLocal)) {
    const list = Object.keys(Object.fromEntries(ports)).join(", ");
    note("ports", `${list}: only apps reach it now: set \`address\` to a free one of a pool`);
  }
  if (port === undefined && ports.length === 0) {
    const caller = services.find((one) => calls(one, service))?.name;
    if (caller !== undefined) {
      note("ports", `${caller} calls it: set \`port\`, or name others in \`ports\``);
    } else if (values["depends_on"] === undefined) {
      note("ports", `does an app call it? Set \`port\` here, and name ${name} in \`uses\` there`);
    }
  }
  const front = published.find(({ target, isTcp }) => target === port && isTcp);
  if (front?.isLocal === true && routeHost === undefined) {
    note("ports", `only this host reached it: use bramble apps open ${name}, or set \`host\``);
  }
  return {
    port,
    ports: ports.length === 0 ? undefined : Object.fromEntries(ports),
    health: checked === port ? url?.pathname : undefined,
    host: routeHost ?? (front?.isLocal === false ? name : undefined),
  };
}

/** Leaves out what is empty, as nobody would write it. */
function withoutEmpty<T extends object>(row: T): T {
  const isEmpty = (value: unknown) => ["", "{}", "[]", '""'].includes(JSON.stringify(value ?? ""));
  return Object.fromEntries(Object.entries(row).filter(([, value]) => !isEmpty(value))) as T;
}

/** `512m` as a quantity of Kubernetes: Docker's units are powers of 1024. */
function quantityOf(size: unknown): string | undefined {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([kmg]?)i?b?$/i.exec(String(size)) ?? [];
  if (number === undefined || unit === "") return number;
  return `${number}${unit.toUpperCase()}i`;
}

/** Replicas, and what they request. */
function sizeOf({ values }: Service, note: Note): Partial<Row> {
  const find = (path: string): unknown =>
    path.split(".").reduce<unknown>((one, key) => (isMap(one) ? one[key] : undefined), values);
  const limit = quantityOf(find("deploy.resources.limits.memory") ?? find("mem_limit"));
  const reserved = quantityOf(find("deploy.resources.reservations.memory"));
  const memory = reserved ?? limit ?? "256Mi";
  // Without a limit, Compose lets a container use all memory.
  const most = reserved === undefined ? (limit ?? "2Gi") : limit;
  const cpu = find("deploy.resources.reservations.cpus");
  const replicas = Number(find("deploy.replicas") ?? find("scale") ?? 1);
  if (find("deploy.resources.reservations.devices")) note("deploy", advice["devices"] ?? "");
  if (find("deploy.placement")) note("deploy", "placement: Kubernetes chooses the host");
  return {
    replicas: replicas > 1 ? replicas : undefined,
    resources: withoutEmpty({
      cpu: textOf(cpu),
      memory,
      memoryLimit: most === memory ? undefined : most,
    }),
  };
}

/** The volumes of a container in short or long form: `data:/var/lib/app:ro`. */
function mountsOf({ values }: Service) {
  return listOf(values["volumes"]).flatMap((given) => {
    const [first = "", second] = String(given).split(":");
    const short = second === undefined ? { target: first } : { source: first, target: second };
    const { type, source = "", target } = isMap(given) ? given : { type: "volume", ...short };
    const inside = String(target).replace(/(?<=.)\/$/, "");
    return type === "tmpfs" ? [] : [{ source: String(source), inside }];
  });
}

/** Volumes, and the small files that were mounted one by one. */
function storageOf(service: Service, context: Context, note: Note): Partial<Row> {
  const volumes: Record<string, { size: string }> = {};
  const files: Record<string, string> = {};
  for (const { source, inside } of mountsOf(service)) {
    const from = resolve(service.folder, source.replace(/^(~|%h)(?=\/)/, homedir()));
    const isPath = /^[./~%]/.test(source);
    if (/^\/etc\/(localtime|timezone)$/.test(inside)) {
      if (!("TZ" in service.environment)) note("volumes", `${inside}: set TZ in \`environment\``);
    } else if (isPath && /^\/(dev|proc|run|sys|var\/run)(\/|$)|\.sock$|^\/$/.test(from)) {
      note("volumes", `${from}: apps do not see their host: try without, ${outside}`);
    } else if (isPath && existsSync(from) && statSync(from).isFile()) {
      const text = readFileSync(from, "utf8");
      if (holdsSecret(text, context.hidden)) {
        note("volumes", `${inside}: has a secret in it: give the app that as a variable`);
      } else if (text.length > 100_000 || text.includes("\0")) {
        note("volumes", `${inside}: is no small text: put it in the image`);
      } else files[inside] = text;
    } else if (isPath && !existsSync(from) && /\.\w+$/.test(inside)) {
      note("volumes", `${inside}: ${source} is missing here: put its text into \`files\``);
    } else {
      volumes[inside] = { size: "5Gi" };
      const shares = (one: Service) => mountsOf(one).some((mount) => mount.source === source);
      const other = [...context.apps].find(([one]) => one !== service && shares(one))?.[1];
      if (source !== "" && other !== undefined) {
        note("volumes", `${inside}: ${other} had the same files; now each app has its own`);
      }
    }
  }
  return { volumes, files };
}

/** `paperless` and `PAPERLESS_SECRET_KEY` as a key of the encrypted config: `paperlessSecretKey`. */
function configKeyOf(app: string, variable: string): string {
  const [prefix, own] = [app, variable].map((text) => text.toLowerCase().replaceAll(/\W/g, "_"));
  const full = own?.startsWith(prefix ?? "") === true ? own : `${prefix ?? ""}_${own ?? ""}`;
  const key = full.replaceAll(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase());
  return isInventoryName(key) || configKeys.includes(key) ? `${key}OfApp` : key;
}

const textsOf = (value: unknown): string[] =>
  typeof value === "string" ? wordsOf(value) : listOf(value).map(String);

/** Whether a service names another one in its variables or arguments. */
function names({ environment, values }: Service, { aliases }: Service): boolean {
  const words = [...textsOf(values["entrypoint"]), ...textsOf(values["command"])];
  const options = words.map((word): [string, string] => {
    const [, option = "", value = word] = /^--?([\w-]+)=(.*)$/s.exec(word) ?? [];
    return [option, value];
  });
  return [...Object.entries(environment), ...options].some(([name, text]) =>
    holdsHost(name, text, aliases),
  );
}

/** Whether a service names another one or waits for it. */
function calls(service: Service, other: Service): boolean {
  const { depends_on: awaited } = service.values;
  const dependencies = isMap(awaited) ? Object.keys(awaited) : listOf(awaited);
  return other !== service && (dependencies.includes(other.name) || names(service, other));
}

/** Variables and arguments. Other services in them get the names that they have in the cluster. */
function contentOf(service: Service, name: string, context: Context, note: Note): Partial<Row> {
  const { apps, hidden } = context;
  const { values, kept } = service;
  const environment: Record<string, string> = {};
  const secrets: Record<string, string> = {};
  const backings = context.backings.filter((one) => calls(service, one.service));
  const others = [...apps].filter(([other]) => calls(service, other));
  const moved = (variable: string, text: string): string =>
    others.reduce(
      (result, [{ aliases }, app]) =>
        holdsHost(variable, result, aliases) ? result.replace(hostPattern(aliases), app) : result,
      backings.reduce((result, backing) => connected(variable, result, backing), text),
    );
  const hide = (variable: string, value: string): void => {
    // Containers share a secret as before.
    const known = [...context.secrets].find(([, other]) => other === value);
    const key = known?.[0] ?? configKeyOf(name, variable);
    context.secrets.set(key, value);
    secrets[variable] = key;
  };
  /** Kubernetes replaces `$(NAME)` in arguments, which keeps secrets out of them. */
  const concealed = (words: readonly string[]): string[] =>
    words.map((word, index) => {
      const [, start = "", flag, assigned] = /^(--?([\w-]+)=)(.*)$/s.exec(word) ?? [];
      const before = /^--?([\w-]+)$/.exec(words[index - 1] ?? "")?.[1];
      const option = flag ?? (word.startsWith("-") ? undefined : before) ?? "";
      const value = moved(option, assigned ?? word);
      if (!isSecret(option, value, hidden)) return start + value;
      const variable = `ARGUMENT_${option || String(index)}`.toUpperCase().replaceAll("-", "_");
      hide(variable, value);
      return `${start}$(${variable})`;
    });
  for (const [variable, old] of Object.entries(service.environment)) {
    const value = moved(variable, old);
    // Bramble sets it under the same name.
    if (value === `$(${variable})`) continue;
    if (isSecret(variable, value, hidden)) hide(variable, value);
    else environment[variable] = value;
  }
  for (const [variable, source] of Object.entries(kept)) {
    const key = configKeyOf(name, variable);
    secrets[variable] = key;
    const print = source === undefined ? "" : `${source} | `;
    note("secrets", `set ${variable} yourself: ${print}pulumi config set --secret ${key}`);
  }
  return {
    environment,
    secrets,
    uses: [...new Set([...backings.map((one) => one.name), ...others.map(([, app]) => app)])],
    command: concealed(textsOf(values["entrypoint"])),
    args: concealed(textsOf(values["command"])),
  };
}

/** The user of the container. Compose starts an image as it likes, be it as root. */
function userOf({ values }: Service, note: Note): Row["user"] {
  const given = textOf(values["user"] ?? "root");
  const [user = "", group = user] = given.split(":");
  if (group !== user) note("user", `files belong to group ${user}, not ${group}`);
  if (/^(root|0)$/.test(user)) return "root";
  if (/^\d+$/.test(user)) return Number(user);
  note("user", `${user} is a name: set \`user\` to its number`);
  return "root";
}

/** Names that say nothing in a cluster with many apps: of the app itself, and of its helpers. */
const itself = /^(app|main|server|service|web|webserver)$/;
const helper =
  /^(api|backend|broker|cache|cron|db|database|frontend|nginx|proxy|scheduler|worker|.*sql|mariadb|mongo(db)?|postgres|redis|valkey)$/;

/** Name of an app: lower-case letters, digits and `-`. */
export function appNameOf(name: string, project: string): string {
  const long = helper.test(name) ? `${project}-${name}` : name;
  const plain = (itself.test(name) ? project || name : long).toLowerCase();
  return plain
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^[^a-z]+|-+$/g, "")
    .slice(0, 40);
}

/** Translates services to rows of `bramble:apps`. */
export function translate(project: Project): Translation {
  const { services, variables } = project;
  const notes = [...project.notes];
  const callersOf = (service: Service) => services.filter((one) => calls(one, service));
  // Images with a default such as `redis` need a host of that name.
  const isNamed = (service: Service) => callersOf(service).every((one) => names(one, service));
  const backings = services
    .filter(isNamed)
    .flatMap((service) => backingOf(service, callersOf(service)) ?? []);
  const apps = new Map<Service, string>();
  for (const service of services.filter(
    (one) => !backings.some(({ service: old }) => old === one),
  )) {
    let name = appNameOf(service.name, isNamed(service) ? project.name : "");
    if (serviceNames.some((one) => one === name)) {
      name = appNameOf(`${project.name || "own"}-${service.name}`, "");
      const text = `is called ${name} now: name that host in the variables of its callers`;
      if (!isNamed(service)) notes.push(`${service.at("image")}: ${text}`);
    }
    const awaiting = services.find(
      ({ values: { depends_on: awaited } }) =>
        isMap(awaited) && JSON.stringify(awaited[service.name] ?? "").includes("_completed_"),
    );
    if (awaiting === undefined) {
      apps.set(service, [...apps.values()].includes(name) ? `${name}-${service.name}` : name);
    } else {
      notes.push(`${service.at("command")}: runs once: make it \`before\` of ${awaiting.name}`);
    }
  }
  const hidden = hiddenValues([variables, ...services.map(({ environment }) => environment)]);
  const secrets = new Map<string, string>();
  const context: Context = { project, apps, backings, hidden, secrets };
  const rows: Record<string, Row> = {};
  for (const [service, name] of apps) {
    const { values, at } = service;
    const note: Note = (key, text) => notes.push(`${at(key)}: ${text}`);
    for (const key of Object.keys(values).filter((one) => !covered.test(one))) {
      note(key, advice[key] ?? "has no equivalent: try without");
    }
    const image = textOf(values["image"]);
    if (image !== "" && !/:(?!latest$)[^/]+$/.test(image)) {
      const digest = `docker image inspect --format '{{index .RepoDigests 0}}' ${image}`;
      note("image", `has no fixed version: write one, or what this prints: ${digest}`);
    }
    if (/(^|\/)(postg|pgvect|mysql|mariadb|mongo)/.test(image)) {
      note("image", "its backup may not start: add a dump, see docs/apps.md#volumes");
    }
    const [caller, ...others] = callersOf(service);
    if (backingImages.postgres.test(image) && caller && others.length === 0) {
      const login = "host, user, password and database as variables";
      note("image", `stays as it is: for Bramble's PostgreSQL, ${caller.name} needs ${login}`);
    }
    rows[name] = withoutEmpty({
      image,
      ...reachOf(service, name, project, note),
      ...sizeOf(service, note),
      ...contentOf(service, name, context, note),
      ...storageOf(service, context, note),
      user: userOf(service, note),
      lan: textOf(values["network_mode"]) === "host" || undefined,
    });
  }
  for (const backing of backings) {
    const { name, service } = backing;
    const users = callersOf(service).map((one) => apps.get(one) ?? one.name);
    notes.push(`${service.at("image")}: is now \`uses: [${name}]\` of ${users.join(", ")}`);
  }
  return { rows, secrets, notes };
}
