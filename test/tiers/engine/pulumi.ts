import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { inside } from "../../../lab/hosts";
import { type InProcessConfig } from "../../../operations/lib/stackFile/read";
import { folderPlaces, type Place } from "../../support/searchPlaces";
import { configureStack, pulumiEnvironment, stackFileOf } from "../../../lab/pulumi/stack";
import { stackIn } from "../support/engine";

/** The lab of this tier. */
export const lab = "bramble-engine-tier";

export const stack = "engine";

/** As people deploy: with the preview. */
export const update = ["up", "--yes"];

/** What a command left. */
export interface Finished {
  readonly code: number;
  /** Both streams, as a terminal would show them without colours. */
  readonly said: string;
}

/** A project with a state and a passphrase of its own, all in one temporary folder. */
export interface Workspace {
  readonly folder: string;
  /** Every file the engine wrote: the state with its copies and history, and the stack's file. */
  readonly written: () => Place[];
  /** Each command so far with all it said. */
  readonly said: () => Place[];
  /** Arguments of every process of this machine that was seen while a command ran. */
  readonly processes: () => string;
  /** Puts values in place of the stack's; secrets stay as they are. */
  readonly configure: (values: Readonly<Record<string, unknown>>) => void;
  /** Runs pulumi to its end whatever its code, inside the lab's network unless `outside`. */
  readonly tryRun: (
    args: readonly string[],
    options?: {
      input?: string;
      outside?: true;
      /** Sends the CLI `signal` when it resolves. Default: SIGKILL. */
      killAt?: Promise<unknown>;
      signal?: "SIGINT" | "SIGKILL";
      variables?: Readonly<Record<string, string | undefined>>;
    },
  ) => Promise<Finished>;
  /** As `tryRun`, of what nobody is to see: it is not among what was said. */
  readonly secretly: (args: readonly string[]) => Promise<Finished>;
  /** Runs pulumi and returns what it said. */
  readonly run: (args: readonly string[]) => Promise<string>;
  readonly remove: () => void;
}

/** Arguments of the processes that there are. */
function processList(): string[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        return [readFileSync(join("/proc", pid, "cmdline"), "utf8").replaceAll("\0", "\n")];
      } catch {
        // It has ended.
        return [];
      }
    });
}

/**
 * Makes a workspace whose stack has this configuration.
 *
 * @param program the module that Pulumi runs. Default: Bramble's.
 */
export async function createWorkspace(
  settings: InProcessConfig,
  network = lab,
  program?: string,
): Promise<Workspace> {
  const folder = mkdtempSync(join(tmpdir(), "bramble-engine-"));
  const own = await stackIn(folder, stack);
  await configureStack(own, settings, program);
  const state = join(folder, "state");
  const stackFile = join(folder, `Pulumi.${stack}.yaml`);

  const said: Place[] = [];
  const seen = new Set<string>();
  const workspace: Workspace = {
    folder,
    written: () => [
      ...folderPlaces(state),
      { name: "the stack's file", text: readFileSync(stackFile, "utf8"), holds: "secure:" },
    ],
    said: () => said,
    processes: () => [...seen].join("\n"),
    configure(values) {
      const before = stackFileOf(own);
      const content = { ...before, config: { ...before.config, ...values } };
      writeFileSync(stackFile, stringify(content), { mode: 0o600 });
    },
    tryRun(args, { input = "", outside, killAt, signal = "SIGKILL", variables = {} } = {}) {
      const argv = ["pulumi", ...args, "--stack", stack, "--non-interactive", "--color", "never"];
      const [file = "", ...rest] = outside === true ? argv : inside(network, argv);
      const child = spawn(file, rest, {
        cwd: folder,
        env: {
          ...process.env,
          ...pulumiEnvironment(own),
          ...variables,
        },
      });
      void killAt?.then(() => child.kill(signal));
      let text = "";
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding("utf8").on("data", (more: string) => (text += more));
      }
      const looking = setInterval(() => {
        for (const line of processList()) seen.add(line);
      }, 200);
      child.stdin.on("error", () => undefined).end(input);
      return new Promise((resolve, reject) => {
        child.once("error", reject).once("close", (code) => {
          clearInterval(looking);
          said.push({ name: `pulumi ${args.slice(0, 4).join(" ")}`, text, holds: "" });
          resolve({ code: code ?? 255, said: text });
        });
      });
    },
    async secretly(args) {
      const finished = await workspace.tryRun(args);
      said.pop();
      return finished;
    },
    async run(args) {
      const { code, said } = await workspace.tryRun(args);
      if (code !== 0) throw new Error(`pulumi ${args.join(" ")}: code ${code}\n${said}`);
      return said;
    },
    remove: () => {
      rmSync(folder, { recursive: true, force: true });
    },
  };

  return workspace;
}

/** One step of an operation, as the engine tells of it: `bramble-1-k3s` and `updated`. */
export interface Step {
  readonly name: string;
  readonly verb: string;
}

/** The steps in the order in which they began and ended. */
export function stepsOf(said: string): Step[] {
  const step = /^ *[-+~]+ +\S+ (\S+) ((?:creat|updat|delet|replac)(?:ing|ed))\b/;
  return said.split("\n").flatMap((line) => {
    const [, name, verb] = step.exec(line) ?? [];
    return name === undefined || verb === undefined ? [] : [{ name, verb }];
  });
}

/** When a step was told of for the first time; fails when it never was. */
export function positionOf(steps: readonly Step[], name: string, verb: string): number {
  const position = steps.findIndex((step) => step.name === name && step.verb === verb);
  if (position < 0) throw new Error(`${name} was not ${verb}`);
  return position;
}
