import { createInterface } from "node:readline/promises";
import { PassThrough } from "node:stream";
import { messageOf } from "./messageOf";

let pipedLines: AsyncIterator<string, undefined> | undefined;

/**
 * Reads the next line of a pipe or file. All questions share one reader, because a reader buffers
 * the lines that follow.
 */
async function pipedLine(): Promise<string> {
  pipedLines ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  process.stdin.resume();
  const { value = "" } = await pipedLines.next();
  // Otherwise a pipe that stays open would keep the command from ending.
  process.stdin.pause();
  return value;
}

/**
 * Asks on the terminal. The answer has no spaces around it; end of input counts as empty.
 *
 * @param isSecret hides what the user types, and keeps the spaces around it.
 * @throws Error if the user presses Ctrl-C.
 */
export async function answerTo(question: string, isSecret = false): Promise<string> {
  if (!process.stdin.isTTY) {
    process.stdout.write(question);
    const line = await pipedLine();
    if (isSecret) process.stdout.write("\n");
    return isSecret ? line : line.trim();
  }
  const hidden = { output: new PassThrough().resume(), terminal: true };
  const terminal = createInterface({
    input: process.stdin,
    ...(isSecret ? hidden : { output: process.stdout }),
  });
  if (isSecret) process.stdout.write(question);
  const closed = new Promise<string>((resolve, reject) => {
    terminal.once("close", () => {
      resolve("");
    });
    terminal.once("SIGINT", () => {
      reject(new Error("\nstopped"));
    });
  });
  try {
    const answer = await Promise.race([terminal.question(question), closed]);
    return isSecret ? answer : answer.trim();
  } finally {
    terminal.close();
    if (isSecret) process.stdout.write("\n");
  }
}

/** Asks for confirmation on the terminal; true if the user types the word. */
export async function typedWord(question: string, word: string): Promise<boolean> {
  return (await answerTo(`${question} Type ${word}: `)) === word;
}

/** Like {@link typedWord}, but it agrees without a question if `--yes` is set. */
export const confirmUnless = (yes: boolean): typeof typedWord =>
  yes ? () => Promise.resolve(true) : typedWord;

/**
 * Runs a program and exits with the code it returns. An error is printed as one line on standard
 * error.
 */
export function runMain(work: (argv: readonly string[]) => Promise<unknown>): void {
  // The reader of a pipe may close it early: `bramble plan --json | head`.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    process.exit(error.code === "EPIPE" ? 0 : 1);
  });
  const run = async () => work(process.argv.slice(2));
  run().then(
    (code) => {
      if (typeof code === "number") process.exitCode = code;
    },
    (error: unknown) => {
      process.stderr.write(`${messageOf(error)}\n`);
      process.exitCode = 1;
    },
  );
}
