import { posix } from "node:path";
import { container } from "../../../config/appContainer";
import { claimName, mediaLibrary, ownClaims } from "../../../config/appVolumes";
import type { Config } from "../../../config/schema";
import type { Project, Service } from "./model";
import { kindOf, readFolder } from "./mountsDisk";
import {
  addFile,
  fits,
  migrateStep,
  mountDeclared,
  mountFile,
  type Storage,
  type Target,
  type Volume,
} from "./mountsFiles";
import { systemMount } from "./mountsHost";
import {
  cleanPath,
  fieldsOf,
  optionOf,
  pathsTo,
  type SourceMount,
  sourceMounts,
  textOf,
} from "./mountsSource";
import { hiddenValues } from "./secret";

export type { Storage } from "./mountsFiles";

/** What the translation of mounts needs to know. */
export interface MountsContext {
  readonly config: Config;
  /** Where each service goes. The others, such as a database that Bramble runs, are left out. */
  readonly places: ReadonlyMap<
    Service,
    { readonly app: string; readonly sidecar?: string | undefined }
  >;
  /** The folders that a service's image declares as volumes, if they are known. */
  readonly imageVolumes?: (service: Service) => readonly string[] | undefined;
  /** Config keys in use. New keys and names of volumes are added: pass one set for all projects. */
  readonly taken: Set<string>;
  readonly ask: (id: string, question: string, fallback?: string) => Promise<string | undefined>;
}

/** A mount, and the container that gets it. */
interface Use extends SourceMount {
  readonly to: Target;
}

const usualSize = "5Gi";

