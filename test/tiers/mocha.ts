// Runs the files of one slot, in a process of its own that `main.ts` can end.
import Mocha from "mocha";
import { collectFaults } from "./support/faults";
import { skipReason } from "./support/skip";

export interface Request {
  readonly files: readonly string[];
  /** Only tests whose name holds one of these. */
  readonly texts: readonly string[];
}

/** Sent for each test as it ends, so that a slot that hangs has its counts. */
export interface Result {
  readonly state: "passed" | "failed" | "skipped";
  readonly title: string;
  readonly reason?: string;
  /** Since the test before it, so with its hooks. */
  readonly seconds: number;
}

let last = Date.now();

function tell(result: Omit<Result, "seconds">): void {
  process.send?.({ ...result, seconds: Math.round((Date.now() - last) / 1000) });
  last = Date.now();
}

const { files, texts } = JSON.parse(process.argv[2] ?? "") as Request;
const mocha = new Mocha({
  reporter: "spec",
  // The slot has the limit.
  timeout: 0,
  // Every test tells how long it took.
  slow: 1,
  grep: new RegExp(texts.map((text) => text.replace(/\W/g, "\\$&")).join("|")),
});
for (const file of files) mocha.addFile(file);
void mocha.loadFilesAsync().then(() => {
  const runner = mocha.run(() => {
    process.stdout.write(showFaults());
    // Whatever a failed test left open must not keep the process.
    process.send?.("end", () => process.exit(0));
  });
  const showFaults = collectFaults(runner);
  runner.on("hook end", ({ title, duration = 0 }) => {
    if (duration > 10_000) console.log(`      ${title} (${duration}ms)`);
  });
  runner.on("pass", (test) => {
    tell({ state: "passed", title: test.fullTitle() });
  });
  runner.on("pending", (test) => {
    tell({ state: "skipped", title: test.fullTitle(), reason: skipReason(test) });
  });
  runner.on("fail", (test, error: Error) => {
    // Mocha lists the reasons only at the end, which may be many minutes away.
    console.log(error.message.slice(-3000).replace(/^/gm, "      "));
    tell({ state: "failed", title: test.fullTitle() });
  });
});
