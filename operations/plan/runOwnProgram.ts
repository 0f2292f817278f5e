// The process that ownProgram.ts starts.
import { once } from "node:events";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { RunError, runtime } from "@pulumi/pulumi";
import { printPlainWarnings } from "../lib/plainWarnings";
import { type Made, type Registration, runInProcess } from "../lib/program/inProcess";
import { fieldsOf } from "../lib/program/values";
import { answerWithoutProviders } from "../lib/program/withoutProviders";
import { prepareTest } from "./prepareTest";
import { type Message, shippedProgram, type Start } from "./ownProgram";
import { rpcKeepAlive } from "../../components/engine/sdk";

const send = (message: Message) => process.send?.(message);
const receive = async <T>() => ((await once(process, "message")) as [T])[0];

/**
 * Runs the program as Pulumi does: inside the stack resource, and calling its default export if
 * that is a function.
 */
function startProgram(file: string, hasOutputs: boolean): void {
  answerWithoutProviders();
  // Compute the URL here: inside `import()`, the compiler does not rewrite imported names such as
  // `pathToFileURL`.
  const url = pathToFileURL(file).href;
  const done = rpcKeepAlive();
  // `runInProcess` handles a rejection.
  void runtime
    .runInPulumiStack(async () => {
      const module = (await import(url)) as { default?: unknown };
      const exported = "default" in module ? module.default : { ...module };
      const outputs = await (typeof exported === "function"
        ? (exported as () => unknown)()
        : exported);
      return hasOutputs ? outputs : undefined;
    })
    .then(done);
}

/** One line, with the place in the user's code if the stack trace has it. */
function reasonOf(error: unknown, file: string): string {
  if (RunError.isInstance(error)) return error.message;
  const { message, stack = "" } = error instanceof Error ? error : new Error(String(error));
  if (file === shippedProgram) return message;
  const places = stack.match(/(?<=^|[( ]|file:\/\/)\/[^\n():]+:\d+/gm) ?? [];
  const own = places.find((one) => one.startsWith(dirname(file)) && !one.includes("node_modules"));
  return `${own ?? file}: ${message.split("\n")[0] ?? ""}`;
}

async function main(): Promise<void> {
  const { file, asks, isTest = false, ...options } = await receive<Start>();
  const warnings = isTest ? prepareTest(file) : undefined;
  // Ask for one resource at a time, because the parent's answers do not say which resource they are
  // for.
  let last = Promise.resolve<Made>({});
  const ask = (registration: Registration) => {
    send({ make: registration });
    return receive<Made>();
  };
  const make = (one: Registration) => (asks ? (last = last.then(() => ask(one))) : last);
  const program = () => {
    startProgram(file, isTest);
  };
  // This handler stays installed, because more errors may follow the first.
  process.on("uncaughtException", (error) => send({ error: reasonOf(error, file) }));
  const { registrations, handedOut } = await runInProcess(program, {
    ...options,
    preview: true,
    make,
  });
  const [, outputs] = [...handedOut].find(([urn]) => urn.includes("::pulumi:pulumi:Stack::")) ?? [];
  send({ registrations, ...(warnings && { warnings, outputs: fieldsOf(outputs) }) });
}

printPlainWarnings();
void main();
