import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { shellQuote } from "../../../components/remote/render";
import { type Fields, plainValue } from "../../../operations/lib/programValues";
import { type Finished, run } from "../../../operations/lib/run";
import type { Log, ResourceType } from "./provider";
import { type Connection, runOnHost } from "./ssh";

interface CommandInputs {
  /** Local commands have none. */
  readonly connection?: Connection;
  readonly interpreter?: readonly [string, ...string[]];
  readonly dir?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly create?: string;
  readonly update?: string;
  readonly delete?: string;
  readonly stdin?: string;
  readonly logging?: "stdout" | "stderr" | "stdoutAndStderr" | "none";
}

/** As with the real provider, a failure shows the command and its output, whatever `logging` says. */
function outputsOf(text: string, { code, stdout, stderr }: Finished): Fields {
  if (code !== 0) {
    throw new Error(
      `Process exited with status ${code}: running ${JSON.stringify(text)}:\n${stdout}${stderr}`,
    );
  }
  return { stdout: stdout.replace(/\n$/, ""), stderr: stderr.replace(/\n$/, "") };
}

async function execute(
  verb: "create" | "update" | "delete",
  fields: Fields,
  log: Log,
): Promise<Fields> {
  const inputs = plainValue(fields) as CommandInputs;
  const { connection, stdin = "", logging = "stdoutAndStderr", environment } = inputs;
  const text = inputs[verb] ?? (verb === "update" ? inputs.create : undefined);
  if (text === undefined) return { stdout: "", stderr: "" };
  if (connection && environment)
    throw new Error("the lab's stand-in provider sends no environment to hosts");
  const show = (stream: string) => (output: string) => {
    if (logging !== stream && logging !== "stdoutAndStderr") return;
    for (const line of output.split("\n")) if (line !== "") log(line);
  };
  const onOutput = show("stdout");
  const [shell, ...args] = inputs.interpreter ?? ["/bin/sh", "-c"];
  const finished = await (connection
    ? runOnHost(connection, text, stdin, onOutput)
    : run(shell, [...args, text], {
        cwd: inputs.dir,
        environment: { ...process.env, ...environment },
        input: stdin,
        onOutput,
      }));
  show("stderr")(finished.stderr);
  return outputsOf(text, finished);
}

async function copy(fields: Fields): Promise<Fields> {
  const { connection, source, remotePath } = plainValue(fields) as {
    connection: Connection;
    source: { path: string };
    remotePath: string;
  };
  const text = `mkdir -p ${shellQuote(dirname(remotePath))} && cat >${shellQuote(remotePath)}`;
  outputsOf(text, await runOnHost(connection, text, source));
  return {};
}

const copied = ({ source, remotePath }: Fields) =>
  JSON.stringify([(source as Fields)["hash"], remotePath]);
const replaces = (input: string) => input === "triggers";
const newId = () => randomBytes(4).toString("hex");

const anyCommand: ResourceType = {
  replaces,
  create: async (inputs, log) => ({ id: newId(), outputs: await execute("create", inputs, log) }),
  update: (_state, inputs, log) => execute("update", inputs, log),
  remove: (state, log) => execute("delete", state, log),
};

/**
 * Stands in for the provider `command`: `triggers` replace, and any other change runs `update`, or
 * else `create`. A file is copied again only if its content or its path changes, and never deleted.
 *
 * @see https://github.com/pulumi/pulumi-command/tree/v1.2.1/provider/pkg/provider/remote
 */
export const command = {
  "command:local:Command": anyCommand,
  "command:remote:Command": anyCommand,
  "command:remote:CopyToRemote": {
    replaces,
    create: async (inputs) => ({ id: newId(), outputs: await copy(inputs) }),
    update: async (state, inputs) => (copied(state) === copied(inputs) ? {} : copy(inputs)),
  },
} satisfies Record<string, ResourceType>;
