import { ownClaims } from "../../../config/apps/volumes";
import type { HostConfig } from "../../../config/schema";
import { NoCluster } from "../../lib/pulumi/deployment";
import { noClusterError, type SeenHosts } from "../../lib/kubectl/noCluster";
import { recordRun, type RunRecorder, runRows } from "../../lib/records/records";
import {
  askHost,
  type HostAccess,
  type HostCall,
  type HostContext,
  problemOf,
  runOnAll,
  runOnHost,
} from "../../lib/ssh/run";
import { renderTable } from "../../lib/table";
import { messageOf } from "../../lib/messageOf";
import { type HostState, lookAtHosts, readPairs } from "../../lib/inspect/hostStates";
import { chooseSnapshot, inventoryTable, takeInventory } from "./inventory";
import { describePlan, planRestore, type RestorePlan } from "./plan";

export interface RestoreOptions extends HostContext {
  /** Snapshot name. If unset, the server named by `on` keeps its current data. */
  readonly snapshot?: string;
  /** Server to restore first. Default: the one that stores the snapshot, else the first one. */
  readonly on?: string;
  /** Lost hosts to skip: they are neither stopped nor waited for. */
  readonly without: readonly string[];
  readonly dryRun: boolean;
  /** Whether the volumes are lost too, and `pulumi up` follows. */
  readonly isAllLost?: boolean;
  /** Reads the private key that decrypts off-host backups. Called only if one is needed. */
  readonly recoveryKey: () => Promise<string>;
  readonly confirm: (question: string, word: string) => Promise<boolean>;
}

const script = "k3s-restore.sh";

/** Explains why no snapshot was found, when no server with k3s answers. */
async function whyNoSnapshots(access: HostAccess, seen: SeenHosts): Promise<string> {
  const error = await noClusterError(access, seen);
  if (!(error instanceof NoCluster) || error.state !== "not deployed") return error.message;
  // Name the restore first: somebody who has lost hosts and state must not run `pulumi up` and get
  // an empty cluster.
  const everything = "to bring a lost cluster back, add --everything --recovery-key <file>";
  return `${error.found}: ${everything}; otherwise ${error.fix}`;
}

/**
 * Reads the state of the hosts and lists the snapshots. Even a blank server may list off-host
 * copies.
 */
async function findSnapshots(access: HostAccess) {
  const seen = await lookAtHosts(access);
  const inventory = await takeInventory(access, seen.states);
  const hasK3s = seen.states.some(({ role }) => role === "server");
  if (inventory.rows.length === 0 && !hasK3s) {
    throw new Error([...inventory.problems, await whyNoSnapshots(access, seen)].join("\n"));
  }
  return { ...seen, ...inventory };
}

/**
 * Prints all snapshots.
 * @returns the exit code.
 */
export async function listSnapshots({ access, print }: HostContext): Promise<number> {
  const { lost, rows, problems } = await findSnapshots(access);
  print(inventoryTable(rows, Date.now()));
  for (const line of [...lost.map(({ reason }) => reason), ...problems]) print(`${line}\n`);
  if (rows.length === 0) {
    print("no snapshot was found: while the cluster runs, bramble cluster backup takes one\n");
  }
  return problems.length === 0 && rows.length > 0 ? 0 : 1;
}

/**
 * Selects the server to restore first: the requested one, the one of an interrupted restore, the
 * one that stores the snapshot, or the first that answers.
 */
function firstServer(
  { on, snapshot }: RestoreOptions,
  states: readonly HostState[],
  holder: HostConfig | undefined,
): string {
  const begun = states
    .map(({ restoring }) => restoring)
    .find((id) => id?.startsWith(`${snapshot ?? "none"}@`));
  const first = states.find(({ host }) => host.role === "server")?.host.name;
  const name = on ?? begun?.split("@").at(-1)?.split("+")[0] ?? holder?.name ?? first;
  if (name === undefined) throw new Error("no server of the stack can be reached");
  return name;
}

