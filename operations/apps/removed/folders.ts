// Reaches the folders of volumes: on the hosts over SSH, and on an NFS export with a Job.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { stepResources } from "../../../components/backup/renderPod";
import type { Export } from "../../../components/backup/repository";
import { unwatchedSeconds } from "../../../components/backup/settings";
import type { Contents } from "../../../components/volumeMoves/copies";
import { storageFolder } from "../../../components/volumeMoves/folders";
import { moveScript } from "../../../components/volumeMoves/jobs";
import { awaitJob, watchOf } from "../../lib/kubectl/jobs";
import { withJob } from "../../../components/cluster/jobs";
import type { Kubectl } from "../../lib/kubectl/kubectl";
import { messageOf } from "../../lib/messageOf";
import { presentHosts, runOnHost } from "../../lib/ssh/run";
import type { AppDataContext } from "../backup";
import { jsonIn } from "../backups";
import { withScratchNamespace } from "./scratch";
import { tagOfClaim } from "./tags";

export interface Folder {
  readonly tag: string;
  /** The name of a host, or the address of an NFS server. */
  readonly host: string;
  readonly path: string;
  /** Its databases, if it is the volume of MariaDB. */
  readonly databases?: readonly string[];
  /** Its bytes; undefined if it does not exist. */
  readonly measure: () => Promise<number | undefined>;
  /** Unset: nothing is known of its writes. */
  readonly examine?: () => Promise<Partial<Contents>>;
  /** Whether it has the writes up to a backup, which is given by its mark. */
  readonly hasMark?: (mark: string) => Promise<boolean>;
  readonly remove: () => Promise<unknown>;
}

export interface Disks {
  readonly folders: readonly Folder[];
  /** Why a host cannot be searched, by its name. */
  readonly silent: ReadonlyMap<string, string>;
}

interface Names {
  readonly names?: readonly string[];
}

const isNamed = ({ names = [] }: Names) => names.length > 0;

const textOf = (name: string) => readFileSync(join(__dirname, name), "utf8");

/** local-path names a folder `<volume>_<namespace>_<claim>`. */
const folderName = /^pvc-[\w-]+?_([a-z0-9-]+)_([a-z0-9.-]+?)(\.incoming|\.unused-[\w-]+)?$/;

export async function searchHosts({ stack, directory, config }: AppDataContext): Promise<Disks> {
  const script = "left-folders.sh";
  const identity = process.env["BRAMBLE_IDENTITY"];
  const scripts = { [script]: textOf(script), "move.sh": moveScript() };
  const access = { stack, directory, config, identity, scripts };
  const silent = new Map<string, string>();
  const lists = presentHosts(config).map(async (host) => {
    const run = (timeoutSeconds: number, ...args: string[]) =>
      runOnHost(access, { host, script, args, timeoutSeconds });
    const text = await run(120, "list").catch((error: unknown) => {
      silent.set(host.name, messageOf(error));
      return "";
    });
    return text.split("\n").flatMap((line): Folder | [] => {
      const [name = "", ...databases] = line.split("/");
      const [, namespace, claim] = folderName.exec(name) ?? [];
      if (claim === undefined) return [];
      return {
        tag: tagOfClaim(config, namespace, claim),
        host: host.name,
        path: `${storageFolder}/${name}`,
        databases: databases
          .filter((one) => !["mysql", "sys", "performance_schema"].includes(one))
          .map((one) => one.replaceAll("@002d", "-")),
        measure: async () => 1024 * Number(await run(3600, "measure", name)),
        examine: async () => JSON.parse(await run(3600, "examine", name)) as Contents,
        hasMark: async (mark) => isNamed(JSON.parse(await run(120, "marks", name, mark)) as Names),
        remove: () => run(unwatchedSeconds, "delete", name),
      };
    });
  });
  return { folders: (await Promise.all(lists)).flat(), silent };
}

/** Runs nfs-folder.py on a folder of an export. */
async function onExport(
  kubectl: Kubectl,
  nfs: Export,
  name: "list" | "measure" | "examine" | "marks" | "delete",
  folder: string,
  ...more: readonly string[]
) {
  const log = await withScratchNamespace(kubectl, ({ name: namespace }) => {
    const container = {
      name,
      image: imageReference(images.python),
      command: ["python3", "-c", textOf("nfs-folder.py"), name, `/export/${folder}`, ...more],
      resources: stepResources,
      volumeMounts: [{ name: "export", mountPath: "/export", readOnly: name !== "delete" }],
    };
    const pod = {
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      containers: [container],
      volumes: [{ name: "export", nfs }],
    };
    const spec = {
      backoffLimit: 0,
      activeDeadlineSeconds: unwatchedSeconds,
      ttlSecondsAfterFinished: 3600,
      template: { spec: pod },
    };
    const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace }, spec };
    return withJob(watchOf(kubectl), job, () =>
      awaitJob(kubectl, namespace, name, unwatchedSeconds),
    );
  });
  return jsonIn(log) as Names & { bytes?: number } & Partial<Contents>;
}

/** The folder of a volume on an export, if it exists, and its old copies. */
export async function searchExport(
  kubectl: Kubectl,
  tag: string,
  nfs: Export,
  folder: string,
): Promise<Folder[]> {
  const { names = [] } = await onExport(kubectl, nfs, "list", folder);
  return names.map((name) => nfsFolder(kubectl, tag, nfs, posix.join(posix.dirname(folder), name)));
}

/** A folder of the class `nfs-client`, whose driver never deletes one. */
export function nfsFolder(kubectl: Kubectl, tag: string, nfs: Export, folder: string): Folder {
  return {
    tag,
    host: nfs.server,
    path: posix.join(nfs.path, folder),
    measure: async () => (await onExport(kubectl, nfs, "measure", folder)).bytes,
    examine: () => onExport(kubectl, nfs, "examine", folder, moveScript()),
    hasMark: (mark) => onExport(kubectl, nfs, "marks", folder, moveScript(), mark).then(isNamed),
    remove: () => onExport(kubectl, nfs, "delete", folder),
  };
}
