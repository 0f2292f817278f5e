import type { Fields, Project, Service } from "../model";
import { type Files, isFile } from "./files";
import { type Entry, mapKeys, type Model, placeIn } from "./load";
import { printedResource, printedService } from "./printed";
import { list, mapping, pairs, shaped, text } from "./shapes";
import type { Lookup } from "./variables";
import { splitCommand } from "./words";

/** What the services of a project share. */
interface Context {
  readonly files: Files;
  readonly lookup: Lookup;
  readonly name: string;
  readonly folder: string;
}

function environmentOf({ values, at }: Service, { files, lookup }: Context): Fields {
  const given = pairs(values["environment"]);
  const found = new Map<string, string>();
  for (const [name, value = files.recording(lookup)(name)] of given) {
    if (/^$|\s$/.test(name)) {
      throw new Error(
        `${at("environment")}: a name is empty or ends with a space: write NAME=value`,
      );
    }
    given.set(name, value);
    if (value !== undefined) found.set(name, value);
  }
  const outer: Lookup = (name) => lookup(name) ?? given.get(name);
  for (const { path, required, format = "" } of list(values["env_file"]).map(mapping)) {
    const [place, isRaw] = [at("env_file"), format === "raw"];
    if (format !== "" && !isRaw)
      throw new Error(`${place}: has an unknown format: use raw, or none`);
    if (required === false && !isFile(text(path))) continue;
    files.readVariables(text(path), outer, found, { place, isRaw });
  }
  for (const [name, value] of given) {
    if (value !== undefined) found.set(name, value);
    else {
      found.delete(name);
      files.note(`${at("environment")}: ${name} has no value, and is left out: set it in .env`);
    }
  }
  return Object.fromEntries(found);
}

function labelsOf({ values, at }: Service, { files }: Context): Fields {
  const found = new Map<string, string>();
  for (const path of list(values["label_file"])) {
    files.readVariables(text(path), () => undefined, found, { place: at("label_file") });
  }
  return { ...Object.fromEntries(found), ...mapping(values["labels"]) };
}

/** A service's `depends_on`, plus the services whose namespaces, volumes or links it uses. */
function dependenciesOf(values: Fields): Fields {
  const started = { condition: "service_started", required: true };
  const shared = ["network_mode", "ipc", "pid", "uts", "cgroup"].flatMap(
    (key) => /^service:(.*)/.exec(text(values[key]))?.[1] ?? [],
  );
  const named = (key: string) => list(values[key]).map((one) => text(one).split(":")[0] ?? "");
  const volumeSources = named("volumes_from").filter((name) => name !== "container");
  return {
    ...Object.fromEntries(volumeSources.map((name) => [name, started])),
    ...Object.fromEntries(
      [...named("links"), ...shared].map((name) => [name, { ...started, restart: true }]),
    ),
    ...mapping(values["depends_on"]),
  };
}

function serviceOf(name: string, entry: Entry, context: Context): Service {
  const at = (key: string) => placeIn(entry, name, key);
  const printed = { name, at, values: mapKeys(entry, name, printedService) };
  const { env_file, label_file, environment, ...others } = printed.values;
  const values: Record<string, unknown> = others;
  for (const key of ["command", "entrypoint"]) {
    const given = entry.values[key];
    if (typeof given !== "string" || !splitCommand(given).isCut) continue;
    context.files.note(
      `${at(key)}: Compose ends it at the first ; & | < or >: to run all, use sh -c '…'`,
    );
  }
  if (!["image", "build", "provider"].some((key) => key in values)) {
    throw new Error(`${at("")}: has no image: add one, or first name the file that it overrides`);
  }
  if ("network_mode" in values && "networks" in values) {
    throw new Error(`${at("network_mode")}: does not go with \`networks\`: remove one`);
  }
  if (!("network_mode" in values || "provider" in values)) values["networks"] ??= { default: null };
  const derived = {
    environment: environmentOf(printed, context),
    labels: labelsOf(printed, context),
    depends_on: dependenciesOf(values),
  };
  for (const [key, value] of Object.entries(derived)) {
    if (Object.keys(value).length > 0) values[key] = value;
  }
  return { name, values, at };
}

