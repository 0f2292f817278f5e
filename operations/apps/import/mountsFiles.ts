import { posix } from "node:path";
import type { z } from "zod";
import type { container } from "../../../config/appContainer";
import type { Fields, Project, Service } from "./model";
import { bytesPerApp, type Content, isText, readContent } from "./mountsDisk";
import { cleanPath, fieldsOf, listOf, pathsTo, textOf } from "./mountsSource";
import { holdsSecret, isSecretFile, newConfigKey } from "./secret";

type Row = Required<z.input<typeof container>>;

export type Volume = Row["volumes"][string];

/** What a service mounts, as keys of its container. */
export interface Storage {
  readonly volumes: Row["volumes"];
  readonly files: Row["files"];
  readonly devices: string[];
  /** Variables that stand for a mount, such as TZ. The service has none of them. */
  readonly environment: Record<string, string>;
  /** Exact values to encrypt, by config key. `undefined`: the user has to set it, as a note says. */
  readonly secrets: Map<string, string | undefined>;
  /** Whether the app has to name its host. */
  needsNode: boolean;
  /** Whether `bramble apps migrate` has something to copy. */
  hasData: boolean;
  readonly notes: string[];
}

/** A container whose mounts are being translated. */
export interface Target {
  readonly service: Service;
  readonly app: string;
  readonly sidecar: string | undefined;
  readonly storage: Storage;
  /** Shared by the containers of an app. */
  readonly room: { bytes: number };
  readonly taken: Set<string>;
  readonly hidden: readonly string[];
  readonly note: (key: string, text: string) => void;
}

export const migrateStep = ({ app }: Target): string =>
  `copy it with \`bramble apps migrate ${app} --from <old host>\``;

/** Takes room for files in the app's ConfigMap and Secret, if all of them fit. */
export function fits({ room }: Target, contents: readonly Content[]): boolean {
  const bytes = contents.reduce((sum, one) => sum + one.bytes.length, room.bytes);
  if (bytes <= bytesPerApp) room.bytes = bytes;
  return bytes <= bytesPerApp;
}

/** Adds a file, as a secret unless it is clearly none. */
export function addFile(
  { app, storage, taken, hidden }: Target,
  path: string,
  { path: source, bytes, executable }: Content,
  { writable = false, secret = false } = {},
): void {
  const mode = { ...(executable && { executable }), ...(writable && { writable }) };
  const base64 = !isText(bytes);
  const text = bytes.toString(base64 ? "base64" : "utf8");
  // One word alone is most likely a password.
  const isHidden = () =>
    [`/${posix.basename(source)}`, path].some(isSecretFile) ||
    /^\S+$/.test(text.trim()) ||
    holdsSecret(text, hidden);
  if (text === "" || !(secret || base64 || isHidden())) {
    storage.files[path] = executable || writable ? { text, ...mode } : text;
    return;
  }
  const key = newConfigKey(app, posix.basename(path), taken);
  storage.secrets.set(key, text);
  storage.files[path] = { secret: key, ...(base64 && { base64 }), ...mode };
}

/** The path of the innermost volume that holds a file. */
const volumeAbove = ({ storage }: Target, path: string): string | undefined =>
  pathsTo(path).findLast((one) => one in storage.volumes);

/** Adds a file that a service mounts by itself. Its volumes have to be there already. */
export function mountFile(target: Target, source: string, path: string, readOnly: boolean): void {
  const note = (text: string) => target.note("volumes", `${path}: ${text}`);
  const read = readContent(source);
  if (read === "is missing here") {
    note(`left out, because ${source} ${read}: put it there and import again with --replace`);
    return;
  }
  const content = typeof read === "string" || fits(target, [read]) ? read : "is too large";
  const above = volumeAbove(target, path);
  const { size, name, readOnly: isLocked } = target.storage.volumes[above ?? ""] ?? {};
  const canKeep = above === undefined || ((size ?? name) !== undefined && isLocked !== true);
  if (typeof content === "string") {
    if (canKeep) {
      target.storage.files[path] = { text: "", writable: true };
      target.storage.hasData = true;
    }
    const fix = canKeep
      ? `starts empty: ${migrateStep(target)}`
      : `is left out: put it in ${above}`;
    note(`${source} ${content}, so it ${fix}`);
    return;
  }
  const isStatic =
    content.executable || /^\/run\/secrets\/|^\/docker-entrypoint|\.(pem|crt|key)$/.test(path);
  const writable = !readOnly && !isStatic && canKeep;
  addFile(target, path, content, { writable });
  if (writable) {
    target.storage.hasData = true;
    note(
      "is written once and then belongs to the app; if the app only reads it, remove `writable`",
    );
  } else if (!readOnly) {
    note("is read-only now; if the app changes it, put it on a volume with `writable: true`");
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
      const secret = newConfigKey(app, name, taken);
      storage.secrets.set(secret, undefined);
      storage.files[path] = { secret };
      target.note(
        key,
        `${name} is not in the files: set it with \`bramble secrets set ${secret}\``,
      );
      continue;
    }
    const content =
      text === undefined
        ? readContent(textOf(file))
        : { path: name, bytes: Buffer.from(textOf(text)), executable: false };
    if (typeof content === "string" || !fits(target, [content])) {
      const problem = typeof content === "string" ? content : "is too large for the stack file";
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
