import { pods } from "../../../catalogue/network";
import { backupPath } from "../../../components/backup/renderPod";
import {
  type AppBackupSettings,
  backupJobName,
  unwatchedSeconds,
} from "../../../components/backup/settings";
import type { StoredObject } from "../../../components/cluster/objects";
import { renderAction } from "../../apps/restore";
import { awaitJob, freshName, runNow, watchOf } from "../../lib/kubectl/jobs";
import { withJob } from "../../../components/cluster/jobs";
import { type Kubectl, listObjects, wholeOutput, withKubectl } from "../../lib/kubectl/kubectl";
import { recordRun } from "../../lib/records/records";
import { readStackConfig } from "../../lib/stackFile/read";
import { typedWord } from "../../lib/terminal";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { backupsByNamespace } from "../../../components/workloads/backups";
import { keyOf, labelOf } from "../../drift/cluster";

/** A backed-up object, with the fields that are needed to create it again. */
export type SavedObject = StoredObject & { readonly apiVersion: string };

/** What `objects.py` writes: objects by resource, such as `deployments.apps`. */
export type SavedObjects = Readonly<Record<string, readonly SavedObject[]>>;

/**
 * Whether Bramble did not create the cluster. Then its objects are backed up instead of its etcd.
 */
export function isExistingCluster({ stack, directory }: StackTarget): boolean {
  return readStackConfig(stack, directory).cluster.source === "existing";
}

function withObjects(
  { stack, directory }: StackTarget,
  work: (kubectl: Kubectl, settings: AppBackupSettings) => Promise<number>,
): Promise<number> {
  const config = readStackConfig(stack, directory);
  const { namespace } = pods.objectBackups;
  const place = backupsByNamespace(config).find(({ settings }) => settings.namespace === namespace);
  if (place === undefined) {
    throw new Error("the cluster is not backed up: name a place at ops.appBackups, then pulumi up");
  }
  return withKubectl(stack, config, directory, (kubectl) => work(kubectl, place.settings));
}

/** `bramble cluster backup` on an existing cluster: backs its objects up now. */
export function backupObjects(target: StackTarget): Promise<number> {
  const { stack, directory, print } = target;
  const run = { stack, kind: "backup", nodes: [], directory } as const;
  return withObjects(target, async (kubectl, { namespace, backedUp }) => {
    const job = backupJobName(backedUp[0]?.name ?? "");
    const copy = () => runNow(kubectl, namespace, job, unwatchedSeconds);
    print(await recordRun(run, ({ phase }) => phase("copy objects", copy)));
    return 0;
  });
}

/** Whether a PersistentVolume's data outlives the cluster: it is retained, and not on a node. */
function outlivesCluster({ spec = {} }: SavedObject): boolean {
  const onNode = ["hostPath", "local", "nodeAffinity"].some((key) => key in spec);
  return spec["persistentVolumeReclaimPolicy"] === "Retain" && !onNode;
}

/** Returns the claim to create. If its volume is gone, the claim is unbound and gets a new one. */
function claimOf(claim: SavedObject, volumes: ReadonlySet<unknown>): SavedObject {
  const { volumeName, ...spec } = claim.spec ?? {};
  if (volumes.has(volumeName)) return claim;
  const annotations = Object.fromEntries(
    Object.entries(claim.metadata.annotations ?? {}).filter(
      ([key]) => !/^(pv|volume)\.(beta\.)?kubernetes\.io\//.test(key),
    ),
  );
  return { ...claim, metadata: { ...claim.metadata, annotations }, spec };
}

/**
 * The objects of a backup that the cluster lacks, without those that `pulumi up` creates.
 *
 * @param present the cluster's own objects.
 */
export function missingObjects(
  saved: SavedObjects,
  present: readonly SavedObject[],
): SavedObject[] {
  const known = new Set(present.map(keyOf));
  const missing = Object.values(saved)
    .flat()
    .filter((object) => !known.has(keyOf(object)))
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/managed-by"] !== "pulumi")
    .filter((object) => object.kind !== "PersistentVolume" || outlivesCluster(object));
  const volumes = new Set(
    [...present, ...missing]
      .filter(({ kind }) => kind === "PersistentVolume")
      .map(({ metadata }) => metadata.name),
  );
  return missing.map((object) => {
    if (object.kind === "PersistentVolumeClaim") return claimOf(object, volumes);
    if (object.kind !== "PersistentVolume") return object;
    // Without `uid`, the volume binds to the new claim of that name and does not wait for the
    // deleted one.
    const {
      uid: _,
      resourceVersion: _version,
      ...claimRef
    } = (object.spec?.["claimRef"] ?? {}) as Record<string, string>;
    return { ...object, spec: { ...object.spec, claimRef } };
  });
}