/** Docker's units are powers of 1024. Without a size, it allows half of the host's memory. */
function memorySize(size = ""): string {
  const [, number = "0", unit = ""] = /^(\d+(?:\.\d+)?) ?([kmg]?)i?b?$/i.exec(size) ?? [];
  const bytes = Number(number) * 1024 ** ["", "k", "m", "g"].indexOf(unit.toLowerCase());
  const mebibytes = Math.ceil(bytes / 2 ** 20) || 256;
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

const isValid = (volume: Volume): boolean =>
  container.shape.volumes.safeParse({ "/": volume }).success;

/** Asks where a folder is from now on; `undefined`: on a volume that Bramble keeps. */
async function askForFolder({ ask, config }: MountsContext, id: string, what: string) {
  const choices = [
    "<server>:/<path> for a folder of a NAS (NFS)",
    id.startsWith("/") ? "host or host:/<path> for a folder of a host" : "host:/<path>",
    ...(mediaLibrary(config) === undefined
      ? []
      : ["media or media/<folder> for the media library"]),
    "or volume for a new, empty one",
  ].join(", ");
  const answer = (await ask(id, `Where is ${what} from now on? ${choices}`, "volume")) ?? "volume";
  if (answer === "volume") return undefined;
  const [, word, rest] = /^(host|media)(?::(?=\/)|\/|$)(.*?)\/?$/.exec(answer) ?? [];
  let volume: Volume = { nfs: answer };
  if (word === "host") volume = { hostPath: rest || id };
  if (word === "media" && mediaLibrary(config) !== undefined) {
    volume = { media: true, ...(rest && { subPath: rest }) };
  }
  if (isValid(volume)) return volume;
  throw new Error(`${id}: the answer names no folder: give ${choices}`);
}

/** The existing folder that a volume or a path stands for, if there is one. */
async function existingFolder(project: Project, context: MountsContext, root: string, use: Use) {
  const { to, key, type, target } = use;
  const { driver = "local", driver_opts: given } = project.volumes[root] ?? {};
  const options = fieldsOf(given);
  const [kind, mount, device] = ["type", "o", "device"].map((name) => textOf(options[name]));
  if (type === "bind" ? pathsTo(root).includes(project.folder) : driver === "local" && !device) {
    return undefined;
  }
  if (kind?.startsWith("nfs") === true) {
    const [, server, path] = /^([^:/]*):?(\/.*)$/s.exec(device ?? "") ?? [];
    const nfs = `${optionOf(mount ?? "", "addr") ?? server ?? ""}:${path ?? ""}`;
    if (isValid({ nfs })) {
      const others = mount?.split(",").filter((one) => !/^\s*(addr=.*|r[ow]|)$/.test(one)) ?? [];
      if (others.length > 0)
        to.note(key, `${root}: has the host's options for NFS, not ${others.join(",")}`);
      return { nfs };
    }
  }
  // The options of a share may hold its password.
  const what = type === "bind" ? root : `the ${kind || textOf(driver)} volume ${root}`;
  const folder = await askForFolder(context, root, `${what} (${target} of ${to.app})`);
  if (folder === undefined) {
    const fix = "to use the folder itself, replace `size` with `nfs` or `hostPath`";
    to.note(key, `${target}: is a new volume in place of ${what}; ${fix}`);
  }
  return folder;
}

/** The keys of a volume that Bramble keeps. It has a name only if it needs one. */
function keptVolume(project: Project, context: MountsContext, root: string, uses: Use[], use: Use) {
  const { config, taken } = context;
  const { app, sidecar } = use.to;
  const holders = (claim: string) => ownClaims(config.apps).get(claim)?.users ?? [];
  const isFree = (claim: string) =>
    !taken.has(`volume ${claim}`) && (holders(claim).length === 0 || holders(claim).includes(app));
  const label = (text: string) =>
    claimName("", text).replace(/^-/, "").slice(0, 40).replace(/-$/, "");
  const { name: given, external } = project.volumes[root] ?? {};
  // Other projects find such a volume by its name.
  const known = external || textOf(given) !== `${project.name}_${root}` ? label(textOf(given)) : "";
  if (external) {
    const fix = "if another app has it, give both the same `name`";
    use.to.note(use.key, `${use.target}: ${root} came from outside of the project: ${fix}`);
  }
  if (known !== "") {
    const isThere =
      holders(known).some((holder) => holder !== app) && !holders(known).includes(app);
    return isThere ? { name: known } : { name: known, size: usualSize };
  }
  const usual = claimName([app, sidecar ?? []].flat().join("-"), use.target);
  const isNamed = uses.length > 1 || usual.length > 45 || !isFree(usual);
  const first = isNamed ? label(`${app}-${posix.basename(root)}`) : usual;
  let name = first;
  for (let count = 2; !isFree(name); count++) name = `${first}-${count}`;
  taken.add(`volume ${name}`);
  return { ...(isNamed && { name }), size: usualSize };
}

/** Gives the files of a small folder that nobody changes to a container, in place of a volume. */
function mountSettings({ to, key, source, target }: Use, all: ReadonlySet<string>): boolean {
  const contents = readFolder(source);
  if (typeof contents === "string" || contents.length === 0 || !fits(to, contents)) return false;
  // The mount hid what the image has there, such as a default site.
  to.storage.volumes[target] = { tmpfs: "1Mi" };
  for (const content of contents) {
    const path = posix.join(target, posix.relative(source, content.path));
    if (pathsTo(path).findLast((one) => all.has(one)) === target) addFile(to, path, content);
  }
  to.note(key, `${target}: the files of ${source} are now read-only \`files\` in an empty folder`);
  return true;
}

/** Has a small folder's files written to its volume before the first start. */
function fill(
  { to, key, source, target, readOnly }: Use,
  all: ReadonlySet<string>,
  done: Set<string>,
) {
  const read = readFolder(source);
  const contents = typeof read === "string" ? [] : read.filter(({ path }) => !done.has(path));
  if (typeof read === "string" || (contents.length > 0 && (readOnly || !fits(to, contents)))) {
    const why = typeof read === "string" ? read : "does not fit into the stack file";
    to.note(key, `${target}: starts empty, because ${source} ${why}: ${migrateStep(to)}`);
    return;
  }
  for (const content of contents) {
    const path = posix.join(target, posix.relative(source, content.path));
    if (pathsTo(path).findLast((one) => all.has(one)) !== target) continue;
    addFile(to, path, content, { writable: true });
    done.add(content.path);
  }
}

/** Turns all mounts of one volume, or of one folder and those in it, into `volumes`. */
async function mountFolder(
  project: Project,
  context: MountsContext,
  [root, uses]: [string, Use[]],
  targetsOf: (service: Service) => ReadonlySet<string>,
): Promise<void> {
  const [first] = uses;
  if (first === undefined) return;
  const folder = await existingFolder(project, context, root, first);
  const isSettings =
    folder === undefined && uses.every((one) => one.type === "bind" && one.readOnly);
  const rest = uses.filter((use) => !(isSettings && mountSettings(use, targetsOf(use.service))));
  const done = new Set<string>();
  let volume: Volume | undefined = folder;
  // Only a container that may write can fill the volume.
  for (const use of rest.toSorted((one, other) => Number(one.readOnly) - Number(other.readOnly))) {
    const { to, type, source, target, readOnly } = use;
    volume ??= keptVolume(project, context, root, rest, use);
    const within = type === "bind" ? posix.relative(root, source) : use.subPath;
    const subPath = [volume.subPath, within].filter(Boolean).join("/");
    to.storage.volumes[target] = {
      ...volume,
      ...(subPath && { subPath }),
      ...(readOnly && { readOnly }),
    };
    to.storage.needsNode ||= volume.hostPath !== undefined;
    if (folder !== undefined) continue;
    to.storage.hasData = true;
    if (type === "bind") fill(use, targetsOf(use.service), done);
    else if (/^\/(etc|usr|opt|app$|var\/www)/.test(target)) {
      to.note(
        use.key,
        `${target}: starts empty, while Docker first copies the image's files there`,
      );
    }
  }
}

function targetsFor(project: Project, { places, taken }: MountsContext): Target[] {
  const rooms = new Map<string, Target["room"]>();
  const variablesOf = ({ values }: Service) =>
    Object.fromEntries(
      Object.entries(fieldsOf(values["environment"])).map(([name, value]) => [name, textOf(value)]),
    );
  const hidden = hiddenValues([project.variables, ...project.services.map(variablesOf)]);
  return project.services.flatMap((service) => {
    const { app, sidecar } = places.get(service) ?? {};
    if (app === undefined) return [];
    const room = rooms.get(app) ?? { bytes: 0 };
    rooms.set(app, room);
    const storage: Storage = {
      volumes: {},
      files: {},
      devices: [],
      environment: {},
      secrets: new Map(),
      needsNode: false,
      hasData: false,
      notes: [],
    };
    const note = (key: string, text: string) => {
      storage.notes.push(`${service.at(key)}: ${text}`);
    };
    return { service, app, sidecar, storage, room, taken, hidden, note };
  });
}

/**
 * Translates `volumes`, `volumes_from`, `tmpfs`, `shm_size`, `secrets` and `configs` of a project's
 * services. The id of a question is the path of a folder, or the key of a volume.
 *
 * @throws Error with one line if an answer is wrong, or a secret's file cannot be read.
 */
export async function translateMounts(
  project: Project,
  context: MountsContext,
): Promise<Map<Service, Storage>> {
  const targets = targetsFor(project, context);
  const mountsOf = sourceMounts(project, context.imageVolumes ?? (() => undefined));
  const targetsOf = (service: Service) => new Set(mountsOf(service).map(({ target }) => target));
  const [files, folders]: [Use[], Use[]] = [[], []];
  for (const use of targets.flatMap((to) => mountsOf(to.service).map((one) => ({ ...one, to })))) {
    const { to, key, type, source, target, readOnly, propagation = "" } = use;
    const isOwn =
      pathsTo(cleanPath(source)).includes(project.folder) &&
      !/\.sock$|^\/$/.test(source) &&
      project.folder !== "/";
    const system = type === "bind" && !isOwn ? systemMount(use, context.config) : undefined;
    if (/shared|slave/.test(propagation)) {
      to.note(key, `${target}: ${propagation} is left out: set mountPropagation with \`patch\``);
    }
    if (system !== undefined) system(to);
    else if (type === "tmpfs") {
      to.storage.volumes[target] = { tmpfs: memorySize(use.size), ...(readOnly && { readOnly }) };
    } else if (type === "bind" && kindOf(source, target) !== "folder") files.push(use);
    else if (type === "bind" || type === "volume") folders.push(use);
    else
      to.note(
        key,
        `${target}: left out, because an app cannot mount from this ${type}: add a volume`,
      );
  }
  const sources = new Set(folders.map(({ source }) => source));
  const rootOf = ({ type, source }: Use) =>
    type === "bind" ? pathsTo(source).find((path) => sources.has(path)) : source;
  const groups = new Map<string, Use[]>();
  for (const use of folders) {
    const root = rootOf(use) ?? use.source;
    const group = groups.get(root) ?? [];
    groups.set(root, group);
    group.push(use);
  }
  for (const group of groups) await mountFolder(project, context, group, targetsOf);
  const copies = new Map<string, number>();
  for (const { source } of files) copies.set(source, (copies.get(source) ?? 0) + 1);
  for (const use of files) {
    const { to, key, source, target, readOnly } = use;
    mountFile(to, source, target, readOnly);
    if (rootOf(use) !== undefined || (!readOnly && copies.get(source) !== 1)) {
      to.note(key, `${target}: is a copy of its own, while other mounts had ${source} too`);
    }
  }
  for (const to of targets) {
    mountDeclared(to, project, "secrets");
    mountDeclared(to, project, "configs");
  }
  return new Map(targets.map(({ service, storage }) => [service, storage]));
}
