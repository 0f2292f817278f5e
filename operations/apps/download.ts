import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createWriteStream, existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { chmod, mkdir, rename, rm } from "node:fs/promises";
import { dirname, join, posix, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { core } from "@pulumi/kubernetes/types/output";
import { environmentOf, outputOf } from "../../components/shared/run";
import { awaitPod, withJob } from "../lib/kubectl/jobs";
import {
  clusterOptions,
  kubectlWith,
  listObjects,
  wholeOutput,
  withKubeconfig,
} from "../lib/kubectl/kubectl";
import { readStackConfig } from "../lib/stackFile/read";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { type AppConfigsContext, chosen } from "./backup";
import {
  answerIn,
  backupsIn,
  copiesAt,
  type Inventory,
  readerJob,
  unreadLines,
  isId,
  refuseUnknownCopy,
} from "./backups";
import type { Sparse } from "../../components/shared/sparse";

interface Wish {
  readonly app?: string | undefined;
  /** A day, a time or an ID. Default: the newest. */
  readonly copy?: string | undefined;
  readonly empty?: boolean | undefined;
  readonly to?: string | undefined;
  readonly path?: string | undefined;
}

interface Context extends AppConfigsContext {
  /**
   * kubectl's options for the cluster. A download starts its own kubectl, to stream binary output.
   */
  readonly cluster: readonly string[];
}

type Thing = ReturnType<typeof chosen>[number];

/** A backup has the volume's files in `config`, and copies of its databases in `databases`. */
const parts = ["config", "databases"] as const;

/** See `inspect` in components/backup/container/restic.sh. */
interface Found {
  readonly id: string;
  readonly time: string;
  readonly whole: boolean;
  readonly repository: string;
  readonly types: Partial<Record<(typeof parts)[number], string>>;
}

/** @throws Error with one line if the options do not go together, or the folder is in use. */
function checked({ app, copy = "latest", empty, to, path }: Wish) {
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

interface Template {
  readonly spec?: Sparse<Pick<core.v1.PodSpec, "volumes" | "containers" | "initContainers">>;
}

interface Controller {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly template?: Template; readonly jobTemplate?: Controller };
}

/**
 * The paths at which an app mounts a volume, each with the matching folder of the volume's backups.
 */
async function mountsOf({ kubectl }: Context, app: string, { settings, item }: Thing) {
  if (!("claim" in item)) return [];
  const all = await listObjects<Controller>(
    kubectl,
    "deployments,statefulsets,cronjobs",
    settings.namespace,
  );
  // A chart names its controllers as it likes, so search all if none has the app's name.
  const own = all.filter(({ metadata }) => metadata.name === app);
  return (own.length > 0 ? own : all).flatMap(({ spec }) => {
    const pod = (spec.jobTemplate?.spec ?? spec).template?.spec ?? {};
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

/**
 * Translates `--path` into a path in each volume that may have it, by tag. That path starts with a
 * slash, or is empty for the whole volume.
 */
async function entriesOf(context: Context, app: string, items: readonly Thing[], path?: string) {
  const entry = (...names: string[]) =>
    posix.resolve("/", posix.join(...names)).replace(/^\/$/, "");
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

const script = (variables: Readonly<Record<string, string>>) => [
  "env",
  ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
  "sh",
  "/scripts/restic.sh",
];

/**
 * Runs a command in a pod, and writes its output to a file or unpacks it into a folder. As in
 * `wholeOutput`, a random marker at the end shows that the output was not cut off.
 */
async function receive(
  exec: readonly string[],
  command: readonly string[],
  target: string,
  isFolder: boolean,
) {
  const mark = randomUUID();
  const shell = ["sh", "-c", '"$@" && printf %s "$0" && cat >/dev/null', mark];
  await mkdir(isFolder ? target : dirname(target), { recursive: true });
  const kubectl = spawn("kubectl", [...exec, "--", ...shell, ...command], {
    env: environmentOf("kubectl"),
  });
  const errors = text(kubectl.stderr);
  kubectl.stdin.on("error", () => undefined);
  const seen = { isWhole: false };
  async function* untilMark() {
    let held = Buffer.alloc(0);
    for await (const chunk of kubectl.stdout) {
      const all = Buffer.concat([held, chunk as Buffer]);
      held = all.subarray(-mark.length);
      seen.isWhole = held.toString() === mark;
      yield all.subarray(0, all.length - held.length);
      if (seen.isWhole) return;
    }
  }
  try {
    await once(kubectl, "spawn");
    if (isFolder) await unpack(untilMark(), target);
    else await pipeline(untilMark(), createWriteStream(target));
    if (!seen.isWhole) throw new Error("the connection broke off");
  } catch (error) {
    kubectl.kill();
    const said = (await errors)
      .split("\n")
      .findLast((line) => line && !line.startsWith("command terminated"));
    throw new Error(
      `the download failed: ${[(error as Error).message, said].filter(Boolean).join("; ")}`,
      { cause: error },
    );
  } finally {
    kubectl.stdin.end();
  }
}

/** Ignores write errors: tar may exit at the end of the archive, before the end marker has come. */
async function unpack(archive: AsyncIterable<Buffer>, folder: string): Promise<void> {
  const options = ["-x", "-f", "-", "--no-same-owner", "--no-same-permissions", "-C", folder];
  const tar = spawn("tar", options, {
    env: environmentOf("tar"),
    stdio: ["pipe", "ignore", "pipe"],
  });
  await once(tar, "spawn");
  const [errors, closed] = [text(tar.stderr), once(tar, "close")];
  tar.stdin.on("error", () => undefined);
  for await (const chunk of archive) {
    if (tar.exitCode) break;
    await new Promise((done) => tar.stdin.write(chunk, done));
  }
  tar.stdin.end();
  await closed;
  if (tar.exitCode !== 0) throw new Error((await errors).split("\n")[0]);
}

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
  found: Found,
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
export async function download(context: Context, wish: Wish): Promise<number> {
  const { config, kubectl, print } = context;
  const { app, copy, folder, path } = checked(wish);
  const items = chosen(config, app);
  const entries = await entriesOf(context, app, items, path);
  const job = await readerJob(context, "hold");
  const { name, namespace } = job.metadata;
  const pod = [`job/${name}`, "--namespace", namespace];
  const ask = async (variables: Record<string, string>) =>
    answerIn(await wholeOutput(kubectl, pod, script(variables)));
  return withJob(kubectl, job, async () => {
    await awaitPod(kubectl, namespace, `--selector=job-name=${name}`);
    const inventory = (await ask({ ACTION: "backups" })) as Inventory;
    print(unreadLines(config, inventory.unread));
    const tags = items.map(({ item }) => item.tag);
    const copies = isId(copy)
      ? copiesAt(backupsIn(inventory, tags), copy, tags)
      : new Map(tags.map((tag) => [tag, copy]));
    const wanted = [];
    for (const { item } of items) {
      const [COPY, ENTRY] = [copies.get(item.tag), entries.get(item.tag)];
      if (COPY === undefined || ENTRY === undefined) continue;
      const found = (await ask({ ACTION: "inspect", TAG: item.tag, COPY, ENTRY })) as
        Found | { id?: never };
      // A volume and a database may have the same name.
      const subfolder = "image" in item ? item.tag : item.name;
      if (found.id !== undefined) wanted.push({ tag: item.tag, subfolder, entry: ENTRY, found });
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
        const own = join(staging, subfolder);
        print(
          `${subfolder}: downloading the backup of ${found.time}${found.whole ? "" : ", which lacks files that could not be read"}\n`,
        );
        fetched.push({ subfolder, files: await fetch(exec, tag, entry, found, own) });
        // An SQLite file that was not in use may have its last changes in a journal.
        const part = found.types.databases ? "databases" : "config";
        for (const suffix of found.types[part] === "file" ? ["-wal", "-journal"] : []) {
          const ENTRY = entry + suffix;
          const { types } = (await ask({
            ACTION: "inspect",
            TAG: tag,
            COPY: found.id,
            ENTRY,
          })) as Found;
          if (types[part] === "file")
            await fetch(exec, tag, ENTRY, { ...found, types: { [part]: "file" } }, own);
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
export function downloadApp(options: StackTarget & Wish): Promise<number> {
  const { stack, directory, print } = options;
  checked(options);
  const config = readStackConfig(stack, directory);
  return withKubeconfig(stack, config, directory, (path, name) => {
    const [kubectl, cluster] = [kubectlWith(path, name), clusterOptions(path, name)];
    return download({ stack, directory, print, config, kubectl, cluster }, options);
  });
}
