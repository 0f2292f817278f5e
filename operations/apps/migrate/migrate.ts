import { existsSync } from "node:fs";
import { databaseServers } from "../../../catalogue/services";
import { clientsOf, isDataServer } from "../../../components/backup/dataServers";
import { shellQuote } from "../../../components/remote/render";
import { linkedApps, ownClaims } from "../../../config/apps/volumes";
import { databasesIn } from "../../../config/derived";
import type { Config } from "../../../config/schema";
import { awaitPod } from "../../lib/kubectl/jobs";
import { messageOf } from "../../lib/messageOf";
import { recordRun, type RunRecorder } from "../../lib/records/records";
import { awaitRollouts } from "../../lib/kubectl/rollouts";
import { editStackFile } from "../../lib/stackFile/edit";
import { typedWord } from "../../lib/terminal";
import { findWorkload, reference, type RunningApp } from "../findApp";
import { readStack } from "../../import/stackFile/read";
import { whileStopped } from "../whileStopped";
import { copyDatabase, type DatabaseMove } from "./databases";
import { copyFolder } from "./folder/copyFolder";
import { folderIn } from "./folder/source";
import { findOldApp, containersOfApp, oldServerOf, onOldHost } from "./oldHost";
import { copyFiles, copyPodName, renderPod, volumesOf } from "./volumes";

/**
 * An app and all apps that share data with it. Moving them one by one would overwrite newer data.
 */
function movingWith(config: Config, app: string): string[] {
  const groups = [
    ...databaseServers.flatMap((server) => [...databasesIn(config, server).values()]),
    ...[...ownClaims(config.apps).values()].map(({ users }) => users),
  ];
  return linkedApps(app, groups);
}

/**
 * Finds each app that moves, in the cluster and on the old host. A shared folder is copied once,
 * with the first app that mounts it.
 */
async function findMoves(first: RunningApp, from: string) {
  const { config, kubectl, stack, directory } = first;
  let origins: ReadonlyMap<string, string> | undefined;
  const originOf = (app: string) =>
    [...(origins ??= readStack(stack, directory).origins)].find(([, one]) => one === app)?.[0];
  const taken = new Set<string>();
  const moves = [];
  for (const name of movingWith(config, first.app)) {
    const { aliases = [], sidecars = {} } = config.apps[name] ?? {};
    const app =
      name === first.app
        ? first
        : { ...first, app: name, workload: await findWorkload(kubectl, config, name) };
    const old = await findOldApp(from, name, aliases, () => originOf(name));
    const containers = [
      [undefined, old] as const,
      ...Object.keys(sidecars).flatMap((one) =>
        // The import may have prefixed the sidecar's name with a letter, to set the start order.
        containersOfApp(old.beside, one, [one, one.replace(/^[a-z]-/, "")]).map(
          (found) => [one, found] as const,
        ),
      ),
    ];
    const volumes = containers
      .flatMap(([sidecar, container]) => volumesOf(app, sidecar, container))
      .filter(({ target }) => !taken.has(target) && taken.add(target));
    moves.push({ app, from, old, volumes, containers: containers.map(([, one]) => one) });
  }
  return moves;
}

type Moves = Awaited<ReturnType<typeof findMoves>>;

/**
 * The old containers that can reach a database server which moves without them. Only those of its
 * Compose project count: systemd itself stops the units that require another.
 */
function oldClients({ apps }: Config, moves: Moves) {
  const moving = moves.map(({ app }) => app.app);
  const found = moves.flatMap(({ app, old }) =>
    clientsOf(apps, old.project === "" ? [] : [app.app])
      .filter((name) => !moving.includes(name))
      .flatMap((name) =>
        containersOfApp(old.beside, name, apps[name]?.aliases).map((one) => ({
          ...one,
          app: name,
        })),
      ),
  );
  return [...new Map(found.map((one) => [one.name, one])).values()];
}

