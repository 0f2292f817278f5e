import { posix } from "node:path";
import type { z } from "zod";
import type { container } from "../../../config/apps/container";
import { survivesPulumi } from "../../../config/read/goYaml";
import type { Fields, Project, Service } from "../model";
import { bytesOfFiles, type Content, isText, readContent, tooLarge } from "./disk";
import { cleanPath, fieldsOf, listOf, pathsTo, type SourceMount, textOf } from "./source";
import type { Note, AddNote } from "../notes";
import { holdsSecret, isSecretFile, newConfigKey } from "../secrets/detect";

type Row = Required<z.input<typeof container>>;

export type Volume = Row["volumes"][string];

/** What a service mounts, as keys of its container. */
export interface Storage {
  readonly volumes: Row["volumes"];
  readonly files: Row["files"];
  readonly devices: string[];
  /**
   * Variables that replace a mount, such as TZ for /etc/localtime. The service does not set them
   * itself.
   */
  readonly environment: Record<string, string>;
  /** Exact values to encrypt, by config key. `undefined`: the files do not have it. */
  readonly secrets: Map<string, string | undefined>;
  /** Whether the app must set `node`, because it uses a folder or a device of its host. */
  needsNode: boolean;
  /** Whether there is something to copy from the old host. */
  hasData: boolean;
  readonly notes: Note[];
}

/** A container whose mounts are being translated. */
export interface Target {
  readonly service: Service;
  readonly app: string;
  readonly sidecar: string | undefined;
  readonly storage: Storage;
  /** All paths at which the service mounts something. */
  readonly paths: ReadonlySet<string>;
  /**
   * The bytes that the files of all apps take so far, and the config keys of the encrypted files by
   * source.
   */
  readonly room: { bytes: number; readonly keys: Map<string, string> };
  readonly taken: Set<string>;
  readonly hidden: readonly string[];
  readonly note: AddNote;
}

/** A mount, and the container that gets it. */
export interface MountUse extends SourceMount {
  readonly to: Target;
}

export const writtenOnce =
  "is written once and then belongs to the app; if it is only read, remove `writable`";

export const neverWritten =
  /^\/run\/secrets\/|^\/etc\/(nginx\/nginx\.conf|caddy|prometheus)|^\/docker-entrypoint|\.(pem|crt|key)$/;

export const migrateStep = ({ app }: Target): string =>
  `copy it with \`bramble apps migrate ${app} --from <old host>\``;

/**
 * Reserves room in the stack file for all of these files. Returns false, and reserves none, if they
 * do not fit.
 */
export function fits({ room }: Target, contents: readonly Content[], most = bytesOfFiles): boolean {
  // Pulumi passes the config as JSON inside JSON, so path and content are escaped twice.
  const sizeOf = ({ path, bytes }: Content) =>
    JSON.stringify(JSON.stringify(path + bytes.toString(isText(bytes) ? "utf8" : "base64"))).length;
  const bytes = contents
    .filter(({ path }) => !room.keys.has(path))
    .reduce((sum, one) => sum + sizeOf(one), room.bytes);
  if (bytes <= most) room.bytes = bytes;
  return bytes <= most;
}

/** Adds a file. It becomes a secret unless it clearly holds none. */
export function addFile(
  { app, storage, taken, hidden, room }: Target,
  path: string,
  { path: source, bytes, executable }: Content,
  { writable = false, secret = false } = {},
): void {
  const mode = { ...(executable && { executable }), ...(writable && { writable }) };
  const base64 = !isText(bytes);
  const text = bytes.toString(base64 ? "base64" : "utf8");
  // One word alone is most likely a password.
  const looksSecret = () =>
    [`/${posix.basename(source)}`, path].some(isSecretFile) ||
    /^\S+$/.test(text.trim()) ||
    holdsSecret(text, hidden);
  if (text === "" || !(secret || base64 || !survivesPulumi(text) || looksSecret())) {
    storage.files[path] = executable || writable ? { text, ...mode } : text;
    return;
  }
  const key = room.keys.get(source) ?? newConfigKey(app, posix.basename(path), taken);
  room.keys.set(source, key);
  storage.secrets.set(key, text);
  storage.files[path] = { secret: key, ...(base64 && { base64 }), ...mode };
}

/** Adds a file that a service mounts on its own. Call it after the service's volumes are added. */
export function mountFile({ to, key, source, target: path, readOnly }: MountUse): void {
  const { storage } = to;
  const note = (text: string, weight: Note["weight"] = "stops") => {
    to.note(key, `${path}: ${text}`, weight);
  };
  const read = readContent(source);
  const content = typeof read === "string" || fits(to, [read]) ? read : tooLarge;
  const above = pathsTo(path).findLast((one) => one in storage.volumes);
  const { size, name, readOnly: isLocked } = storage.volumes[above ?? ""] ?? {};
  const isInWritableClaim =
    above === undefined || ((size ?? name) !== undefined && isLocked !== true);
  const mayWrite = !readOnly && isInWritableClaim;
  if (content === "is missing here") {
    note(`left out, because ${source} ${content}: put it there and import again with --replace`);
  } else if (typeof content === "string" && !mayWrite) {
    const fix = "put it on a host, and name it under `volumes` with `hostPath` and `type: File`";
    note(`left out, because ${source} ${content}: ${fix}`);
  } else if (typeof content === "string") {
    storage.files[path] = { text: "", writable: true };
    storage.hasData = true;
    note(`starts empty, because ${source} ${content}: ${migrateStep(to)}`);
  } else if (mayWrite && !content.executable && !neverWritten.test(path)) {
    addFile(to, path, content, { writable: true });
    storage.hasData = true;
    note(writtenOnce, "check");
  } else {
    addFile(to, path, content);
    if (!readOnly) note("is read-only now; if the app changes it, set `writable: true`", "minor");
  }
}

/** Adds the files that a service names under `secrets` or `configs`. */
export function mountDeclared(target: Target, project: Project, key: "secrets" | "configs"): void {
  const { service, app, storage, taken } = target;
  for (const given of listOf(service.values[key])) {
    const entry: Fields = typeof given === "string" ? { source: given } : fieldsOf(given);
    const name = textOf(entry["source"]);
    const folder = key === "secrets" ? "/run/secrets" : "/";
    const path = cleanPath(posix.resolve(folder, textOf(entry["target"]) || name));
    const { file, content: text, environment } = project[key][name] ?? {};
    if (file === undefined && text === undefined) {
      const secret = target.room.keys.get(name) ?? newConfigKey(app, name, taken);
      target.room.keys.set(name, secret);
      storage.secrets.set(secret, undefined);
      storage.files[path] = { secret };
      continue;
    }
    const content =
      text === undefined
        ? readContent(textOf(file))
        : { path: `${key}/${name}`, bytes: Buffer.from(textOf(text)), executable: false };
    if (typeof content === "string" || !fits(target, [content])) {
      const problem = typeof content === "string" ? content : tooLarge;
      const fix = "correct its `file`, or mount it from a folder";
      throw new Error(`${service.at(key)}: ${textOf(file) || name} ${problem}: ${fix}`);
    }
    const { mode } = entry;
    const bits = typeof mode === "number" ? mode : parseInt(textOf(mode).replace("o", ""), 8);
    const executable = content.executable || (bits & 0o111) !== 0;
    const secret = key === "secrets" || environment !== undefined;
    addFile(target, path, { ...content, executable }, { secret });
  }
}
