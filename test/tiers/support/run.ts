import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { EngineEvent, OpMap } from "@pulumi/pulumi/automation";
import { inside } from "../../../lab/hosts";
import { configureStack, pulumiEnvironment } from "../../../lab/pulumi/stack";
import type { Registration } from "../../../operations/lib/program/inProcess";
import type { Fields } from "../../../operations/lib/program/values";
import type { InProcessConfig } from "../../../operations/lib/stackFile/read";
import { stackIn } from "./engine";
import { type FromProgram, roundsFile, type Watch } from "./messages";

/** One `pulumi up`. */
export interface ProgramRequest extends InProcessConfig {
  /** The project's folder, with the state. */
  readonly folder: string;
  /** Default: `test`. */
  readonly stack?: string;
  /** Most dial attempts; a mistake need not be tried for as long as at home. */
  readonly dialAttempts?: number | undefined;
  /** Runs every command on hosts again, as after an update of Bramble that changes all scripts. */
  readonly again?: boolean | undefined;
}

/** A resource with its secrets in clear. It has outputs once it exists. */
type Resource = Registration & { outputs?: Fields };

/** What a run did. */
export interface ProgramResult {
  /** In the order in which the program asked for them, without components. */
  readonly registrations: readonly Resource[];
  /** How many resources the engine created, updated, replaced or deleted. */
  readonly changes: OpMap;
  /** All that a person would have seen. */
  readonly log: readonly string[];
}

/** A run that failed. Its message has the engine's errors, each after the name of its resource. */
export class ProgramFailure extends Error {
  constructor(
    message: string,
    readonly log: readonly string[],
    /** Resources that were begun. */
    readonly begun: readonly string[],
    /** Resources that were made. */
    readonly made: readonly string[],
    /** See {@link passwordsOf}. */
    readonly passwords: readonly string[],
  ) {
    super(message);
  }
}

/** The failure of a run that must not succeed. */
export async function failure(work: Promise<unknown>): Promise<ProgramFailure> {
  const error = await work.then(
    () => assert.fail("the run succeeded"),
    (reason: unknown) => reason,
  );
  assert.ok(error instanceof ProgramFailure, String(error));
  return error;
}

/** Every generated token and password of a run's stack. */
export function passwordsOf({ registrations }: Pick<ProgramResult, "registrations">): string[] {
  return registrations.flatMap(({ type, outputs }) =>
    type.endsWith(":RandomPassword") && outputs ? [String(outputs["result"])] : [],
  );
}

/** The changes that the scripts on hosts reported when they last ran. JSON and the epoch are answers. */
export function reportedChanges({ registrations }: ProgramResult): string[] {
  return registrations
    .filter(({ type, name }) => type === "command:remote:Command" && name !== "kubeconfig")
    .flatMap(({ outputs }) => String(outputs?.["stdout"]).split("\n"))
    .filter(
      (line) => !/^(|unchanged|none|fit|ready: .*|note: .*|epoch \d+ \S+|\{.*\})$/.test(line),
    );
}

/** Called when a resource is about to be made, which waits for it; `kill` ends the CLI with SIGKILL. */
export type Hooks = Readonly<Record<string, (kill: () => void, made: () => string[]) => unknown>>;

/**
 * Runs `pulumi up` against a lab's hosts, inside the lab's network.
 *
 * @throws ProgramFailure
 */
export async function program(
  lab: string,
  request: ProgramRequest,
  hooks: Hooks = {},
): Promise<ProgramResult> {
  const { folder, dialAttempts } = request;
  const stack = await stackIn(folder, request.stack ?? "test");
  await configureStack(stack, request, join(__dirname, "program.ts"));
  appendFileSync(join(folder, roundsFile), request.again ? "." : "");
  const watch: Watch = { socket: join(folder, "socket"), hold: Object.keys(hooks), dialAttempts };
  const resources = new Map<string, Resource>();
  const made = () =>
    [...resources.values()].flatMap(({ name, outputs }) => (outputs ? [name] : []));
  const hooked: Promise<unknown>[] = [];
  rmSync(watch.socket, { force: true });
  const server = createServer((socket) => {
    // A killed program resets the connection, possibly within a line.
    socket.on("error", () => undefined);
    createInterface(socket)
      .on("error", () => undefined)
      .on("line", (line) => {
        if (cli.killed) return;
        const message = JSON.parse(line) as FromProgram;
        if (message.kind === "end") {
          Object.assign(resources.get(message.urn) ?? {}, { outputs: message.outputs });
          return;
        }
        const { urn, name } = message.registration;
        resources.set(urn, message.registration);
        if (!watch.hold.includes(name)) return;
        const work = Promise.resolve().then(() => hooks[name]?.(kill, made));
        hooked.push(work);
        work.then(() => socket.write(`${name}\n`), kill);
      });
  }).listen(watch.socket);

  const eventLog = join(folder, "events.json");
  const options = ["--yes", "--non-interactive", "--color=never", "--event-log", eventLog];
  const [file = "", ...args] = inside(lab, ["pulumi", "up", ...options]);
  const own = { BRAMBLE_TEST_RUN: JSON.stringify(watch), PULUMI_DEBUG_COMMANDS: "true" };
  const cli = spawn(file, args, {
    cwd: folder,
    env: { ...process.env, ...pulumiEnvironment(stack), ...own },
  });
  const kill = () => cli.kill("SIGKILL");
  const log: string[] = [];
  for (const stream of [cli.stdout, cli.stderr])
    createInterface(stream).on("line", (line) => log.push(line));
  await once(cli, "close");
  server.close();
  await Promise.all(hooked);

  const events = readFileSync(eventLog, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as EngineEvent);
  const said = events.flatMap(({ diagnosticEvent }) => diagnosticEvent ?? []);
  const registrations = [...resources.values()];
  if (cli.exitCode === 0) {
    const { same, ...changes } =
      events.findLast((event) => event.summaryEvent)?.summaryEvent?.resourceChanges ??
      assert.fail("no summary");
    return { registrations, changes, log };
  }
  const errors = said
    .filter(({ severity }) => severity === "error")
    .map(({ urn, message }) => `${urn?.split("::").at(-1) ?? ""}: ${message.trim()}`);
  throw new ProgramFailure(
    cli.killed ? "the run was killed" : (errors.length > 0 ? errors : log).join("\n"),
    log,
    registrations.map(({ name }) => name),
    made(),
    passwordsOf({ registrations }),
  );
}
