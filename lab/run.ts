import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { run } from "../components/shared/run";
import { readStackConfig, stackFilePath } from "../operations/lib/stackFile/read";
import { runMain } from "../operations/lib/terminal";
import { type LabApp, listApps, listNodes, saveOutputs } from "./cluster";
import { messagesFile } from "./full/receiver";
import { sshKeyPath } from "./hosts";
import { askIngress } from "./ingress";
import { createProgress, type Progress, renderTable } from "./progress";
import { failureReport } from "./pulumi/failure";
import { configureStack, type LabStack, pulumi, pulumiEnvironment } from "./pulumi/stack";
import { pageAddress } from "./services";
import { labConfig, labGenerations, type LabOverrides, stackOf } from "./settings";

// The part of `bramble lab up` and `bramble lab status` that runs inside the lab's network.

/** The JSON argument of `run.ts up`. */
export interface LabRequest {
  readonly lab: string;
  /** Milliseconds since 1970. */
  readonly started: number;
  /** How long the deployment is likely to take. */
  readonly expectedSeconds: number;
  /** Finished phases with their duration in seconds. */
  readonly phases: readonly (readonly [name: string, seconds: number])[];
  /** Changes so far, such as booted hosts. */
  readonly done: readonly string[];
  readonly overrides: LabOverrides;
  /** See `configureStack`. */
  readonly keepEdits?: boolean | undefined;
}

const runningSeconds = 300;

/** What is worth a line among some hundred resources. */
const milestone =
  /(Release \S+|Deployment \S+|ClusterPatch \S+|Command \S+-k3s) (created|updated|replaced|deleted)\b|\bfailed\*\*|waiting for the Kubernetes API/;

/** Runs `pulumi up`, and returns what it changed, such as `3 resources: update`. */
async function deploy(stack: LabStack, progress: Progress): Promise<string[]> {
  const step = progress.begin("pulumi up");
  let partial = "";
  const { code, stdout, stderr } = await run(
    "pulumi",
    [
      "up",
      "--non-interactive",
      "--yes",
      "--skip-preview",
      "--suppress-progress",
      "--color",
      "never",
    ],
    {
      cwd: stack.folder,
      environment: pulumiEnvironment(stack),
      onOutput: (text) => {
        const lines = `${partial}${text}`.split("\n");
        partial = lines.pop() ?? "";
        for (const line of lines) {
          step.note(line.replace(/^\W*\S+:/, ""));
          if (milestone.test(line)) progress.say(line.trim());
        }
      },
    },
  );
  step.end();
  const log = join(dirname(stack.folder), "pulumi-up.log");
  writeFileSync(log, stdout + stderr, { mode: 0o600 });
  if (code !== 0) throw new Error(failureReport(stdout + stderr, log));
  const history = await pulumi(stack, ["stack", "history", "--json", "--page-size", "1"]);
  const [latest] = JSON.parse(history) as { resourceChanges?: Record<string, number> }[];
  return Object.entries(latest?.resourceChanges ?? {})
    .filter(([kind, count]) => kind !== "same" && count > 0)
    .map(([kind, count]) => `${count} resources: ${kind}`);
}

/**
 * Asks for the guestbook as a browser does.
 *
 * @param login `user:password`; undefined if the stack has another kind of gate.
 * @returns what was seen.
 * @throws Error if the gate is open, or the app does not answer from its databases.
 */
async function tryGuestbook(apps: readonly LabApp[], login: string | undefined): Promise<string> {
  const ingress = apps.find(({ name }) => name === "guestbook")?.ingress;
  if (login === undefined)
    return "skipped: signing in to the guestbook, because the stack has no shared password";
  if (ingress === undefined) throw new Error("the guestbook has no route through Traefik");
  const { address, name } = ingress;
  const [without, within] = await Promise.all([
    askIngress(address, name),
    askIngress(address, name, login),
  ]);
  const seen = `https://${name}/ at ${address}: ${without.status} without the login, ${within.status} with it`;
  if (without.status !== 401 || !/counts visit \d/.test(within.body)) throw new Error(seen);
  return `${seen}, from PostgreSQL and Valkey.`;
}

