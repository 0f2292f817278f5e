import { dirname } from "node:path";
import type { Fields } from "../model";
import { type Files, withEnvFiles } from "./files";
import { longResource, longService, orOnly } from "./longSyntax";
import { merge, without } from "./merge";
import { fields, lines, list, mapping, oneOrList, refuse, shaped, text } from "./shapes";
import type { Lookup } from "./variables";
import type { Document, Path } from "./yaml";

/** A service, network, volume, secret or config. */
export interface Entry {
  readonly values: Fields;
  /** `file:line` of each key, and under "" that of the entry. */
  readonly places: ReadonlyMap<string, string>;
}

const sections = ["services", "networks", "volumes", "secrets", "configs"] as const;

/** The entries of each section by name. */
export type Model = Record<(typeof sections)[number], Map<string, Entry>>;

/** What the paths and variables of a file refer to. */
interface Scope {
  readonly files: Files;
  readonly folder: string;
  readonly lookup: Lookup;
}

/**
 * Where a key is written, such as `compose.yaml:12 web.ports`. A nested key gets its parent's line.
 */
export function placeIn({ places }: Entry, name: string, key: string): string {
  const place = places.get(key) ?? places.get(key.split(/[.[]/)[0] ?? "") ?? places.get("") ?? "";
  return `${place} ${key === "" ? name : `${name}.${key}`}`;
}

/** Converts an entry key by key, so that an error can name the line of its key. */
export const mapKeys = (entry: Entry, name: string, change: (one: Fields) => Fields): Fields =>
  Object.fromEntries(
    Object.entries(entry.values).flatMap(([key, value]) =>
      Object.entries(shaped(placeIn(entry, name, key), () => change({ [key]: value }))),
    ),
  );

const emptyModel = (): Model => ({
  services: new Map(),
  networks: new Map(),
  volumes: new Map(),
  secrets: new Map(),
  configs: new Map(),
});

function mergeEntry(base: Entry | undefined, later: Entry, name: string): Entry {
  if (base === undefined) return later;
  const merged = shaped(placeIn(later, name, ""), () => merge(base.values, later.values));
  const places = new Map([...base.places, ...later.places]);
  return { values: mapping(merged), places };
}

/** Merges `later` into `model`, after removing the paths in `resets` from `model`. */
function mergeInto(model: Model, later: Model, resets: readonly Path[]): Model {
  for (const [top, name, ...path] of resets) {
    const entries = Object.entries(model).find(([section]) => section === top)?.[1];
    const entry = entries?.get(name ?? "");
    if (name === undefined) entries?.clear();
    else if (path.length === 0) entries?.delete(name);
    else if (entry) entries?.set(name, { ...entry, values: without(entry.values, path) });
  }
  for (const section of sections) {
    for (const [name, entry] of later[section]) {
      model[section].set(name, mergeEntry(model[section].get(name), entry, name));
    }
  }
  return model;
}

/** The entries of one document, in long syntax and with absolute paths. */
function modelOf({ value, placeOf }: Document, { files, folder }: Scope): Model {
  const model = emptyModel();
  const absolute = files.absoluteIn(folder);
  const service = fields(longService(absolute));
  for (const section of sections) {
    const entries = shaped(`${placeOf(section)} ${section}`, () => mapping(value[section]));
    for (const [name, given] of Object.entries(entries)) {
      const place = `${placeOf(section, name)} ${name}`;
      const values = shaped(place, () => {
        if (!/^[\w.-]+$/.test(name)) refuse("is no name: use letters, digits, `.`, `_` and `-`");
        return section === "services" ? mapping(given) : longResource(mapping(given), absolute);
      });
      const places = new Map(Object.keys(values).map((key) => [key, placeOf(section, name, key)]));
      const entry = { values, places: places.set("", placeOf(section, name)) };
      model[section].set(
        name,
        section === "services" ? { values: mapKeys(entry, name, service), places } : entry,
      );
    }
  }
  return model;
}

/** The services of a file, which `extends` may refer to. */
interface Source {
  readonly services: Map<string, Entry>;
  readonly resets: readonly Path[];
  readonly folder: string;
}

/** Merges into each service the one that it extends. */
function applyExtends(own: Source, scope: Scope): void {
  const { files, lookup } = scope;
  const sources = new Map<string, Source>();
  const started = new Set<Entry>();

  function sourceAt(path: string, place: string): Source {
    const known = sources.get(path);
    if (known !== undefined) return known;
    const [folder, model] = [dirname(path), emptyModel()];
    const documents = files.documents(path, lookup, place);
    for (const one of documents) mergeInto(model, modelOf(one, { ...scope, folder }), one.resets);
    const source = { services: model.services, resets: documents.at(-1)?.resets ?? [], folder };
    sources.set(path, source);
    return source;
  }

  function extended(name: string, { services, resets, folder }: Source): Entry | undefined {
    const entry = services.get(name);
    const { extends: given, ...values } = entry?.values ?? {};
    if (entry === undefined || given === undefined || given === null) return entry;
    const place = placeIn(entry, name, "extends");
    if (started.has(entry))
      throw new Error(`${place}: leads back to ${name}: remove one \`extends\``);
    started.add(entry);
    const [service, file] = shaped(place, () => {
      const reference = orOnly("service", given);
      return [text(reference["service"]), files.absoluteIn(folder)(reference["file"])];
    });
    const base = extended(
      service,
      file === "" ? { services, resets, folder } : sourceAt(file, place),
    );
    if (base === undefined) {
      throw new Error(`${place}: there is no service ${files.shown(service)}: correct the name`);
    }
    const inherited = resets
      .filter((path) => path[0] === "services" && path[1] === name)
      .reduce((from, path) => without(from, path.slice(2)), base.values);
    const result = mergeEntry({ ...base, values: inherited }, { ...entry, values }, name);
    services.set(name, result);
    return result;
  }

  for (const name of own.services.keys()) extended(name, own);
}

/**
 * Fills in values from the project's variables: for a secret or config with `environment`, and for
 * an entry of `environment` that has only a name.
 */
function takeVariables(model: Model, lookup: Lookup): void {
  for (const [name, entry] of model.services) {
    const given = entry.values["environment"];
    if (!Array.isArray(given)) continue;
    const environment = shaped(placeIn(entry, name, "environment"), () => lines(given)).map(
      (line) => {
        const value = line.includes("=") ? undefined : lookup(line);
        return value === undefined ? line : `${line}=${value}`;
      },
    );
    model.services.set(name, { ...entry, values: { ...entry.values, environment } });
  }
  for (const entries of [model.secrets, model.configs]) {
    for (const [name, entry] of entries) {
      const variable = entry.values["environment"];
      const content = typeof variable === "string" ? lookup(variable) : undefined;
      if (content !== undefined)
        entries.set(name, { ...entry, values: { ...entry.values, content } });
    }
  }
}

/** The projects that a document includes, each with its own folder and variables. */
function included({ value, placeOf }: Document, scope: Scope, outer: readonly string[]): Model {
  const { files } = scope;
  const place = `${placeOf("include")} include`;
  const absolute = files.absoluteIn(scope.folder);
  const model = emptyModel();
  for (const given of shaped(place, () => list(value["include"]))) {
    const { paths, folder, envFiles } = shaped(place, () => {
      const { path, project_directory, env_file } = orOnly("path", given);
      if (oneOrList(path).some((one) => /^(\w+:\/\/|git@)/.test(text(one)))) {
        refuse("names a file on a server: download it, and include the copy");
      }
      const paths = oneOrList(path).map(absolute);
      if (!paths[0]) refuse("has an entry without `path`: add it");
      if (paths.some((one) => outer.includes(one))) refuse("leads back to this file: remove it");
      const folder = absolute(project_directory) || dirname(paths[0]);
      return { paths, folder, envFiles: oneOrList(env_file ?? []).map(absolute) };
    });
    const lookup = withEnvFiles(files, scope.lookup, folder, envFiles, place);
    // Of two included services with one name, the first wins.
    const project = load(paths, { files, folder, lookup }, outer, place);
    for (const section of sections) {
      for (const [name, entry] of project[section]) {
        const first = model[section].get(name);
        model[section].set(name, first ? mergeEntry(entry, first, name) : entry);
      }
    }
  }
  return model;
}

/**
 * Reads and merges the files of a project, with all that they include and extend.
 *
 * @param outer the files that include these files.
 * @param place the line of the last `include`, for messages.
 */
export function load(
  paths: readonly string[],
  scope: Scope,
  outer: readonly string[] = [],
  place?: string,
): Model {
  const { files, folder, lookup } = scope;
  const model = emptyModel();
  for (const path of paths) {
    for (const document of files.documents(path, lookup, place)) {
      const { value, resets, placeOf } = document;
      const known = [...sections, "name", "version", "include"];
      for (const key of Object.keys(value)) {
        if (known.includes(key) || key.startsWith("x-")) continue;
        files.note(`${placeOf(key)} ${key}: is not read: check its name and its indentation`);
      }
      const own = mergeInto(
        included(document, scope, [...outer, path]),
        modelOf(document, scope),
        resets,
      );
      applyExtends({ services: own.services, resets, folder }, scope);
      mergeInto(model, own, resets);
    }
  }
  for (const [name, entry] of model.services) {
    if (!entry.values["build"]) continue;
    const build = { context: folder, ...mapping(entry.values["build"]) };
    model.services.set(name, { ...entry, values: { ...entry.values, build } });
  }
  takeVariables(model, files.recording(lookup));
  return model;
}