/** Lists the cluster's objects of each resource type that the backup contains. */
async function presentObjects(kubectl: Kubectl, saved: SavedObjects): Promise<SavedObject[]> {
  const known = await kubectl(["api-resources", "--verbs", "list", "--output", "name"]);
  const resources = known.split("\n").filter((name) => name in saved);
  const format = "{.apiVersion} {.kind} {.metadata.name} {.metadata.namespace}";
  const output = `jsonpath={range .items[*]}${format}{"\\n"}{end}`;
  const lines = await kubectl(["get", resources.join(), "--all-namespaces", "--output", output]);
  return lines
    .trim()
    .split("\n")
    .map((line) => {
      const [apiVersion = "", kind = "", name = "", namespace] = line.split(" ");
      return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
    });
}

/**
 * Fetches a backup in a Job, and reads it from the Job's pod with `kubectl exec`. That takes the
 * user's own rights, which matters because the backup contains all Secrets.
 */
async function fetchObjects(
  kubectl: Kubectl,
  settings: AppBackupSettings,
  copy: string,
): Promise<SavedObjects> {
  const { namespace, backedUp } = settings;
  const [objects] = backedUp;
  if (objects === undefined) throw new Error("the cluster is not backed up");
  const name = freshName("restore-cluster");
  const job = await renderAction(kubectl, { settings, item: objects }, "restore", { COPY: copy });
  const pod = job.spec.template.spec;
  job.metadata.name = name;
  // The restore becomes an init container. The container `keep` keeps the pod, and so the fetched
  // objects in its memory, until they are read.
  pod.initContainers = pod.containers;
  pod.containers = pod.containers.map((container) => ({
    ...container,
    name: "keep",
    command: ["sleep", "600"],
  }));
  return withJob(watchOf(kubectl), job, async () => {
    await awaitJob(kubectl, namespace, name, 600, ({ status }) => status?.ready === 1);
    const source = [`job/${name}`, "--namespace", namespace, "--container", "keep"];
    const text = await wholeOutput(kubectl, source, [
      "cat",
      `${backupPath}/fetched/config/objects.json`,
    ]);
    return JSON.parse(text) as SavedObjects;
  });
}

/** Frees volumes that still wait for a claim that was deleted. */
async function freeVolumes(kubectl: Kubectl, claims: readonly SavedObject[]): Promise<void> {
  const names = claims.map(({ spec }) => spec?.["volumeName"]);
  for (const { metadata, status } of await listObjects(kubectl, "persistentvolumes", "default")) {
    if (status?.["phase"] !== "Released" || !names.includes(metadata.name)) continue;
    const patch = `{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}`;
    await kubectl(["patch", "persistentvolume", metadata.name, "--type", "merge", "-p", patch]);
  }
}

const early = ["Namespace", "CustomResourceDefinition"];

/**
 * These are created last: until their own pods run, they make the API server refuse other objects.
 */
const late = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration", "APIService"];

async function createObjects(kubectl: Kubectl, missing: readonly SavedObject[]): Promise<void> {
  const between = missing.filter(({ kind }) => ![...early, ...late].includes(kind));
  const ofKinds = (kinds: readonly string[]) => missing.filter(({ kind }) => kinds.includes(kind));
  const errors: string[] = [];
  const create = async (items: readonly SavedObject[]) => {
    if (items.length === 0) return;
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await kubectl(["create", "--validate=false", "--filename", "-"], list).catch((error: unknown) =>
      errors.push(String(error)),
    );
  };
  await create(ofKinds(early));
  if (missing.some(({ kind }) => kind === "CustomResourceDefinition")) {
    await kubectl(["wait", "--for", "condition=Established", "crd", "--all", "--timeout", "60s"]);
  }
  await freeVolumes(kubectl, ofKinds(["PersistentVolumeClaim"]));
  await create(between);
  await create(ofKinds(late));
  // `AlreadyExists` is no error: Kubernetes itself creates some objects in a new namespace.
  const failures = errors
    .flatMap((text) => text.split("\n"))
    .filter((line) => !/AlreadyExists|Warning:/.test(line));
  if (failures.length > 0) throw new Error(failures.join("\n"));
}

/**
 * `bramble cluster restore` on an existing cluster: creates the objects of a backup that it lacks.
 * What exists stays as it is.
 *
 * @returns the exit code: 1 if the user did not confirm.
 */
export function restoreObjects(
  target: StackTarget & {
    /** restic snapshot ID, or a day. Default: the newest. */
    readonly snapshot?: string | undefined;
    readonly dryRun: boolean;
    readonly yes: boolean;
  },
): Promise<number> {
  const { stack, directory, print, snapshot = "latest", dryRun, yes } = target;
  return withObjects(target, async (kubectl, settings) => {
    const saved = await fetchObjects(kubectl, settings, snapshot);
    const missing = missingObjects(saved, await presentObjects(kubectl, saved));
    for (const object of missing) print(`+ ${labelOf(object)}\n`);
    if (missing.length === 0) print("The cluster has every object of the backup.\n");
    if (dryRun || missing.length === 0) return 0;
    const question = `${String(missing.length)} objects are created; what exists stays as it is.`;
    if (!yes && !(await typedWord(question, stack))) return 1;
    const run = { stack, kind: "restore", nodes: [], directory } as const;
    await recordRun(run, ({ phase }) =>
      phase("create objects", () => createObjects(kubectl, missing)),
    );
    return 0;
  });
}
