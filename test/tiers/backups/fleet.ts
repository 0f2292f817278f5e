import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type Destination, nameOf } from "../../../components/backup/destination";
import { reportData, strandedBackups } from "../../../components/backup/observe";
import { renderBackups, renderVerify } from "../../../components/backup/renderJobs";
import { formerId } from "../../../components/backup/repository";
import { templateOf } from "../../../components/backup/restorer/jobs.ts";
import type { CronJob, Job, Pod, PodSpec } from "../../../components/cluster/kinds.ts";
import { reconciler } from "../../../components/backup/restorer/reconcile.ts";
import type { Api } from "../../../components/cluster/api";
import { scriptText } from "../../../components/remote/scripts";
import { configSchema } from "../../../config/schema";
import { hostRow, ownCluster } from "../../support/program";
import type { Bench } from "./bench";
import { backupsByNamespace } from "../../../components/workloads/backups";

export interface Host {
  name: string;
  /** Its `/var/lib`, which outlasts its name. */
  readonly disk: string;
  isDown?: boolean;
}

const tag = "apps.notes-data";
const gate = "await-data-0";
const storage = "/var/lib/rancher/k3s/storage";
const notes = { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } } };

/** Stands in for kubectl in a cluster that has no volumes but those that the script makes. */
const k3s = `#!/bin/sh
case "$*" in
  *create*) cat >made ;;
  *go-template*) [ ! -e made ] || sed -nE 's/.*local: . path: (\\S+).*/\\1/p; s/.*values: ..([^]]*)..( .*)/\\1/p' made | paste - - | awk '{print $2, "apps/notes-data", $1}' ;;
esac`;

const nas = (path: string) => ({ kind: "nfs", server: "nas", path: `/${path}` }) as const;

/**
 * Hosts with one app. The product decides everything: the stack file's rules, the rendered jobs, the
 * restorer, the gate, found-volumes.sh, and the jobs' scripts with restic. This class stands in for
 * Kubernetes, for the order of Pulumi's steps, and for SFTP and NFS, which are folders here.
 */
export class Fleet {
  hosts: Host[] = [];
  /** Folder on the NAS; unset, the hosts keep the backups. */
  destination: string | undefined;
  ignored: string[] = [];
  /** The app's folder. */
  volume: { host: Host; name: string } | undefined;
  /** What the last `up` has said. */
  said = "";
  private readonly destinations = new Set<string>();
  private joined: Host[] = [];
  private ledger: Record<string, string | undefined> = { first: "true" };
  private cronJobs: CronJob[] = [];
  private jobs: Job[] = [];
  private pods: Pod[] = [];
  private readonly logs = new Map<string, string>();
  private word = "";
  private count = 0;
  private now = 0;

  constructor(private readonly bench: Bench) {
    bench.sh("mkdir scripts bin down; : >down/app-configs");
    for (const name of ["lib.sh", "kubectl.sh", "volumes.sh", "found-volumes.sh"] as const)
      writeFileSync(bench.path(`scripts/${name}`), scriptText(name));
    // restic takes seconds to make a key, on purpose. So a new repository is a copy of a blank one.
    const init = `case "$*" in *" init"*) until [ "$1" = --repo ]; do shift; done; exec cp -a ${bench.repository("a")}/. "$2" ;; esac`;
    const restic = `#!/bin/sh\n${init}\nexec ${bench.sh("command -v restic")} "$@"`;
    writeFileSync(bench.path("tools/restic"), restic, { mode: 0o755 });
    writeFileSync(bench.path("bin/k3s"), k3s, { mode: 0o755 });
  }

  /** A host with a blank disk. */
  newHost(name: string): Host {
    const disk = `disk-${(this.count += 1)}`;
    this.bench.sh(`mkdir -p ${disk}/bramble-copies/store ${disk}/rancher/k3s/storage`);
    return { name, disk };
  }

  get folder(): string {
    const { host, name } = this.volume ?? assert.fail("the app has no volume");
    return this.bench.path(`${host.disk}/rancher/k3s/storage/${name}`);
  }

  entries(): string {
    const file = `${this.folder}/entries`;
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }

  /** Whether the product refuses to go on with only these hosts. */
  async refuses(hosts: readonly Host[]): Promise<boolean> {
    const names = hosts.map(({ name }) => name);
    return (await strandedBackups(this.api, "restorer", [tag], names)).length > 0;
  }

  destroy(): void {
    [this.joined, this.jobs, this.pods, this.volume] = [[], [], [], undefined];
    this.ledger = { first: "false" };
    this.bench.sh("rm -f made");
  }

  /** @returns whether the app starts. */
  async up(): Promise<boolean> {
    const since = this.now;
    const stays = this.volume && this.hosts.includes(this.volume.host);
    this.findVolumes();
    const [host = assert.fail("no host")] = this.hosts;
    if (this.volume === undefined)
      this.volume = { host, name: `pvc-${(this.count += 1)}_apps_notes-data` };
    else if (!stays && !this.hosts.includes(this.volume.host)) this.move(host);
    this.bench.sh(`mkdir -p ${this.folder}`);
    this.render();
    const starts = await this.start();
    const backedUp = [{ app: "notes", tag, namespace: "apps", isAwaited: true }];
    const lines: string[] = [];
    await reportData(this.api, {
      restorer: "restorer",
      backedUp,
      since,
      tell: (line) => lines.push(line),
    });
    this.said = lines.join("\n");
    return starts;
  }

