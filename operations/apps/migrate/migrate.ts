import { dirname } from "node:path";
import type { apps, batch, core } from "@pulumi/kubernetes/types/output";
import { imageReference, images } from "../../../catalogue/images";
import { pods } from "../../../catalogue/network";
import { leastPrivilege, runtimeSeccomp } from "../../../components/podSecurity";
import { shellQuote } from "../../../components/remote/render";
import { mediaClaim } from "../../../components/media/mediaSettings";
import { recordRun, type RunRecorder } from "../../lib/records";
import { outputOf } from "../../lib/run";
import { editStackFile } from "../../lib/stackFileEdit";
import { typedWord } from "../../lib/terminal";
import { whileStopped } from "../whileStopped";
import { reference, type RunningApp } from "../findApp";
import { findOldApp, type OldApp, onOldHost, sshTo } from "./oldHost";
import { dataName } from "../../../config/apps";

interface Migration {
  readonly app: RunningApp;
  /** SSH destination of the old host. */
  readonly from: string;
  readonly old: OldApp;
  readonly volumes: ReturnType<typeof volumesOf>;
  readonly database: OldApp["database"];
}

function podSpecOf({ workload: { spec } }: RunningApp) {
  type Spec = Partial<apps.v1.DeploymentSpec & batch.v1.CronJobSpec>;
  const { template, jobTemplate } = spec as Spec;
  const pod: Partial<core.v1.PodSpec> = (template ?? jobTemplate?.spec.template)?.spec ?? {};
  return pod;
}

/** The app's claims whose path was a volume of the old container. The media library is elsewhere. */
function volumesOf(app: RunningApp, old: OldApp) {
  const { containers = [], volumes = [] } = podSpecOf(app);
  const claims = new Map(
    (volumes as Partial<core.v1.Volume>[]).map((one) => [one.name, one.persistentVolumeClaim]),
  );
  const mounts = (containers as Partial<core.v1.Container>[])[0]?.volumeMounts ?? [];
  return mounts.flatMap((mount) => {
    const claim = claims.get(mount.name)?.claimName;
    const source = old.volumes.get(mount.mountPath);
    if (claim === undefined || claim === mediaClaim || source === undefined) return [];
    const folder = `/claims${mount.mountPath}`;
    return [{ path: mount.mountPath, source, claim, mount: { ...mount, mountPath: folder } }];
  });
}

const podOf = ({ app }: RunningApp): string => `migrate-${app}`;

/** A pod with the app's claims that writes as the app's user, or as root for an app that starts so. */
function renderPod({ app, volumes }: Migration) {
  const { securityContext: own, volumes: all = [] } = podSpecOf(app);
  const isRoot = ((own as Partial<core.v1.PodSecurityContext> | undefined)?.runAsUser ?? 0) === 0;
  const capabilities = { drop: ["ALL"], add: ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"] };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: podOf(app), namespace: app.namespace },
    spec: {
      automountServiceAccountToken: false,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      securityContext: isRoot ? { ...runtimeSeccomp, runAsUser: 0 } : own,
      containers: [
        {
          name: "files",
          // Has GNU's find and tar.
          image: imageReference(images.postgres),
          command: ["sleep", "infinity"],
          resources: { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "512Mi" } },
          securityContext: isRoot ? { ...leastPrivilege, capabilities } : leastPrivilege,
          volumeMounts: volumes.map(({ mount }) => mount),
        },
      ],
      volumes: all.filter(({ name }) => volumes.some(({ mount }) => mount.name === name)),
    },
  };
}

const quoted = (words: readonly string[]): string => words.map(shellQuote).join(" ");

/** Sends the output of a command on the old host to a command in the cluster. */
function stream(
  { app, from }: Migration,
  command: string,
  to: readonly string[],
  input?: string,
): Promise<string> {
  const receive = ["kubectl", ...app.cluster, "exec", "--stdin", ...to];
  const pipe = `${quoted(sshTo(from, command))} | ${quoted(receive)}`;
  return outputOf("bash", ["-o", "pipefail", "-c", pipe], { input });
}

/**
 * Arguments of GNU's find that print each file, and what its copy must have in common with it. Each
 * file system has its own idea of the size of a folder.
 */
const listing = (owner: string): string[] => [
  ...["-name", "lost+found", "-prune", "-o", "-type", "s", "-o"],
  ...["-type", "d", "-printf", `./%P\\0d%m %T@${owner}\\0`, "-o"],
  ...["-printf", `./%P\\0%y%m %s %T@ %l${owner}\\0`],
];

function filesIn(list: string): ReadonlyMap<string, string> {
  const pairs = list.matchAll(/([^\0]+)\0([^\0]*)\0/g);
  return new Map([...pairs].map(([, path = "", file = ""]) => [path, file]));
}

