import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { z } from "zod";
import { type Fields, isUnknown, plainValue } from "../../../operations/lib/program/values";
import { type Finished, run } from "../../../components/shared/run";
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
  const isLogged = (stream: string) => logging === stream || logging === "stdoutAndStderr";
  const show = (stream: string) => (output: string) => {
    if (!isLogged(stream)) return;
    for (const line of output.split("\n")) if (line !== "") log(line);
  };
  const onOutput = show("stdout");
  const [shell, ...args] = inputs.interpreter ?? ["/bin/sh", "-c"];
  const finished = await (connection
    ? runOnHost(connection, { command: text, stdin }, onOutput)
    : run(shell, [...args, text], {
        cwd: inputs.dir,
        environment: { ...process.env, ...environment },
        input: stdin,
        onOutput,
      }));
  show("stderr")(finished.stderr);
  for (const stream of ["stdout", "stderr"] as const) {
    const isTooLong = (line: string) => Buffer.byteLength(line) >= 65_536;
    // Its bufio.Scanner stops at such a line, and nobody reads the rest.
    if (isLogged(stream) && finished[stream].split("\n").some(isTooLong))
      throw new Error(
        `the real provider would hang: it logs a line of 64 KiB or more of ${stream}`,
      );
  }
  return outputsOf(text, finished);
}

async function copy(fields: Fields): Promise<Fields> {
  const { connection, source, remotePath } = plainValue(fields) as {
    connection: Connection;
    source: { path: string };
    remotePath: string;
  };
  const quoted = (path: string) => `"${path.replace(/["\\]/g, "\\$&")}"`;
  // The real provider's copy has the default mode, whatever that of the source.
  const batch = `-mkdir ${quoted(dirname(remotePath))}
put ${quoted(source.path)} ${quoted(remotePath)}
chmod 644 ${quoted(remotePath)}\n`;
  const { code, stderr } = await runOnHost(connection, { batch });
  if (code !== 0) throw new Error(`failed to copy file ${source.path}: ${stderr.trim()}`);
  return {};
}

const copied = ({ source, remotePath }: Fields) =>
  JSON.stringify([(source as Fields)["hash"], remotePath]);
const replaces = (input: string) => input === "triggers";
const newId = () => randomBytes(4).toString("hex");

const words = z.string().optional();
const whole = z.number().int().optional();
const end = z.strictObject({
  host: z.string(),
  port: z.number().optional(),
  user: words,
  password: words,
  privateKey: words,
  privateKeyPassword: words,
  agentSocketPath: words,
  hostKey: words,
  dialErrorLimit: whole,
  perDialTimeout: whole,
});
const types = z.looseObject({
  connection: end.extend({ proxy: end.optional() }).optional(),
  create: words,
  update: words,
  delete: words,
  stdin: words,
  dir: words,
  remotePath: words,
  logging: z.enum(["stdout", "stderr", "stdoutAndStderr", "none"]).optional(),
  environment: z.record(z.string(), z.string()).optional(),
  interpreter: z.array(z.string()).optional(),
  triggers: z.array(z.unknown()).optional(),
  addPreviousOutputInEnv: z.boolean().optional(),
});

/** The real provider decodes its inputs into typed fields. What is unknown yet passes. */
function check(fields: Fields): void {
  const issues = types.safeParse(plainValue(fields), { reportInput: true }).error?.issues ?? [];
  const wrong = issues.find(({ input }) => !isUnknown(input));
  if (wrong) throw new Error(`${wrong.path.join(".")}: ${wrong.message}`);
}

const anyCommand: ResourceType = {
  check,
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
    check,
    replaces,
    create: async (inputs) => ({ id: newId(), outputs: await copy(inputs) }),
    update: async (state, inputs) => (copied(state) === copied(inputs) ? {} : copy(inputs)),
  },
} satisfies Record<string, ResourceType>;