  /** Runs the backup job, or the weekly one, and returns whether it has succeeded. */
  run(which: "backup" | "verify", CLOCK = "now"): boolean {
    const cronJob = this.cronJobs.at(which === "backup" ? 0 : -1) ?? assert.fail();
    const pod = this.runPod({ name: which, namespace: "apps" }, templateOf(cronJob), { CLOCK });
    return pod.status.phase === "Succeeded";
  }

  /** The names of the hosts that have a repository. */
  keepers(): string[] {
    const has = ({ disk }: Host) =>
      existsSync(this.bench.path(`${disk}/bramble-copies/store/app-configs`));
    return this.hosts
      .filter(has)
      .map(({ name }) => name)
      .sort();
  }

  /** As moves.sh: the files of a live host move, and a dead one's volume starts empty. */
  private move(host: Host): void {
    const [from, { host: old, name } = assert.fail()] = [this.folder, this.volume];
    this.volume = { host, name };
    if (!old.isDown)
      this.bench.sh(`cp -a ${from} ${this.folder}; mv ${from} ${from}.unused-${(this.count += 1)}`);
  }

  private onHost({ name, disk }: Host, args: string, INPUT = ""): string {
    const script = `mount --bind ${disk} /var/lib; mount --bind bin /usr/local/bin; hostname ${name}
      printf '%s\\n' "$INPUT" | bash scripts/found-volumes.sh ${args}`;
    return this.bench.sh('unshare --mount --uts bash -ec "$SCRIPT"', { SCRIPT: script, INPUT });
  }

  /** The steps of FoundVolumes.ts. */
  private findVolumes(): void {
    const [first = assert.fail("no host")] = this.hosts;
    const lists = this.hosts.map((host) => this.onHost(host, "list --namespaces apps"));
    const members = this.hosts.map(({ name }) => name).sort();
    const verb = this.joined.length === 0 ? "bind --claims apps/notes-data=1Gi=" : "used";
    const bound = this.onHost(first, `${verb} --hosts ${members.join()}`, lists.join("\n"));
    for (const [index, host] of this.hosts.entries()) {
      const list = lists[index] ?? "";
      if (this.joined.includes(host)) this.onHost(host, "stamp", bound);
      else this.onHost(host, "retire --saved apps/notes-data=", `${list}\n${bound}`);
    }
    const [, node, name = ""] = new RegExp(`^used (\\S+) ${storage}/(\\S+)`, "m").exec(bound) ?? [];
    const host = this.hosts.find((one) => one.name === node);
    if (host && this.joined.length === 0) this.volume = { host, name };
    this.joined = [...this.hosts];
    // From here on, the cluster's volume is not one that the script has made.
    this.bench.sh("rm -f made");
  }

  private render(): void {
    const { destination, ignored } = this;
    const { kind: _kind, ...nfs } = nas(destination ?? "");
    const config = configSchema.parse({
      ...ownCluster,
      hosts: this.hosts.map(({ name }, index) => hostRow(index + 1, "server", { name })),
      media: { enabled: false },
      apps: { notes },
      ops: { appBackups: { ignoredPlaces: ignored, ...(destination && { nfs }) } },
    });
    const former: Destination[] = [...this.destinations]
      .filter((one) => one !== destination)
      .map(nas)
      .filter((one) => !ignored.includes(nameOf(one)));
    if (destination && !this.destinations.has(destination)) {
      const RESTIC_REPOSITORY = this.bench.repository(`nas/${destination}`);
      this.bench.succeeds("prove", { RESTIC_REPOSITORY });
      this.destinations.add(destination);
    }
    const all = backupsByNamespace(config, former).flatMap(({ settings }) => [
      ...renderBackups(settings),
      renderVerify(settings),
    ]);
    this.cronJobs = JSON.parse(JSON.stringify(all)) as CronJob[];
  }

  /** The folder that a pod with these mounts reaches at a location. */
  private reach(location: string, mounts: readonly string[]): string {
    const [, name, path] = /^sftp:host\.(.+):\/var\/lib(.*)/.exec(location) ?? [];
    const host = this.hosts.find((one) => one.name === name);
    if (host)
      return this.bench.path(host.isDown ? "down/app-configs/home" : `${host.disk}${path ?? ""}`);
    const folder = location.startsWith("/repository/")
      ? this.destination
      : [...this.destinations].find(
          (one) =>
            [location.split("/")[2], ...mounts].filter((id) => id === formerId(nas(one))).length >
            1,
        );
    return this.bench.path(`nas/${folder ?? "not-mounted"}/app-configs/home`);
  }