/**
 * Makes a claim equal to the old volume. Files that are equal already are not copied again.
 *
 * @returns the number of files that differed.
 */
async function copyFiles(
  migration: Migration,
  volume: Migration["volumes"][number],
): Promise<number> {
  const { app, from, old } = migration;
  const [source, folder] = [shellQuote(volume.source), volume.mount.mountPath];
  const inPod = ["--namespace", app.namespace, podOf(app), "--"];
  const onClaim = (command: readonly string[], input?: string) =>
    app.kubectl(["exec", "--stdin", ...inPod, ...command], input);

  // Only root may give files to other users, and not on every NFS server.
  const probe = 'user=$(stat -c %u "$0"); chown 1 "$0" && chown "$user" "$0" && echo yes; true';
  const keepsOwner = (await onClaim(["sh", "-c", probe, folder])) !== "";
  const list = keepsOwner ? listing(" %U:%G") : ["-mindepth", "1", ...listing("")];
  const [there, here] = await Promise.all([
    onOldHost(from, `${old.inside} find -H ${source} ${quoted(list)}`).then(filesIn),
    onClaim(["find", folder, ...list]).then(filesIn),
  ]);
  const typeOf = (file: string | undefined) => file?.charAt(0);
  const changed = [...there.keys()].filter((path) => here.get(path) !== there.get(path));
  const gone = [...here.keys()].filter(
    (path) => typeOf(here.get(path)) !== typeOf(there.get(path)),
  );
  if (gone.length > 0) {
    await onClaim(["sh", "-c", 'cd "$0" && xargs -0 rm -rf', folder], gone.join("\0"));
  }
  if (changed.length > 0) {
    // A file that is replaced changes the time of its folder, which is `./` for the first one.
    const packed = new Set([...changed, ...changed.map(dirname)]);
    const names = [...there.keys()].filter((path) => packed.has(path.replace(/\/$/, "")));
    // 1: a file changed meanwhile. The next copy gets it.
    const options = "--format=posix --no-recursion --ignore-failed-read --null -T -";
    const pack = `${old.inside} tar -c -C ${source} ${options} || [ $? = 1 ]`;
    const owner = keepsOwner ? "--same-owner" : "--no-same-owner";
    const unpack = ["tar", "-x", "-C", folder, "--same-permissions", owner];
    await stream(migration, pack, [...inPod, ...unpack], names.join("\0"));
  }
  return changed.length + gone.length;
}

/** Counts the rows of all tables. */
const countRows = `SELECT format('SELECT %L, count(*) FROM %I.%I', tablename, schemaname, tablename)
FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
ORDER BY schemaname, tablename \\gexec
`;

/** Replaces the app's database by the old one, or changes nothing if that fails. */
async function copyDatabase(migration: Migration): Promise<void> {
  const { app, from, database } = migration;
  if (database === undefined) return;
  const { execute, environment } = database;
  const own = dataName(app.app, app.config.apps[app.app] ?? {});
  const user = environment.get("POSTGRES_USER") ?? "postgres";
  const name = environment.get("POSTGRES_DB") ?? user;
  const login = `-U ${shellQuote(user)} ${shellQuote(name)}`;
  const dump = [
    "echo 'BEGIN; DROP OWNED BY CURRENT_USER CASCADE;'",
    `${execute} pg_dump --no-owner --no-acl ${login}`,
    "echo 'COMMIT;'",
  ].join(" && ");
  const load = [
    ...["--namespace", pods.postgres.namespace, `service/${pods.postgres.name}-rw`, "--"],
    ...["env", `PGOPTIONS=-c role=${own}`, "psql", "--quiet", "--set", "ON_ERROR_STOP=1"],
    ...["--no-align", "--tuples-only", own],
  ];
  await stream(migration, dump, load);
  const rows = await onOldHost(from, `${execute} psql -qAt ${login}`, countRows);
  if ((await app.kubectl(["exec", "--stdin", ...load], countRows)) !== rows) {
    throw new Error(`database ${own}: its tables have other numbers of rows than ${name}`);
  }
}

/** The objects that share the requests between an app and the system that it replaces. */
const sharing = "traefikservices.traefik.io";

/** Gives the old system a share of the requests to an app, in the cluster and in the stack file. */
async function shareRequests({ app, namespace, kubectl, ...rest }: RunningApp, percent: number) {
  if (rest.config.apps[app]?.previous === undefined) return;
  const patch = [100 - percent, percent].map((value, index) => ({
    op: "replace",
    path: `/spec/weighted/services/${String(index)}/weight`,
    value,
  }));
  await kubectl([
    ...["patch", sharing, `${app}-previous`, "--namespace", namespace],
    ...["--type=json", "--patch", JSON.stringify(patch)],
  ]);
  editStackFile(rest.stack, { [`apps.${app}.previous.percent`]: percent }, rest.directory);
}