/** Waits until all nodes are Ready and all apps answer; throws what is wrong if they do not. */
async function awaitRunning(lab: string, login: string | undefined, progress: Progress) {
  const step = progress.begin("waiting for the apps");
  const deadline = Date.now() + runningSeconds * 1000;
  for (;;) {
    try {
      const [nodes, apps] = await Promise.all([listNodes(lab), listApps(lab)]);
      const problems = [
        ...nodes.filter(({ ready }) => !ready).map(({ name }) => `node ${name} is not Ready`),
        ...apps.filter(({ isRunning }) => !isRunning).map(({ name }) => `${name} is not running`),
      ];
      if (problems.length > 0) throw new Error(problems.join("; "));
      const seen = await tryGuestbook(apps, login);
      step.end();
      return { nodes, apps, seen };
    } catch (error) {
      if (Date.now() > deadline) throw error;
      step.note(error instanceof Error ? error.message : String(error));
      await sleep(1000);
    }
  }
}

function tables(nodes: Awaited<ReturnType<typeof listNodes>>, apps: readonly LabApp[]): string {
  const nodeRows = nodes.map(({ name, isServer, version, ready, voter }) => [
    name,
    isServer ? "server" : "agent",
    version,
    ready ? "Ready" : "NOT READY",
    isServer ? (voter ? "voter" : "NO VOTER") : "-",
  ]);
  const appRows = apps.map(({ name, isStandIn, isRunning, own, ingress }) => [
    name,
    isStandIn ? "STAND-IN" : "real",
    isRunning ? "running" : "NOT RUNNING",
    own?.address ?? "-",
    ingress?.name ?? "-",
  ]);
  return (
    renderTable("Nodes", ["name", "role", "version", "ready", "etcd"], nodeRows) +
    renderTable("Apps", ["name", "what", "state", "address", "host name"], appRows)
  );
}

async function up(request: LabRequest): Promise<number> {
  const { lab, started } = request;
  const progress = createProgress(started, process.stdout);
  progress.expect(request.expectedSeconds);
  try {
    const began = Date.now();
    const stack = await stackOf(lab);
    const overrides = { ...request.overrides, generations: labGenerations(lab) };
    await configureStack(
      stack,
      labConfig(overrides, sshKeyPath(lab)),
      undefined,
      request.keepEdits,
    );
    const changes = [...request.done, ...(await deploy(stack, progress))];
    const deployed = ["pulumi up", (Date.now() - began) / 1000] as const;
    const { ingressPassword } = await saveOutputs(lab);
    const { user } = readStackConfig(stack.name, stack.folder).platform.ingress.authentication;
    const { nodes, apps, seen } = await awaitRunning(
      lab,
      ingressPassword && `${user}:${ingressPassword}`,
      progress,
    );
    progress.close();
    const phases = [...request.phases, deployed, ["total", (Date.now() - started) / 1000] as const];
    const seconds = phases.map(([name, taken]) => [name, taken.toFixed(1).padStart(7)]);
    const voters = nodes.filter(({ voter }) => voter).length;
    const media = apps.filter(({ isMedia }) => isMedia).length;
    const named = lab === "bramble-lab" ? "" : ` --name ${lab}`;
    const lines = [
      tables(nodes, apps) + renderTable("Seconds", ["phase", "seconds"], seconds),
      `${nodes.length} nodes Ready, ${voters} voting etcd members, ${media} media apps running.`,
      changes.length === 0 ? "Nothing changed." : `Changed: ${changes.join("; ")}.`,
      seen,
      ...(ingressPassword
        ? [`The password of ${user}: ./bramble lab run${named} secrets show ingressPassword`]
        : []),
      ...(overrides.workloads === "full" ? [`Alerts arrive in ${messagesFile(lab)}`] : []),
      `The stack file: ${stackFilePath(stack.name, stack.folder)}`,
      `The apps: ${pageAddress(lab)}\n`,
    ];
    process.stdout.write(lines.join("\n"));
    return 0;
  } finally {
    progress.close();
  }
}

async function status(lab: string): Promise<number> {
  const [nodes, apps] = await Promise.all([listNodes(lab), listApps(lab)]);
  process.stdout.write(`${tables(nodes, apps)}\nThe apps: ${pageAddress(lab)}\n`);
  return 0;
}

runMain(([command, argument = ""]) =>
  command === "up" ? up(JSON.parse(argument) as LabRequest) : status(argument),
);