  private runPod(metadata: Pod["metadata"], spec: PodSpec, more: Record<string, string>): Pod {
    const steps = [...(spec.initContainers ?? []), ...spec.containers];
    const { env = [], volumeMounts = [] } =
      steps.find(({ name }) => name === "restic") ?? assert.fail();
    const given = Object.fromEntries(env.map(({ name, value }) => [name, value ?? ""]));
    const mounts = volumeMounts.map(({ name }) => name);
    const real = new Map<string, string>();
    const places = (name: string) =>
      (given[name]?.split(" ") ?? []).map((location) => {
        const folder = this.reach(location, mounts);
        real.set(folder, location);
        return folder;
      });
    const variables = Object.fromEntries([
      ...["RESTIC_REPOSITORY", "MIRROR", "FORMER"].map(
        (name) => [name, places(name).join(" ")] as const,
      ),
      ...["TAG", "TAGS", "KEEP", "NEWEST"].flatMap((name) =>
        given[name] ? [[name, given[name]] as const] : [],
      ),
    ]);
    const outcome = this.mounted(() =>
      this.bench.job(given["ACTION"] ?? "", { ...variables, ...more }),
    );
    const named = (text: string) =>
      [...real].reduce((all, [folder, location]) => all.replaceAll(folder, location), text);
    const { result, log } = outcome;
    const file = this.bench.path("tmp/result");
    const told = existsSync(file) ? readFileSync(file, "utf8") : "";
    const exitCode = Number(result === "failed");
    const terminated = { exitCode, reason: "Error", message: named(told || (exitCode ? log : "")) };
    const containerStatuses = [{ name: "restic", state: { terminated } }];
    const pod = {
      metadata,
      spec,
      status: { phase: exitCode ? "Failed" : "Succeeded", containerStatuses },
    };
    this.logs.set(metadata.name, named(log));
    this.pods.push(pod);
    return pod;
  }

  private mounted<T>(work: () => T): T {
    this.bench.sh(`mount --bind ${this.folder} $V`);
    try {
      return work();
    } finally {
      this.bench.sh("umount $V");
    }
  }

  /** The Kubernetes API, whose Jobs end at once. */
  private readonly api: Api = (path, method = "GET", body) => {
    const name = path.split("/").at(-1);
    let answer: object | undefined;
    if (method === "POST") {
      const { metadata, spec } = body as Job & { spec: { template: { spec: PodSpec } } };
      const uid = `job-${(this.count += 1)}`;
      const labels = { ...metadata.labels, "batch.kubernetes.io/controller-uid": uid };
      this.runPod({ name: uid, namespace: "apps", labels }, spec.template.spec, {});
      const conditions = [{ type: "Complete", status: "True", lastTransitionTime: "" }];
      this.jobs.push((answer = { metadata: { ...metadata, uid }, status: { conditions } }));
    } else if (method === "DELETE") {
      const uid = this.jobs.find(({ metadata }) => metadata.name === name)?.metadata.uid;
      this.jobs = this.jobs.filter(({ metadata }) => metadata.uid !== uid);
      this.pods = this.pods.filter(({ metadata }) => metadata.name !== uid);
    } else if (name === "ledger") {
      const { data = {} } = (body ?? {}) as { data?: Record<string, string | null> };
      const entries = Object.entries({ ...this.ledger, ...data });
      this.ledger = Object.fromEntries(
        entries.flatMap(([key, value]) => (value ? [[key, value]] : [])),
      );
      answer = { data: this.ledger };
    } else if (name === "nodes") {
      answer = { items: this.joined.map((host) => ({ metadata: { name: host.name } })) };
    } else if (name === "notes") {
      this.word = Object.values((body as Pod).metadata.annotations ?? {}).join();
    } else if (name?.startsWith("log")) {
      return Promise.resolve(this.logs.get(path.split("/").at(-2) ?? ""));
    }
    return Promise.resolve(answer && JSON.stringify(answer));
  };

  /** Starts the app's pod and the restorer anew, and runs both until nothing happens any more. */
  async start(): Promise<boolean> {
    const reconcile = reconciler(this.api, "restorer");
    let isOpen = false;
    this.word = "";
    for (let round = 0; round < 12; round++) {
      isOpen ||= this.mounted(() => this.bench.starts("", this.word));
      const app: Pod = {
        metadata: {
          name: "notes",
          namespace: "apps",
          annotations: { [`bramble.dev/${gate}`]: this.word },
        },
        spec: {
          containers: [],
          initContainers: [{ name: gate, env: [{ name: "WAITS_FOR", value: tag }] }],
        },
        status: { initContainerStatuses: [{ name: gate, state: { running: { startedAt: "" } } }] },
      };
      const { cronJobs, ledger } = this;
      const pods = [...this.pods, ...(isOpen ? [] : [app])];
      await reconcile({
        pods,
        jobs: [...this.jobs],
        cronJobs,
        databases: [],
        roles: [],
        ledger,
        now: (this.now += 6000),
      });
    }
    return isOpen;
  }
}