function isActive(name: string, entry: Entry, { files, lookup }: Context): boolean {
  const place = placeIn(entry, name, "profiles");
  const profiles = shaped(place, () => list(entry.values["profiles"]).map(text));
  const wanted = (lookup("COMPOSE_PROFILES") ?? "").split(",").map((one) => one.trim());
  const [first] = profiles;
  if (first === undefined || ["*", ...profiles].some((one) => wanted.includes(one))) return true;
  files.note(
    `${place}: is left out, as by Compose: to have it, set COMPOSE_PROFILES=${files.shown(first)}`,
  );
  return false;
}

/** Refuses a missing dependency, and a cycle of dependencies. */
function checkDependencies(services: readonly Service[], model: Model, files: Files): void {
  const active = new Map(services.map((one) => [one.name, one]));
  const isDone = new Map<Service, boolean>();
  const check = (service: Service): void => {
    const place = service.at("depends_on");
    if (isDone.get(service)) return;
    if (isDone.has(service))
      throw new Error(`${place}: leads back to ${service.name}: remove one dependency`);
    isDone.set(service, false);
    for (const [name, how] of Object.entries(mapping(service.values["depends_on"]))) {
      const needed = active.get(name);
      if (needed !== undefined) check(needed);
      else if (!model.services.has(name)) {
        throw new Error(
          `${place}: there is no service ${files.shown(name)}: name its file too, or correct the name`,
        );
      } else if (mapping(how)["required"]) {
        throw new Error(
          `${place}: ${name} is in no active profile: add its profile to COMPOSE_PROFILES`,
        );
      }
    }
    isDone.set(service, true);
  };
  services.forEach(check);
}

type Section = Exclude<keyof Model, "services">;

function namesUsed({ values }: Service, section: Section): string[] {
  if (section === "networks") return Object.keys(mapping(values["networks"]));
  return list(values[section])
    .map(mapping)
    .filter(({ type = "volume", source }) => type === "volume" && source !== undefined)
    .map(({ source }) => text(source));
}

/** The entries of a section that these services use. */
function resourcesOf(
  section: Section,
  services: readonly Service[],
  model: Model,
  context: Context,
) {
  const used = new Map<string, Fields>();
  for (const service of services) {
    for (const name of namesUsed(service, section).filter((one) => !used.has(one))) {
      const entry = model[section].get(name);
      if (entry === undefined && (section !== "networks" || name !== "default")) {
        const fix =
          section === "volumes" ? "add it there, or start a path with ./" : "add it there";
        const problem = `${context.files.shown(name)} is not in the top-level \`${section}\``;
        throw new Error(`${service.at(section)}: ${problem}: ${fix}`);
      }
      const values = entry === undefined ? {} : mapKeys(entry, name, printedResource);
      if (entry && "environment" in values && entry.values["content"] === undefined) {
        context.files.note(
          `${placeIn(entry, name, "environment")}: its variable is not set: set it in .env`,
        );
      }
      used.set(name, { name: values["external"] ? name : `${context.name}_${name}`, ...values });
    }
  }
  return Object.fromEntries(used);
}

/** The project that Compose would start from these merged files. */
export function projectOf(model: Model, context: Context): Project {
  const { files, name, folder } = context;
  const services = [...model.services]
    .filter(([service, entry]) => isActive(service, entry, context))
    .map(([service, entry]) => serviceOf(service, entry, context));
  checkDependencies(services, model, files);
  return {
    name,
    folder,
    services,
    networks: resourcesOf("networks", services, model, context),
    volumes: resourcesOf("volumes", services, model, context),
    secrets: resourcesOf("secrets", services, model, context),
    configs: resourcesOf("configs", services, model, context),
    variables: Object.fromEntries(files.variables),
    notes: [...files.notes],
  };
}
