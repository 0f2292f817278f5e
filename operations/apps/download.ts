import { existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { chmod, mkdir, rename, rm } from "node:fs/promises";
import { dirname, join, posix, resolve } from "node:path";
import { outputOf } from "../../components/shared/run";
import { awaitPod } from "../lib/kubectl/jobs";
import { clusterOptions, listObjects, wholeOutput, withKubeconfig } from "../lib/kubectl/kubectl";
import { readStackConfig } from "../lib/stackFile/read";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { type AppDataContext, type BackedUp, backedUpOf } from "./backup";
import {
  jsonIn,
  backupsIn,
  type Inventory,
  isBackedUp,
  leftTags,
  withReader,
  unreadLines,
  isBackupId,
  refuseUnknownCopy,
} from "./backups";
import { type Controller, podTemplate } from "../../components/updates/deployed";
import { backupsNear } from "./moments";
import { receive } from "./receiveFromPod";
import { isDatabaseTag } from "../../components/backup/restorer/objects.ts";
import { claimName } from "../../config/apps/volumes";
import { nameOfTag } from "./removed/tags";

interface DownloadOptions {
  readonly app?: string | undefined;
  /** A day, a time or an ID. Default: the newest. */
  readonly copy?: string | undefined;
  readonly empty?: boolean | undefined;
  readonly to?: string | undefined;
  readonly path?: string | undefined;
}

interface Context extends AppDataContext {
  /**
   * kubectl's options for the cluster. A download starts its own kubectl, to stream binary output.
   */
  readonly cluster: readonly string[];
}

/** A backup has the volume's files in `config`, and copies of its databases in `databases`. */
const parts = ["config", "databases"] as const;

/** See `inspect` in components/backup/container/restic.sh. */
interface Inspection {
  readonly id: string;
  readonly time: string;
  readonly whole: boolean;
  readonly repository: string;
  readonly types: Partial<Record<(typeof parts)[number], string>>;
}

/** @throws Error with one line if the options do not go together, or the folder is in use. */
function checkOptions({ app, copy = "latest", empty, to, path }: DownloadOptions) {
  if (to === undefined)
    throw new Error("--path needs --to: a part of a backup can only be downloaded");
  if (empty)
    throw new Error("--to downloads a backup, and --empty gives up an app's data: choose one");
  if (app === undefined) throw new Error("--to needs the name of one app");
  refuseUnknownCopy(copy);
  if (path?.split("/").includes(".."))
    throw new Error(`--path: ${path} has .. in it: write the path without`);
  const folder = resolve(to);
  if (existsSync(folder) && (!statSync(folder).isDirectory() || readdirSync(folder).length > 0))
    throw new Error(`--to: ${folder} is not an empty folder: name a new one`);
  return { app, copy, folder, path };
}

/**
 * The paths at which an app mounts a volume, each with the matching folder of the volume's backups.
 */
async function mountsOf({ kubectl }: Context, app: string, { settings, item }: BackedUp) {
  if (!("claim" in item)) return [];
  const all = await listObjects<Controller>(
    kubectl,
    "deployments,statefulsets,cronjobs",
    settings.namespace,
  );
  // A chart names its controllers as it likes, so search all if none has the app's name.
  const destination = all.filter(({ metadata }) => metadata.name === app);
  return (destination.length > 0 ? destination : all).flatMap((controller) => {
    const pod = podTemplate(controller).spec ?? {};
    const volume = pod.volumes?.find((one) => one.persistentVolumeClaim?.claimName === item.claim);
    return [...(pod.containers ?? []), ...(pod.initContainers ?? [])]
      .flatMap(({ volumeMounts = [] }) => volumeMounts)
      .filter(({ name }) => name === volume?.name)
      .map(({ mountPath = "", subPath = "" }) => ({
        tag: item.tag,
        at: posix.resolve(mountPath),
        folder: posix.relative(`/${item.folder ?? ""}`, `/${subPath}`),
      }));
  });
}

const entry = (...names: string[]) => posix.resolve("/", posix.join(...names)).replace(/^\/$/, "");

/**
 * Translates `--path` into a path in each volume that may have it, by tag. That path starts with a
 * slash, or is empty for the whole volume.
 */
async function entriesOf(context: Context, app: string, items: readonly BackedUp[], path?: string) {
  if (path === undefined) return new Map(items.map(({ item }) => [item.tag, ""]));
  const mounts = path.startsWith("/")
    ? await Promise.all(items.map((one) => mountsOf(context, app, one)))
    : [];
  const [mount] = mounts
    .flat()
    .filter(({ at }) => `${entry(path)}/`.startsWith(`${at}/`))
    .sort((one, other) => other.at.length - one.at.length);
  if (mount) return new Map([[mount.tag, entry(mount.folder, entry(path).slice(mount.at.length))]]);
  return new Map(items.flatMap(({ item }) => ("claim" in item ? [[item.tag, entry(path)]] : [])));
}

/** Like {@link entriesOf}, for a removed app. Only the names of its volumes tell where they were mounted. */
function leftEntries(app: string, tags: readonly string[], path?: string): Map<string, string> {
  if (path === undefined) return new Map(tags.map((tag) => [tag, ""]));
  const names = path.startsWith("/") ? entry(path).split("/") : [];
  for (let depth = names.length; depth > 1; depth--) {
    const tag = `apps.${claimName(app, names.slice(0, depth).join("/"))}`;
    if (tags.includes(tag)) return new Map([[tag, entry(...names.slice(depth))]]);
  }
  return new Map(tags.filter((tag) => !isDatabaseTag(tag)).map((tag) => [tag, entry(path)]));
}

const script = (variables: Readonly<Record<string, string>>) => [
  "env",
  ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
  "sh",
  "/scripts/restic.sh",
];

/** Replaces SQLite files with their consistent copies, as `assemble` in fetch.sh does. */
async function overlay(from: string, to: string): Promise<void> {
  const isFolder = (path: string) => lstatSync(path, { throwIfNoEntry: false })?.isDirectory();
  if (isFolder(from) && isFolder(to)) {
    await chmod(to, statSync(to).mode | 0o700);
    // Sorted, a database comes before its journals, so the removal below spares the new journals.
    for (const name of readdirSync(from).sort()) await overlay(join(from, name), join(to, name));
    return;
  }
  for (const suffix of isFolder(from) ? [] : ["", "-wal", "-shm", "-journal"])
    await rm(to + suffix, { force: true });
  await mkdir(dirname(to), { recursive: true });
  await rename(from, to);
}

/** Downloads a path of a backup. Returns the local folder that corresponds to the volume's root. */
async function fetch(
  exec: readonly string[],
  TAG: string,
  entry: string,
  found: Inspection,
  staging: string,
) {
  const { id: COPY, repository: KEEPER, types } = found;
  for (const part of parts) {
    const [TYPE, ENTRY] = [types[part], `/${part}${entry}`];
    if (TYPE === undefined) continue;
    const command = script({ ACTION: "stream", TAG, COPY, KEEPER, ENTRY, TYPE });
    await receive(exec, command, join(staging, ENTRY), TYPE === "dir");
  }
  const [files, copies] = [join(staging, "config"), join(staging, "databases")];
  if (types.databases) await overlay(copies, files);
  // These files are Bramble's own records, not the app's.
  for (const name of ["", "-kilobytes", "-dump", "-damaged", "-cut", "-missing"])
    await rm(join(files, `.bramble${name}`), { force: true });
  return files;
}

/** Downloads a backup of an app into a folder, with a subfolder for each volume and database. */
export async function download(context: Context, options: DownloadOptions): Promise<number> {
  const { config, kubectl, print } = context;
  const { app, copy, folder, path } = checkOptions(options);
  const items = isBackedUp(config, app) ? backedUpOf(config, app) : undefined;
  return withReader(context, "hold", async ({ metadata: { name, namespace } }) => {
    const pod = [`job/${name}`, "--namespace", namespace];
    const runScript = async (variables: Record<string, string>) =>
      jsonIn(await wholeOutput(kubectl, pod, script(variables)));
    await awaitPod(kubectl, namespace, `--selector=job-name=${name}`);
    const inventory = (await runScript({ ACTION: "backups" })) as Inventory;
    const tags = items?.map(({ item }) => item.tag) ?? (await leftTags(context, inventory, app));
    const entries = items
      ? await entriesOf(context, app, items, path)
      : leftEntries(app, tags, path);
    print(unreadLines(config, inventory.unread));
    const chosenBackups = isBackupId(copy)
      ? backupsNear(backupsIn(inventory, tags), copy, tags)
      : new Map(tags.map((tag) => [tag, copy]));
    const wanted = [];
    for (const tag of tags) {
      const [COPY, ENTRY] = [chosenBackups.get(tag), entries.get(tag)];
      if (COPY === undefined || ENTRY === undefined) continue;
      const found = (await runScript({ ACTION: "inspect", TAG: tag, COPY, ENTRY })) as
        Inspection | { id?: never };
      // A volume and a database may have the same name.
      const subfolder = isDatabaseTag(tag) ? tag : nameOfTag(tag);
      if (found.id !== undefined) wanted.push({ tag, subfolder, entry: ENTRY, found });
      else print(`${subfolder}: it has no such backup\n`);
    }
    if (wanted.length === 0 && entries.size > 0)
      throw new Error(`${app} has no backup ${copy}: see bramble apps backups ${app}`);
    const present = wanted.filter(({ found }) =>
      Object.values(found.types).some((type) => ["dir", "file"].includes(type)),
    );
    if (present.length === 0)
      throw new Error(`--path: the backup of ${app} has no file or folder ${path ?? ""}`);
    // If the download is killed, this name tells the user what the folder is.
    const staging = join(folder, "incomplete-download");
    await mkdir(staging, { recursive: true });
    await chmod(folder, 0o700);
    try {
      const exec = [...context.cluster, "exec", "--stdin", ...pod];
      const fetched = [];
      for (const { tag, subfolder, entry, found } of present) {
        const destination = join(staging, subfolder);
        print(
          `${subfolder}: downloading the backup of ${found.time}${found.whole ? "" : ", which lacks files that could not be read"}\n`,
        );
        fetched.push({ subfolder, files: await fetch(exec, tag, entry, found, destination) });
        // An SQLite file that was not in use may have its last changes in a journal.
        const part = found.types.databases ? "databases" : "config";
        for (const suffix of found.types[part] === "file" ? ["-wal", "-journal"] : []) {
          const ENTRY = entry + suffix;
          const { types } = (await runScript({
            ACTION: "inspect",
            TAG: tag,
            COPY: found.id,
            ENTRY,
          })) as Inspection;
          if (types[part] === "file")
            await fetch(exec, tag, ENTRY, { ...found, types: { [part]: "file" } }, destination);
        }
      }
      for (const { subfolder, files } of fetched) await rename(files, join(folder, subfolder));
    } finally {
      // A backup may have folders that are read-only.
      await outputOf("chmod", ["-R", "u+rwX", staging]);
      await rm(staging, { recursive: true });
    }
    for (const { subfolder, entry } of present)
      print(`downloaded ${join(folder, subfolder, entry)}\n`);
    return 0;
  });
}

/** `bramble apps restore --to`. */
export function downloadApp(options: StackTarget & DownloadOptions): Promise<number> {
  const { stack, directory, print } = options;
  checkOptions(options);
  const config = readStackConfig(stack, directory);
  return withKubeconfig(stack, config, directory, (path, name, kubectl) => {
    const cluster = clusterOptions(path, name);
    return download({ stack, directory, print, config, kubectl, cluster }, options);
  });
}