async function planOf({ app, from, old, volumes, database }: Migration): Promise<string> {
  const size = async (source: string) =>
    (await onOldHost(from, `${old.inside} du -sh ${shellQuote(source)}`)).split("\t")[0] ?? "";
  const lines = await Promise.all(
    volumes.map(async (one) => `  ${one.path} (${await size(one.source)}) to claim ${one.claim}`),
  );
  if (database !== undefined) lines.push(`  PostgreSQL in ${database.name} to database ${app.app}`);
  return [
    `From container ${old.name} on ${from}:`,
    ...lines,
    `What ${app.app} has stored there in the cluster is lost. The old app runs during the first copy, and`,
    "stops for the rest. It starts again if anything fails. After Ctrl+C, repeat the command or add --back.",
    ...(old.isRunning
      ? []
      : ["The old app is stopped: if it has moved already, its new data is lost."]),
    "",
  ].join("\n");
}

export interface MigrateOptions {
  /** SSH destination of the old host. */
  readonly from: string;
  /** Returns to the old host instead. */
  readonly back: boolean;
  readonly confirm: typeof typedWord | undefined;
}

/**
 * Moves the data of an app from a container on another host to the cluster, and then its requests.
 * After an interruption, the same command continues.
 *
 * @returns the exit code: 1 if the user did not confirm.
 * @throws Error with one line if anything fails; then the old app runs again.
 */
export async function migrateApp(
  app: RunningApp,
  { from, back, confirm = typedWord }: MigrateOptions,
): Promise<number> {
  const { app: name, config, stack, directory, kubectl, namespace, print } = app;
  const old = await findOldApp(from, name);
  const start = () => onOldHost(from, old.start);
  if (back) {
    const lost = `${name} returns to ${from}, without what was stored in the cluster since.`;
    if (!(await confirm(lost, name))) return 1;
    await start();
    await shareRequests(app, 100);
    print(`${name} runs on ${from} again.\n`);
    return 0;
  }
  const hasDatabase = config.apps[name]?.uses.includes("postgres") === true;
  if (hasDatabase && old.database === undefined) {
    const fix = "add one, such as PGHOST";
    throw new Error(`${old.name}: no variable names a container of PostgreSQL on ${from}: ${fix}`);
  }
  const database = hasDatabase ? old.database : undefined;
  const migration = { app, from, old, volumes: volumesOf(app, old), database };
  if (config.apps[name]?.previous !== undefined) {
    // Fails now rather than after the stop if `pulumi up` has not made it yet.
    await kubectl(["get", sharing, `${name}-previous`, "--namespace", namespace]);
  }
  print(await planOf(migration));
  if (!(await confirm("Move it?", name))) return 1;
  const copyAll = async () => {
    let differences = 0;
    for (const volume of migration.volumes) differences += await copyFiles(migration, volume);
    return differences;
  };
  const work = async (recorder: RunRecorder) => {
    const { phase, measure } = recorder;
    const context = { stack, config, kubectl, print, directory };
    let stopped = 0;
    try {
      await whileStopped(context, [name], recorder, async () => {
        const hasVolumes = migration.volumes.length > 0;
        const pod = [`pod/${podOf(app)}`, "--namespace", namespace];
        try {
          if (hasVolumes) {
            const rendered = JSON.stringify(renderPod(migration));
            await kubectl(["replace", "--force", "--filename", "-"], rendered);
            await kubectl(["wait", ...pod, "--for=condition=Ready", "--timeout=15m"]);
          }
          await phase("copy while the old app runs", copyAll);
          stopped = Date.now();
          await phase("stop the old app", () => onOldHost(from, old.stop));
          await phase("copy the rest", () => Promise.all([copyAll(), copyDatabase(migration)]));
          await phase("compare", async () => {
            const left = await copyAll();
            const fix = "stop what else writes there";
            if (left > 0) throw new Error(`${from}: ${String(left)} files differ: ${fix}`);
          });
        } finally {
          if (hasVolumes) await kubectl(["delete", ...pod, "--wait=false"]);
        }
      });
      if (app.workload.kind !== "CronJob") {
        const ready = ["rollout", "status", reference(app), "--namespace", namespace];
        await phase("wait for the new app", () => kubectl([...ready, "--timeout=10m"]));
      }
      await shareRequests(app, 0);
    } catch (error) {
      if (stopped > 0) await phase("start the old app again", start);
      throw error;
    }
    const seconds = Math.round((Date.now() - stopped) / 100) / 10;
    measure("downtimeSeconds", seconds);
    print(`${name} runs in the cluster. It was away for ${String(seconds)} s.\n`);
  };
  await recordRun({ stack, kind: "migration", nodes: [], directory }, work);
  return 0;
}
