// The Jobs of a move. They run before Pulumi has updated the backup jobs, so they are made from the
// CronJob that the cluster has, and carry their own script.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { imageReference, images } from "../../catalogue/images";
import { siteTolerations } from "../app/sitePlacement";
import type { Data, Template } from "../updates/deployed";
import { runJob } from "../backup/runJobs";
import { ownerSecurity, stepResources } from "../backup/renderPod";
import { passwdLine } from "../backup/renderShared";
import { actionLabel, jobFrom, type Outcome } from "../backup/restorer/jobs.ts";
import type { PodSpec } from "../cluster/kinds.ts";
import { backupJobName } from "../backup/settings";
import type { Watch } from "../cluster/waiting";
import { incomingSuffix } from "./claims";
import type { Contents } from "./copies";
import { type Folder, parentOf, placeOf } from "./folders";
import type { WantedVolume } from "./wanted";

/** A volume whose data is copied, and the host on which the copy is written. */
export interface Copy {
  readonly wanted: WantedVolume;
  readonly data: Data;
  readonly host: string;
}

/** What move.sh reports. */
export interface Measures extends Outcome, Partial<Omit<Contents, "result">> {
  readonly names?: readonly string[];
  readonly kilobytes?: number;
  readonly hasOwners?: boolean;
  readonly hasCaches?: boolean;
}

const passwdAnnotation = "bramble.dev/passwd";

/** The pod of a restore, on the volume as it is. */
export const onSource = ({ data }: Copy, variables: Record<string, string> = {}): Template =>
  jobFrom(data.cronJob, "restore", { nodeName: data.hosts[0], variables }).spec.template;

/** The same on the incoming volume. It goes through the scheduler, which has that volume made. */
export function onTarget(copy: Copy, variables?: Record<string, string>): Template {
  const { name, owner, pin } = copy.wanted;
  const { metadata, spec = {} } = onSource(copy, variables);
  const securityContext = {
    ...spec.securityContext,
    ...(owner && {
      runAsUser: owner.user,
      fsGroup: owner.group,
      fsGroupChangePolicy: "OnRootMismatch",
    }),
  };
  // ssh needs its user in /etc/passwd, and the jobs' ConfigMap does not have a new owner yet.
  const passwd = passwdLine(securityContext.runAsUser ?? 0, securityContext.runAsGroup ?? 0);
  const fieldRef = { fieldPath: `metadata.annotations['${passwdAnnotation}']` };
  const own = [
    { name: "config", persistentVolumeClaim: { claimName: name + incomingSuffix } },
    { name: "users", downwardAPI: { items: [{ path: "users", fieldRef }] } },
  ];
  return {
    metadata: { ...metadata, annotations: { [passwdAnnotation]: passwd } },
    spec: {
      ...spec,
      nodeName: undefined,
      nodeSelector: { "kubernetes.io/hostname": copy.host },
      tolerations: tolerationsFor(spec, pin?.isAtSite === true),
      securityContext,
      volumes: spec.volumes?.map((one) => own.find((other) => other.name === one.name) ?? one),
    },
  };
}

type Spec = NonNullable<Template["spec"]>;

export function tolerationsFor({ tolerations }: Spec, isAtSite: boolean): Spec["tolerations"] {
  if (!isAtSite) return tolerations;
  const others = tolerations?.filter(({ key }) => !siteTolerations.some((one) => one.key === key));
  return [...(siteTolerations as NonNullable<Spec["tolerations"]>), ...(others ?? [])];
}

export const moveScript = (): string => readFileSync(join(__dirname, "container/move.sh"), "utf8");

/** Makes a pod run move.sh in its volume `config`. */
export function withScript({ metadata, spec }: Template, ...args: readonly string[]): Template {
  const container = {
    name: "move",
    image: imageReference(images.busybox),
    imagePullPolicy: "IfNotPresent",
    command: ["sh", "-c", moveScript(), "move", ...args],
    workingDir: "/volume",
    terminationMessagePolicy: "FallbackToLogsOnError",
    resources: stepResources,
    securityContext: ownerSecurity,
    volumeMounts: [{ name: "config", mountPath: "/volume" }],
  };
  const volumes = spec?.volumes?.filter(({ name }) => name === "config");
  return { metadata, spec: { ...spec, initContainers: [], containers: [container], volumes } };
}

/** One of the Jobs for a claim. They share a name, so that none runs beside one of a killed run. */
interface Step {
  readonly claim: string;
  readonly namespace: string;
  /** The line of progress, such as "copying notes-data to pi-2". */
  readonly doing: string;
}

/** How often a Job may be cut off by a restart of its host. Each step can be repeated. */
const tries = 3;

/** @throws Error with the Job's last line if it fails. */
export async function runStep(watch: Watch, step: Step, template: Template): Promise<Measures> {
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name: backupJobName(step.claim).replace("backup-", "move-"),
      namespace: step.namespace,
      labels: { [actionLabel]: "move" },
      annotations: { description: step.doing },
    },
    spec: {
      backoffLimit: 0,
      ttlSecondsAfterFinished: 3600,
      template: template as { readonly spec: PodSpec },
    },
  };
  const { nodeName, nodeSelector } = template.spec ?? {};
  const hosts = [nodeName ?? nodeSelector?.["kubernetes.io/hostname"] ?? []].flat();
  for (let count = 1; ; count += 1) {
    const outcome = await runJob(watch, job, hosts);
    if (outcome.result !== "failed") return outcome;
    if (!outcome.isLost || count === tries) throw new Error(outcome.notes.join("; "));
  }
}

/** Runs move.sh in a folder of a host or of an NFS server. The apps' namespace allows no such pod. */
export function runIn(
  watch: Watch,
  step: Omit<Step, "namespace">,
  { host, server, path }: Folder,
  args: readonly string[],
  user?: WantedVolume["user"],
): Promise<Measures> {
  // A host that has never had a volume lacks the folder for them.
  const type = ["list", "make"].includes(args[0] ?? "") ? "DirectoryOrCreate" : "Directory";
  const source = server === undefined ? { hostPath: { path, type } } : { nfs: { server, path } };
  const spec = {
    ...(host !== undefined && { nodeName: host, tolerations: [{ operator: "Exists" }] }),
    // An NFS server may take root for nobody.
    ...(server !== undefined &&
      user && { securityContext: { runAsUser: user.user, runAsGroup: user.group } }),
    restartPolicy: "Never",
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    volumes: [{ name: "config", ...source }],
  };
  return runStep(watch, { ...step, namespace: "kube-system" }, withScript({ spec }, ...args));
}

/**
 * Renames or deletes the folder of a volume.
 *
 * @returns false if there was no folder to put aside.
 */
export async function changeFolder(
  watch: Watch,
  claim: string,
  folder: Folder,
  verb: "rename" | "aside" | "delete",
  rename?: (path: string) => string,
): Promise<boolean> {
  const name = posix.basename(folder.path);
  const words = { rename: "renaming", aside: "freeing the name", delete: "deleting" };
  const doing = `${words[verb]} ${folder.path} on ${placeOf(folder)}`;
  const args = [verb, name, ...(rename ? [rename(name)] : [])];
  return (await runIn(watch, { claim, doing }, parentOf(folder), args)).result !== "empty";
}
