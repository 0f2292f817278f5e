import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { hasKeys } from "../../../config/problems/schemaTree";
import type { Fields, Project } from "../model";
import { type Files, isFile, openFiles, withEnvFiles } from "./files";
import { load } from "./load";
import { projectOf } from "./project";
import { own } from "./shapes";
import type { Lookup } from "./variables";

/** In Compose's order of preference. */
const mainNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const overrideNames = ["compose", "docker-compose"].flatMap((stem) => [
  `${stem}.override.yml`,
  `${stem}.override.yaml`,
]);

/** The Compose files of one project. */
interface Group {
  readonly folder: string;
  readonly paths: string[];
  readonly files: Files;
  readonly lookup: Lookup;
}

const present = (folder: string, names: readonly string[]) =>
  names.map((name) => resolve(folder, name)).filter(isFile);

const listedFiles = ({ folder, lookup }: Group): string[] =>
  (lookup("COMPOSE_FILE") ?? "")
    .split(lookup("COMPOSE_PATH_SEPARATOR") ?? ":")
    .flatMap((name) => (name === "" ? [] : resolve(folder, name)));

/** What Compose reads in a folder when no file is named. */
function defaultFiles(group: Group): string[] {
  const { folder } = group;
  if (listedFiles(group).length > 0) return listedFiles(group);
  const [main] = present(folder, mainNames);
  if (main === undefined) throw new Error(`${folder} has no compose.yaml: name a Compose file`);
  return [main, ...present(folder, overrideNames).slice(0, 1)];
}

const servicesOf = ({ services }: Fields) => Object.entries(hasKeys(services) ? services : {});

/** Whether a file of another folder changes a service of this project, and cannot stand alone. */
function overrides(path: string, files: Files, group: Group): boolean {
  const partial = files
    .peek(path)
    .flatMap(({ value }) => servicesOf(value))
    .filter(([, one]) => !hasKeys(one) || !["image", "build", "extends"].some((key) => key in one));
  if (partial.length === 0) return false;
  const { services } = load(group.paths, withName(group));
  return partial.some(([name]) => services.has(name));
}

function nameOf({ folder, paths, files, lookup }: Group): string {
  const written = paths
    .flatMap((path) => files.peek(path))
    .flatMap(({ value: { name }, placeOf }) =>
      typeof name === "string" || typeof name === "number" ? { text: String(name), placeOf } : [],
    )
    .at(-1);
  const given = written && files.expand(written.text, lookup, `${written.placeOf("name")} name`);
  const name = [lookup("COMPOSE_PROJECT_NAME"), given, basename(folder)]
    .map((one = "") =>
      one
        .toLowerCase()
        .replace(/[^a-z0-9_-]/g, "")
        .replace(/^[_-]+/, ""),
    )
    .find((one) => one !== "");
  if (name === undefined)
    throw new Error(`${folder} gives the project no name: add \`name:\` to its file`);
  return name;
}

/** The group with the name of its project, which its files may use as a variable. */
function withName(group: Group) {
  const name = nameOf(group);
  const lookup: Lookup = (one) => (one === "COMPOSE_PROJECT_NAME" ? name : group.lookup(one));
  return { ...group, name, lookup };
}

function readGroup(group: Group): Project {
  const { folder, paths, files } = group;
  const context = withName(group);
  const model = load(paths, context);
  if (model.services.size === 0) {
    throw new Error(
      `${paths[0] ?? folder} has no \`services\`: name a Compose file or a .container unit`,
    );
  }
  const beside = paths.map((path) => path.replace(/(\.ya?ml)?$/, ".override$1"));
  for (const path of present(folder, [...overrideNames, ...beside, ...listedFiles(group)])) {
    if (!paths.includes(path)) {
      files.note(
        `${files.nameOf(path)}: is not read: to merge it, name it after ${basename(paths[0] ?? "")}`,
      );
    }
  }
  return projectOf(model, context);
}

/**
 * Reads Compose files as `docker compose config` does. The files of one folder are one project, merged
 * in their order; a folder stands for the files that Compose finds in it.
 *
 * @param environment takes precedence over each project's `.env`. `PWD` is the project's folder.
 * @throws Error with one line, which shows no value of a variable.
 * @see https://github.com/compose-spec/compose-spec/blob/main/spec.md
 */
export function readCompose(
  files: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Project[] {
  const given = files.map((file) => {
    const path = resolve(file);
    return { path, folder: existsSync(path) && !isFile(path) ? path : dirname(path) };
  });
  const hasSeveral = new Set(given.map(({ folder }) => folder)).size > 1;
  const groups = new Map<string, Group>();
  let last: Group | undefined;
  for (const { path, folder } of given) {
    let group = groups.get(folder);
    if (group === undefined) {
      const files = openFiles(hasSeveral ? join(folder, "..") : folder, environment["HOME"]);
      // `PWD` is the project's folder: Compose need not have run where the import runs.
      const outer: Lookup = (name) => (name === "PWD" ? folder : own(environment, name));
      group =
        last !== undefined && path !== folder && overrides(path, files, last)
          ? last
          : { folder, paths: [], files, lookup: withEnvFiles(files, outer, folder) };
      groups.set(group.folder, group);
    }
    const { paths } = group;
    paths.push(
      ...(path === folder ? defaultFiles(group) : [path]).filter((one) => !paths.includes(one)),
    );
    last = group;
  }
  return [...groups.values()].map(readGroup);
}