async function makePlan(options: RestoreOptions): Promise<RestorePlan> {
  const { access, snapshot, without } = options;
  if (snapshot === undefined) {
    const { states, lost } = await lookAtHosts(access);
    const on = firstServer(options, states, undefined);
    return planRestore({ snapshot: "none", from: "none", on, states, lost, without });
  }
  const { states, lost, rows, problems } = await findSnapshots(access);
  for (const line of problems) options.print(`${line}\n`);
  const row = chooseSnapshot(rows, snapshot);
  if (row.from === "local" && options.on !== undefined && options.on !== row.host.name) {
    throw new Error(`${snapshot} lies on ${row.host.name}: only that server can start from it`);
  }
  const on = firstServer(options, states, row.from === "local" ? row.host : undefined);
  return planRestore({ snapshot, from: row.from, on, states, lost, without });
}

/**
 * What the stack file wants of a host. The k3s version counts only if a snapshot is restored: hosts
 * that keep their present data cannot go back to an older k3s.
 */
const wantedOf = (host: HostConfig, { config }: HostAccess, { from }: RestorePlan): string[] => [
  "--address",
  host.address,
  ...(from === "none" ? [] : ["--version", config.k3s.version ?? "present"]),
];

/** Checks the snapshot and the free space on every host, before anything is stopped. */
async function verify(options: RestoreOptions, plan: RestorePlan): Promise<string[]> {
  const { access } = options;
  const wanted = (host: HostConfig) => wantedOf(host, access, plan);
  const answer = await runOnHost(access, {
    host: plan.first.host,
    script,
    args: ["fetch", "--name", plan.snapshot, "--from", plan.from, ...wanted(plan.first.host)],
    input: plan.from === "off-host" ? await options.recoveryKey() : "",
    timeoutSeconds: 1800,
  });
  const { bytes = "", taken, k3s } = readPairs(answer);
  const room = (host: HostConfig) => ["room", "--bytes", bytes, ...wanted(host)];
  await runOnAll(
    access,
    [...plan.servers, ...plan.agents].map((host) => ({ host, script, args: room(host) })),
  );
  if (plan.from === "none") return [];
  return [
    `${plan.snapshot} is good: taken ${taken ?? "?"}, ${bytes} bytes${k3s === undefined ? "" : `, of k3s ${k3s}`}`,
  ];
}