function findDatabases(
  { config, cluster, kubectl }: RunningApp,
  from: string,
  moves: Moves,
): DatabaseMove[] {
  return databaseServers.flatMap((server) =>
    [...databasesIn(config, server)].flatMap(([own, users]) => {
      const oldContainers = moves.flatMap(({ app, old }) => (users.includes(app.app) ? old : []));
      if (oldContainers[0] === undefined) return [];
      const old = oldContainers.map((one) => oldServerOf(one, server)).find(Boolean);
      if (old !== undefined) return { cluster, kubectl, from, server, own, old };
      const fix = `add one, such as ${server === "postgres" ? "PGHOST" : "MYSQL_HOST"}`;
      throw new Error(
        `${oldContainers[0].name}: no variable names a container of ${serverNames[server]} on ${from}: ${fix}`,
      );
    }),
  );
}

const serverNames = { postgres: "PostgreSQL", mariadb: "MariaDB or MySQL" };

/** The objects that share the requests between an app and the system that it replaces. */
const traefikServices = "traefikservices.traefik.io";

/** Gives the old system a share of the requests to an app, in the cluster and in the stack file. */
async function shareRequests({ app, namespace, kubectl, ...rest }: RunningApp, percent: number) {
  if (rest.config.apps[app]?.previous === undefined) return;
  const patch = [100 - percent, percent].map((value, index) => ({
    op: "replace",
    path: `/spec/weighted/services/${String(index)}/weight`,
    value,
  }));
  await kubectl([
    ...["patch", traefikServices, `${app}-previous`, "--namespace", namespace],
    ...["--type=json", "--patch", JSON.stringify(patch)],
  ]);
  editStackFile(rest.stack, { [`apps.${app}.previous.percent`]: percent }, rest.directory);
}

async function planOf(moves: Moves, databases: readonly DatabaseMove[]): Promise<string> {
  const lines: string[] = [];
  for (const { from, old, volumes } of moves) {
    lines.push(`From container ${old.name} on ${from}:`);
    for (const { path, source, claim } of volumes) {
      const [size = ""] = (
        await onOldHost(from, `${old.inside} du -sh ${shellQuote(source)}`)
      ).split("\t");
      lines.push(`  ${path} (${size}) to claim ${claim}`);
    }
  }
  return [
    ...lines,
    ...databases.map(
      ({ server, old, own }) => `  ${serverNames[server]} in ${old.name} to database ${own}`,
    ),
    `What ${moves.map(({ app }) => app.app).join(" and ")} has stored there in the cluster is lost. The old app runs during the first copy, and`,
    "stops for the rest. It starts again if anything fails. After Ctrl+C, repeat the command or add --back.",
    ...(moves.every(({ old }) => old.isRunning)
      ? []
      : ["The old app is stopped: if it has moved already, its new data is lost."]),
    "",
  ].join("\n");
}

export interface MigrateOptions {
  /** SSH destination of the old host, or a folder; see {@link folderIn}. */
  readonly from: string;
  /** Where the files of a folder go. */
  readonly path?: string | undefined;
  /** Returns to the old host instead. */
  readonly back: boolean;
  readonly confirm: typeof typedWord | undefined;
}

/**
 * Moves the data of an app from a container on another host to the cluster, and then its requests.
 * Or it copies a folder in. After an interruption, the same command continues.
 *
 * @returns the exit code: 1 if the user did not confirm.
 * @throws Error with one line if anything fails; then the old app runs again.
 */
