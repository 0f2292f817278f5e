// The pod that receives the files of one volume, or the dump of one database.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../../catalogue/images";
import { podTemplate } from "../../../../components/updates/deployed";
import {
  backupPath,
  ownerCapabilities,
  stepResources,
} from "../../../../components/backup/renderPod";
import { labels } from "../../../../components/backup/renderShared";
import { actionLabel, jobFrom, type Outcome } from "../../../../components/backup/restorer/jobs.ts";
import type { CronJob, Job } from "../../../../components/cluster/kinds.ts";
import { backupJobName } from "../../../../components/backup/settings";
import { checksum } from "../../../../components/shared/checksum";
import { leastPrivilege, runtimeSeccomp } from "../../../../components/shared/podSecurity";
import { awaitPod } from "../../../lib/kubectl/jobs";
import { findObject, type Kubectl, wholeOutput } from "../../../lib/kubectl/kubectl";
import { jsonIn } from "../../backups";
import type { Part } from "./layout";
import { receiveCommand } from "./Receiver";
import { type Destination, ownerOf, usesOf, type Volume } from "./targets";

const root = `${backupPath}/config`;

const specAnnotation = "bramble.dev/checksum";

const receiving = (mount: object, files = 0, isRoot = false) => ({
  name: "files",
  image: imageReference(images.python),
  // The file ends the container beside it.
  command: ["sh", "-c", '"$@"; : >/tmp/ended', "sh", ...receiveCommand("/tmp")],
  // It has the list of files in memory. A namespace's quota must hold one such pod for each volume.
  resources: {
    ...stepResources,
    limits: { memory: `${128 * (2 + Math.floor(files / 50_000))}Mi` },
  },
  securityContext: {
    ...leastPrivilege,
    ...(isRoot && { capabilities: { drop: ["ALL"], add: ownerCapabilities } }),
  },
  volumeMounts: [mount, { name: "tmp", mountPath: "/tmp" }],
});

/** It runs as the backup job does, which later moves the files. Without one, it runs as the app. */
function volumePod(
  { target, entries }: Part<Destination>,
  volume: Volume,
  nodeName: string | undefined,
) {
  const { data, users } = target;
  const [use] = usesOf(users, volume);
  const model = data?.cronJob ?? use?.controller;
  const { securityContext, nodeSelector, tolerations } = (model && podTemplate(model).spec) ?? {};
  const [user = 0, runAsGroup] = (use && ownerOf(use)) ?? [];
  const runAsUser = data ? (securityContext?.runAsUser ?? 0) : user;
  const { claim: claimName, subPath } = volume;
  return {
    automountServiceAccountToken: false,
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    // A volume may attach to only one node.
    nodeName,
    nodeSelector,
    tolerations,
    securityContext: {
      ...runtimeSeccomp,
      ...securityContext,
      runAsUser,
      runAsGroup,
      runAsNonRoot: runAsUser !== 0,
    },
    containers: [
      receiving({ name: "config", mountPath: root, subPath }, entries.length, runAsUser === 0),
    ],
    volumes: [
      { name: "config", persistentVolumeClaim: { claimName } },
      { name: "tmp", emptyDir: {} },
    ],
  };
}

function databasePod(cronJob: CronJob) {
  const { spec } = jobFrom(cronJob, "safety").spec.template;
  const command = ["sh", "-c", "until [ -e /tmp/ended ]; do sleep 5; done"];
  const containers = [
    receiving({ name: "copies", mountPath: backupPath }),
    ...spec.containers.map((restic) => ({ ...restic, command })),
  ];
  return { ...spec, initContainers: [], containers };
}

/** Starts the pod, unless an interrupted run has left it. It ends by itself when nobody uses it. */
export async function startPod(kubectl: Kubectl, part: Part<Destination>, nodeName?: string) {
  const { target } = part;
  const { data, volume } = target;
  const spec = volume ? volumePod(part, volume, nodeName) : data && databasePod(data.cronJob);
  const name = backupJobName(target.name).replace("backup-", "migrate-");
  const namespace = volume?.namespace ?? data?.cronJob.metadata.namespace ?? "";
  const job = [`job/${name}`, "--namespace", namespace];
  const annotations = { [specAnnotation]: checksum({ spec: JSON.stringify(spec) }) };
  const live = await findObject<Job & { status?: { ready?: number } }>(kubectl, ...job);
  const isSame = live?.metadata.annotations?.[specAnnotation] === annotations[specAnnotation];
  if (!isSame || !live.status?.ready) {
    if (live) await kubectl(["delete", ...job, "--ignore-not-found"]);
    // Without an action, the restorer would take the pod for a regular backup.
    const own = { ...labels(name), [actionLabel]: "hold" };
    const template = { metadata: { labels: own }, spec };
    const manifest = {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name, namespace, annotations, labels: own },
      spec: { backoffLimit: 0, ttlSecondsAfterFinished: 10, template },
    };
    await kubectl(["create", "--filename", "-"], JSON.stringify(manifest));
  }
  const uid = (await findObject<Job>(kubectl, ...job))?.metadata.uid ?? "";
  const inContainer = (container: string, ...command: string[]) =>
    wholeOutput(kubectl, [...job, "--container", container], command);
  return {
    ready: () =>
      awaitPod(kubectl, namespace, `--selector=batch.kubernetes.io/controller-uid=${uid}`),
    /** The arguments with which kubectl opens a session. */
    session: [
      "exec",
      "--stdin",
      ...job,
      "--container=files",
      "--",
      ...receiveCommand("/tmp", root),
    ],
    /** Puts the files in place, and returns the notes of that. */
    move() {
      const script = join(__dirname, "../../../../components/backup/container/folder.sh");
      return inContainer("files", "sh", "-c", readFileSync(script, "utf8"), "folder.sh", root);
    },
    /** Saves a dump among the backups, where it never counts as the newest. Returns its `copy`. */
    async store() {
      const script =
        'rm -rf "$0"/.before-restore-* && RESULT_FILE=/tmp/result sh /scripts/restic.sh && cat /tmp/result';
      const { generation } = jsonIn(
        await inContainer("restic", "sh", "-c", script, root),
      ) as Outcome;
      return `@${String(generation)}`;
    },
    remove: () => kubectl(["delete", ...job, "--ignore-not-found", "--wait=false"]),
  };
}