async function runRestore(
  options: RestoreOptions,
  plan: RestorePlan,
  { phase, skip, measure }: RunRecorder,
): Promise<void> {
  const { access, print } = options;
  const { id, first, servers, agents, snapshot, from } = plan;
  const all = [first.host, ...servers, ...agents];
  const members = [first.host, ...servers];
  const call = (host: HostConfig, verb: string, ...args: string[]): HostCall => ({
    host,
    script,
    args: [verb, "--id", id, ...args, ...wantedOf(host, access, plan)],
    timeoutSeconds: 1200,
  });
  const onEach = (hosts: readonly HostConfig[], verb: string, ...args: string[]) =>
    runOnAll(
      access,
      hosts.map((host) => call(host, verb, ...args)),
    );
  const names = (hosts: readonly HostConfig[]) => hosts.map(({ name }) => name).join(" ");

  if (first.active && first.restoring !== id) {
    const save = {
      host: first.host,
      script: "k3s-snapshot.sh",
      args: ["save", "--if-serving", "yes"],
    };
    const answer = await phase("snapshot-now", () => askHost(access, save));
    const problem = problemOf(answer);
    print(problem === undefined ? `saved ${answer.stdout}` : `not saved: ${problem}\n`);
  } else {
    skip("snapshot-now", "the present state does not answer, or was saved already");
  }
  const expected = ["--nodes", names(all), "--servers", names(members)];
  const health = () => runOnHost(access, call(first.host, "health", ...expected));
  try {
    await phase("stop", () => onEach(all, "stop"));
    const source = ["--name", snapshot, "--from", from];
    await phase("reset", () => runOnHost(access, call(first.host, "reset", ...source)).then(print));
    const waiting = ["--waiting", names([...servers, ...agents])];
    await phase(`start ${first.host.name}`, () =>
      runOnHost(access, call(first.host, "start", ...waiting)).then(print),
    );
  } catch (error) {
    const undone = await phase("undo", async () => {
      // Undo the others only after this server stops serving restored data. Otherwise there would
      // be two clusters.
      await onEach([first.host], "undo");
      await onEach([...servers, ...agents], "undo");
      if (first.active) await health();
    }).then(
      () => "the cluster is as it was before the restore",
      (reason: unknown) => `the cluster is not as it was before: ${messageOf(reason)}`,
    );
    throw new Error(`${messageOf(error)}\n${undone}`);
  }
  if (plan.moves.length > 0) {
    const moves = plan.moves.map(({ host, former }) => `${former}=${host.address}`).join(" ");
    await phase("policies", () =>
      runOnHost(access, call(first.host, "policies", "--moves", moves)),
    );
  }
  await phase("passwords", () =>
    runOnHost(
      access,
      call(first.host, "forget-passwords", "--nodes", names([...all, ...plan.blank])),
    ),
  );
  const lost = await phase("volumes", async () => {
    const which = ["--nodes", names(all), "--lost", options.isAllLost ? "yes" : "no"];
    const list = await runOnHost(access, call(first.host, "volumes", ...which));
    const rows = list.split("\n").map((line) => line.split(" "));
    const calls = all.flatMap((host) => {
      const folders = rows.flatMap(([node, folder = ""]) => (node === host.name ? [folder] : []));
      return folders.length === 0
        ? []
        : [{ ...call(host, "make-volumes"), input: `${folders.join("\n")}\n` }];
    });
    return (await Promise.all(calls.map((one) => runOnHost(access, one)))).join("");
  });
  const address = ["--server", first.host.address];
  for (const host of servers) {
    await phase(`join ${host.name}`, () =>
      runOnHost(access, call(host, "join", ...address)).then(print),
    );
  }
  if (agents.length > 0) {
    await phase("agents", () => onEach(agents, "start", ...address));
  }
  for (const [name, value] of Object.entries(readPairs(await phase("health", health)))) {
    if (name !== "" && value !== undefined) measure(name, Number(value));
  }
  if (lost.trim() !== "") {
    const lose = { host: first.host, script: "k3s-node.sh", args: ["lost"], timeoutSeconds: 1800 };
    await phase("databases", () => runOnHost(access, { ...lose, input: lost }).then(print));
  }
  await phase("finish", () => onEach(all, "finish"));
}

/**
 * Restores the cluster from a snapshot or from the data of one server. After an interruption, the
 * same command resumes the restore.
 *
 * @returns the exit code.
 * @throws Error with one line per reason, if possible before anything is stopped.
 */
export async function restore(options: RestoreOptions): Promise<number> {
  const { access, print } = options;
  const plan = await makePlan(options);
  for (const line of await verify(options, plan)) print(`${line}\n`);
  print(
    describePlan(plan)
      .map((step, index) => `${index + 1}. ${step}\n`)
      .join(""),
  );
  if (options.dryRun) {
    if (plan.from === "off-host" && plan.first.restoring === undefined) {
      await runOnHost(access, { host: plan.first.host, script, args: ["finish"] });
    }
    print("Nothing was changed.\n");
    return 0;
  }
  const question =
    plan.from === "none"
      ? `The cluster keeps its volumes, and the Kubernetes objects that ${plan.first.host.name} has; newer ones on other servers are lost.`
      : `The cluster goes back to ${plan.snapshot}; what was stored in it since is lost.`;
  if (!(await options.confirm(question, access.stack))) {
    print("Nothing was stopped.\n");
    return 1;
  }
  const nodes = [plan.first.host, ...plan.servers, ...plan.agents].map(({ name }) => name);
  const run = {
    stack: access.stack,
    kind: "restore",
    nodes,
    directory: options.directory,
  } as const;
  await recordRun(run, async (recorder) => {
    recorder.measure("snapshot", plan.snapshot);
    try {
      await runRestore(options, plan, recorder);
    } finally {
      print(renderTable(runRows(recorder.run)));
      print(`record: ${recorder.file}\n`);
    }
  });
  for (const host of plan.blank) print(`${host.name} is blank: pulumi up makes it a node again\n`);
  if (!options.isAllLost && ownClaims(access.config.apps).size > 0)
    print(
      "next: pulumi up --refresh. Until then, an app waits if its volume has moved since the snapshot, or is lost.\n",
    );
  return 0;
}