export async function migrateApp(
  app: RunningApp,
  { from, path, back, confirm = typedWord }: MigrateOptions,
): Promise<number> {
  const { app: name, config, stack, directory, kubectl, namespace, print } = app;
  const folder = folderIn(from);
  if (folder && back) throw new Error(`--back returns to an old host, and ${from} is a folder`);
  if (folder) return copyFolder(app, { from: folder, path, confirm });
  if (path !== undefined)
    throw new Error(`--path needs a folder: write --from ./${from} or --from ${from}:/folder`);
  const moves = await findMoves(app, from).catch((error: unknown) => {
    if (!existsSync(from)) throw error;
    throw new Error(`${messageOf(error)}; for the folder, write --from ./${from}`, {
      cause: error,
    });
  });
  const names = moves.map((move) => move.app.app);
  const clients = oldClients(config, moves);
  const runningClients = back ? [] : clients.filter(({ isRunning }) => isRunning);
  const rank = (move: Moves[number]) => Number(isDataServer(config.apps[move.app.app]));
  // Clients stop before their servers, so that they can save what they have buffered.
  const oldContainers = [
    ...runningClients,
    ...moves.toSorted((a, b) => rank(a) - rank(b)).flatMap(({ containers }) => containers),
  ];
  // Sidecars first: an app may be in the network of its VPN.
  const start = () =>
    onOldHost(
      from,
      oldContainers
        .map((one) => one.start)
        .reverse()
        .join(" && "),
    );
  const share = async (percent: number) => {
    for (const move of moves) await shareRequests(move.app, percent);
  };
  if (back) {
    const lost = `${names.join(" with ")} returns to ${from}, without what was stored in the cluster since.`;
    if (!(await confirm(lost, name))) return 1;
    await start();
    await share(100);
    print(`${name} runs on ${from} again.\n`);
    for (const { name: client, app: owner } of clients.filter(({ isRunning }) => !isRunning))
      print(
        `Its client ${client} is stopped there: bramble apps migrate ${owner} --from ${from} --back\n`,
      );
    return 0;
  }
  const databases = findDatabases(app, from, moves);
  for (const one of names.filter((each) => config.apps[each]?.previous !== undefined)) {
    // If `pulumi up` has not created the TraefikService yet, fail now and not after the old app
    // stops.
    await kubectl(["get", traefikServices, `${one}-previous`, "--namespace", namespace]);
  }
  print(await planOf(moves, databases));
  for (const one of runningClients)
    print(`Its client ${one.name} stops first, and stays stopped.\n`);
  if (!(await confirm("Move it?", name))) return 1;
  const withVolumes = moves.filter(({ volumes }) => volumes.length > 0);
  const all = moves.flatMap(({ volumes }) => volumes);
  const copyAll = async () => {
    let differences = 0;
    for (const move of moves)
      for (const volume of move.volumes) differences += await copyFiles(move, volume, all);
    return differences;
  };
  const work = async (recorder: RunRecorder) => {
    const { phase, measure } = recorder;
    const context = { stack, config, kubectl, print, directory };
    let stopped = 0;
    try {
      await whileStopped(context, names, recorder, async () => {
        const pods = [
          ...withVolumes.map((move) => `pod/${copyPodName(move.app)}`),
          "--namespace",
          namespace,
        ];
        try {
          for (const move of withVolumes)
            await kubectl(
              ["replace", "--force", "--filename", "-"],
              JSON.stringify(renderPod(move)),
            );
          for (const move of withVolumes)
            await awaitPod(
              kubectl,
              namespace,
              `--field-selector=metadata.name=${copyPodName(move.app)}`,
            );
          await phase("copy while the old app runs", copyAll);
          stopped = Date.now();
          await phase("stop the old app", () =>
            onOldHost(from, oldContainers.map(({ stop }) => stop).join(" && ")),
          );
          await phase("copy the rest", () =>
            Promise.all([copyAll(), ...databases.map(copyDatabase)]),
          );
          await phase("compare", async () => {
            const left = await copyAll();
            const fix = "stop what else writes there";
            if (left > 0) throw new Error(`${from}: ${String(left)} files differ: ${fix}`);
          });
        } finally {
          if (all.length > 0)
            await kubectl(["delete", ...pods, "--ignore-not-found", "--wait=false"]);
        }
      });
      const awaited = moves.map((move) => reference(move.app));
      await phase("wait for the new app", () => awaitRollouts(kubectl, namespace, awaited));
      await share(0);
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
