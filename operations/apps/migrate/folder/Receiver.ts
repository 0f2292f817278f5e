import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { environmentOf } from "../../../../components/shared/run";

export const receiveCommand = (...words: string[]): string[] => [
  "python3",
  "-c",
  readFileSync(join(__dirname, "receive.py"), "utf8"),
  ...words,
];

const idleMinutes = 20;

/** A session with receive.py. */
export class Receiver {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly ended: Promise<void>;
  private failure: Error | undefined;
  private waiting: { resolve: (line: string) => void; reject: (error: Error) => void } | undefined;

  /** @param label names the volume in errors. */
  constructor(label: string, [program = "", ...args]: readonly string[]) {
    const child = (this.child = spawn(program, args, { env: environmentOf(program) }));
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
    child.on("error", ({ message }) => (errors += message));
    // The program's last line tells why it has stopped reading.
    child.stdin.on("error", () => undefined);
    // The session must outlast a question to the user, and the copy of another volume.
    const heartbeat = setInterval(() => child.stdin.write('["alive"]\n'), 30_000);
    const silence = setTimeout(() => {
      errors = `no progress for ${idleMinutes} minutes: its disk or its host does not answer`;
      child.kill("SIGKILL");
    }, idleMinutes * 60_000);
    createInterface({ input: child.stdout }).on("line", (line) => {
      silence.refresh();
      if (line.endsWith("}")) this.waiting?.resolve(line);
    });
    this.ended = new Promise((resolve) => {
      child.on("close", () => {
        clearInterval(heartbeat);
        clearTimeout(silence);
        const reason = errors.split("\n").findLast((one) => one && !one.startsWith("command term"));
        this.failure = new Error(`${label}: ${reason ?? "the connection broke off"}`);
        this.waiting?.reject(this.failure);
        resolve();
      });
    });
  }

  /** Sends a request that has no answer. */
  async tell(request: readonly unknown[], bytes: Buffer = Buffer.alloc(0)): Promise<void> {
    const frame = Buffer.concat([Buffer.from(`${JSON.stringify(request)}\n`), bytes]);
    if (await new Promise((done) => this.child.stdin.write(frame, done))) await this.ended;
    if (this.failure) throw this.failure;
  }

  async ask<T>(...request: readonly unknown[]): Promise<T> {
    const answer = new Promise<string>((resolve, reject) => (this.waiting = { resolve, reject }));
    const [line] = await Promise.all([answer, this.tell(request)]);
    return JSON.parse(line) as T;
  }

  async close(): Promise<void> {
    this.child.stdin.end();
    const late = setTimeout(() => this.child.kill("SIGKILL"), 30_000);
    await this.ended;
    clearTimeout(late);
  }
}
