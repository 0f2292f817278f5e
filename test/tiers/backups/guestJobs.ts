// Runs the rendered pods of the backup jobs in the NFS guest. This is a STAND-IN for the kubelet: it
// gives each container its command, variables, user, groups and capabilities, and its files at their paths.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Place } from "../../../components/backup/destination";
import {
  renderBackups,
  renderProof,
  renderSamples,
  renderVerify,
} from "../../../components/backup/renderJobs";
import { renderConfigMap } from "../../../components/backup/renderShared";
import { repositoryAt, secretKeys } from "../../../components/backup/repository";
import type { AppBackupSettings } from "../../../components/backup/settings";
import type { NfsGuest } from "../support/nfs";
import { s3Login } from "../support/seaweed";
import { jobsPrefix } from "./programs";

type Variables = Record<string, string>;

const container = z.object({
  name: z.string(),
  command: z.array(z.string()),
  env: z
    .array(
      z.object({
        name: z.string(),
        value: z.string().optional(),
        valueFrom: z.record(z.string(), z.object({ key: z.string().default("") })).default({}),
      }),
    )
    .default([]),
  securityContext: z.object({ capabilities: z.object({ add: z.array(z.string()).default([]) }) }),
});

/** What the stand-in reads of a pod. */
const pod = z.object({
  securityContext: z.object({
    runAsUser: z.number(),
    runAsGroup: z.number(),
    fsGroup: z.number().optional(),
  }),
  initContainers: z.array(container),
  containers: z.array(container),
});

type Pod = z.infer<typeof pod>;

const podOf = (cronJob?: { spec: { jobTemplate: { spec: { template: { spec: unknown } } } } }) =>
  pod.parse(cronJob?.spec.jobTemplate.spec.template.spec);

export const password = "correct";

/** By their keys in the Secret and the ConfigMap. */
const values: Variables = {
  stack: "home",
  [secretKeys.s3AccessKey]: s3Login("writer").AWS_ACCESS_KEY_ID,
  [secretKeys.s3SecretKey]: s3Login("writer").AWS_SECRET_ACCESS_KEY,
};

/** Gives the guest the programs of the jobs' images, and the key with which they log in by SSH. */
export function installJobs(guest: NfsGuest): void {
  guest.sh(`mkdir -p /opt/conda /tools /scripts /secrets /repository /backup/config /home/backup/.ssh
    mount --bind ${jobsPrefix} /opt/conda; /opt/conda/bin/busybox --install -s /tools
    /opt/conda/bin/ssh-keygen -qt ed25519 -N '' -f /secrets/${secretKeys.sshKey}
    echo ${password} >/secrets/password; : >/secrets/${secretKeys.formerPasswords}
    install -dm 777 /backup /scratch; install -m 666 /dev/null /dev/termination-log`);
}

/** The jobs of one volume, which is mounted at /backup/config. */
export class GuestJobs {
  readonly settings: AppBackupSettings;
  private readonly backup: Pod;

  constructor(
    private readonly guest: NfsGuest,
    places: readonly Place[],
    private readonly user: number,
  ) {
    const names = { app: "notes", name: "notes", tag: "notes", claim: "notes" };
    this.settings = {
      backedUp: [{ ...names, user, fsGroup: user, users: { app: "notes" } }],
      namespace: "apps",
      startOffset: 0,
      cluster: "home",
      repository: repositoryAt(places, "home"),
      isOnHost: places.some(({ hostName }) => hostName !== undefined),
      disks: "",
      rotation: 1,
      hour: 3,
      timeZone: "UTC",
      keep: { daily: 1, weekly: 0, monthly: 0 },
      userId: 1000,
      groupId: 1000,
    };
    this.backup = podOf(renderBackups(this.settings)[0]);
    const files = mkdtempSync(join(guest.shared, "scripts-"));
    for (const [name, text] of Object.entries(renderConfigMap(this.settings, "home").data))
      writeFileSync(join(files, name), text);
    guest.sh(`cd ${files}; install -m 644 * /scripts; [ -e users ] || exit 0
      install -m 644 config known_hosts /home/backup/.ssh
      { cat users; grep -v ^backup: /etc/passwd; } >passwd; cp passwd /etc/passwd`);
  }

  private podFor(action: string): Pod {
    if (action === "save") return this.backup;
    if (action === "prove")
      return pod.parse(renderProof(this.settings, this.user).spec.template.spec);
    if (action === "sample") return podOf(renderSamples(this.settings)[0]);
    const weekly = podOf(renderVerify(this.settings));
    if (action === "verify") return weekly;
    // The restorer makes its jobs from the step with restic.
    const from = action === "list" ? weekly : this.backup;
    const steps = [...from.initContainers, ...from.containers];
    return {
      ...from,
      initContainers: [],
      containers: steps.filter(({ name }) => name === "restic"),
    };
  }

  private runPod({ securityContext, initContainers, containers }: Pod, more: Variables) {
    const { runAsUser, runAsGroup, fsGroup } = securityContext;
    const ids = `--reuid=${runAsUser} --regid=${runAsGroup} --groups=${fsGroup ?? runAsGroup}`;
    this.guest.sh(`GLOBIGNORE=/backup/config; rm -rf /backup/* /scratch/*; : >/dev/termination-log
      chgrp ${fsGroup ?? 0} /secrets/*; chmod ${runAsUser === 0 ? 400 : 440} /secrets/*`);
    let log = "";
    for (const step of [...initContainers, ...containers]) {
      const added = step.securityContext.capabilities.add.map((one) => `,+${one.toLowerCase()}`);
      const variables = step.env.map(
        ({ name, value, valueFrom }) =>
          [name, value ?? values[Object.values(valueFrom)[0]?.key ?? ""] ?? ""] as const,
      );
      const { status, stdout, stderr } = this.guest.run(
        `PATH=/tools:/opt/conda/bin exec /usr/bin/unshare --pid --fork --mount-proc \\
          /usr/bin/setpriv ${ids} --inh-caps=-all --bounding-set=-all${added.join("")} ${step.command.join(" ")}`,
        {
          ...Object.fromEntries(variables),
          HOME: "/home/backup",
          TMPDIR: "/scratch",
          RESTIC_CACHE_DIR: "/scratch/cache",
          ...more,
        },
      );
      log += stdout + stderr;
      if (status !== 0) return { isDone: false, log };
    }
    return { isDone: true, log };
  }

  run(action: string, more: Variables = {}) {
    return this.runPod(this.podFor(action), { ACTION: action, COPY: "latest", ...more });
  }

  /** Runs any pod. A shell reads the words of its commands. */
  runSpec(spec: unknown) {
    return this.runPod(pod.parse(spec), {});
  }

  /** Returns the job's log. */
  succeeds(action: string): string {
    const { isDone, log } = this.run(action);
    assert.ok(isDone, `${action}: ${log}`);
    return log;
  }

  /** Runs commands in the place of restic.sh, for each repository. Returns their output. */
  inEachRepository(commands: string): string {
    const command = ["sh", "-ec", '"$COMMANDS"'];
    const containers = this.backup.containers.map((one) => ({ ...one, command }));
    const { isDone, log } = this.runPod(
      { ...this.backup, initContainers: [], containers },
      { COMMANDS: `for RESTIC_REPOSITORY in $RESTIC_REPOSITORY $MIRROR; do ${commands}; done` },
    );
    assert.ok(isDone, log);
    return log;
  }
}
