import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { down } from "../../lab/hosts";
import { renderTable } from "../../operations/lib/table";
import { runMain } from "../../operations/lib/terminal";
import { slotsFor } from "./changed";
import { changedPaths, commitCount, recentPaths } from "./history";
import { recordOf, releaseSlots, remember, remembered, type Row } from "./release";
import { runFiles } from "./runFiles";
import { type Slot, slots, slotsNamed } from "./slots";
import { type Tier, tiers } from "./tiers";
import { allowedMinutes, choose, longestFirst, needsLab } from "./turns";

const usage = `usage: npm run tier -- <tier or slot>... [--grep TEXT] [--keep]
  release             the slots that must pass before a release. It leaves out those that have
                      already passed with the present sources
  all                 every slot
  changed [REVISION]  the slots that test what has changed since REVISION. Default: what is not
                      committed or not pushed, or else the last commit
  chosen [REVISION]   as many of those as fit in a run of .ci/run, and some of the set for a release
  --list              prints their names, and runs nothing
  --prepare           builds the programs that they need, and runs nothing
  --grep              only tests whose name holds TEXT; may be repeated
  --keep              leaves the last lab as the tests left it
tiers: ${Object.keys(tiers).join(" ")}
slots: ${slots.map(({ name }) => name).join(" ")}`;

/** Minutes after which a step counts as hung. Far more than it takes: this is no test of speed. */
const limits = { prepare: 45, of: ({ minutes }: Slot) => 15 + 2 * minutes };

const namesOf = (some: readonly { name: string }[]) => some.map(({ name }) => name).join(" ");

function chosenSince(revision?: string): readonly Slot[] {
  const changes = [changedPaths(".", revision), revision === undefined ? recentPaths(".") : []];
  const { concerned, inTurn, leftOut } = choose(changes.flatMap(slotsFor), commitCount("."));
  // Standard output has only the names, because scripts read them.
  console.error(`for the change: ${namesOf(concerned) || "none"}`);
  console.error(`in turn: ${namesOf(inTurn) || "none"}`);
  if (leftOut.length > 0)
    console.error(`left out, to stay within ${allowedMinutes} minutes: ${namesOf(leftOut)}`);
  return [...concerned, ...inTurn];
}

function named([word, ...rest]: readonly string[]): readonly Slot[] {
  if (word === undefined) return [];
  if (word === "changed" || word === "chosen") {
    const revision = slotsNamed(rest[0] ?? "").length === 0 ? rest.shift() : undefined;
    const found = word === "chosen" ? chosenSince(revision) : slotsFor(changedPaths(".", revision));
    return [...found, ...named(rest)];
  }
  const found = { all: slots, release: releaseSlots }[word] ?? slotsNamed(word);
  if (found.length === 0) throw new Error(usage);
  return [...found, ...named(rest)];
}

const stopped = new AbortController();
const wasStopped = () => stopped.signal.aborted;

/** Runs work with a signal that comes with Ctrl+C, or when the time is up. */
async function within<T>(minutes: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const own = new AbortController();
  const end = (reason: string) => () => {
    own.abort(reason);
  };
  const timer = setTimeout(end(`it did not end within ${minutes} minutes`), minutes * 60_000);
  const stop = end("it was stopped");
  stopped.signal.addEventListener("abort", stop);
  return work(own.signal).finally(() => {
    clearTimeout(timer);
    stopped.signal.removeEventListener("abort", stop);
  });
}

/** Builds what a slot needs. Returns what it runs on. */
function prepare(slot: Slot, withCluster: boolean): Promise<string> {
  const tier = tiers[slot.tier];
  const build = async () => {
    const trouble = tier.trouble(slot.name);
    if (trouble !== undefined) throw new Error(`skipped: ${trouble}`);
    const madeOf = await tier.prepare(console.log);
    await slot.builds?.build();
    if (withCluster) await slot.saved?.build();
    return madeOf;
  };
  return within(limits.prepare, (signal) =>
    Promise.race([
      build(),
      once(signal, "abort").then(() => Promise.reject(new Error(String(signal.reason)))),
    ]),
  );
}

async function takeDown({ tier }: Slot): Promise<void> {
  if (tiers[tier].trouble() === undefined) for (const lab of tiers[tier].labs) await down(lab);
}

function notRun(name: string, why: string): Row {
  return { name, minutes: 0, setUp: 0, passed: 0, skipped: 0, failures: [why], seconds: {} };
}

/** @param log gets the lines of the slot. Default: they are printed as they come. */
async function runSlot(slot: Slot, texts: readonly string[], log?: string[]): Promise<Row> {
  const { name, tier, maySkip = [] } = slot;
  const { ownMounts, ownNetwork, nodeOptions }: Tier = tiers[tier];
  const started = Date.now();
  if (wasStopped()) return notRun(name, "not run");
  const record = recordOf(slot);
  // A run that is cut off prints no table, so its log must show where the time went.
  console.log(`\n=== slot ${name} (after ${(process.uptime() / 60).toFixed(1)} min of slots)`);
  try {
    await takeDown(slot);
    // With --grep, a saved cluster is built only if a test asks for it.
    console.log(`${name}: ${await prepare(slot, texts.length === 0)}`);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    console.log(reason);
    // Of a long log often only the end is kept, and Pulumi's output begins with its progress.
    const lines = reason.split("\n").filter((line) => line.trim() !== "");
    const cause = lines.find((line) => /error:/i.test(line)) ?? lines[0] ?? "";
    return notRun(name, cause.trim());
  }
  const began = Date.now();
  const files = slot.files.map((file) => join(__dirname, tier, `${file}.test.ts`));
  const outcome = await within(limits.of(slot), (signal) =>
    runFiles({ files, texts }, { signal, maySkip, log, ownMounts, ownNetwork, nodeOptions }),
  );
  const [setUp, minutes] = [(began - started) / 60_000, (Date.now() - began) / 60_000];
  const row = { name, minutes, setUp, ...outcome };
  // Only a whole run counts, and only if no source was edited meanwhile.
  if (texts.length === 0 && row.failures.length === 0 && record === recordOf(slot))
    remember(record, row);
  // A failure outweighs an earlier pass with the same sources.
  if (row.failures.length > 0 && !wasStopped()) rmSync(record, { force: true });
  return row;
}

/** Prints each slot's result and the closing line, and returns the exit code. */
function report(rows: readonly Row[]): number {
  const table = rows.map(({ name, minutes, setUp, passed, failures, skipped }) =>
    [name, minutes.toFixed(1), setUp.toFixed(1), passed, failures.length, skipped].map(String),
  );
  const columns = ["SLOT", "MINUTES", "SET-UP", "PASSED", "FAILED", "SKIPPED"];
  console.log(`\n${renderTable([columns, ...table])}`);
  const failures = rows.flatMap(({ name, failures: own }) => own.map((one) => `${name}: ${one}`));
  const sum = (key: "passed" | "skipped") => rows.reduce((count, row) => count + row[key], 0);
  if (failures.length + sum("passed") + sum("skipped") === 0) failures.push("no test ran");
  for (const line of failures) console.log(`FAILED: ${line}`);
  console.log(`${sum("passed")} passed, ${failures.length} failed, ${sum("skipped")} skipped`);
  return failures.length > 0 ? 1 : 0;
}

runMain(async (argv) => {
  const flag = { type: "boolean" } as const;
  const { positionals: words, values: options } = parseArgs({
    args: [...argv],
    allowPositionals: true,
    // A tier runs all of its tests, with `--all` or without.
    options: {
      all: flag,
      list: flag,
      prepare: flag,
      keep: flag,
      grep: { type: "string", multiple: true },
    },
  });
  if (words.length === 0) throw new Error(usage);
  const chosen = [...new Set(named(words))];
  if (chosen.length === 0) {
    console.error("no slot tests what has changed: npm test is enough");
    return 0;
  }
  console.log(`${options.list ? "" : "slots: "}${namesOf(chosen)}`);
  if (options.list) return 0;
  if (options.prepare) {
    for (const slot of chosen) await prepare(slot, false);
    return 0;
  }
  for (const signal of ["SIGINT", "SIGTERM"]) {
    process.once(signal, () => {
      stopped.abort();
    });
  }
  const texts = options.grep ?? [];
  const goesOn = words.includes("release") && texts.length === 0;
  const rows = goesOn ? chosen.flatMap((slot) => remembered(recordOf(slot)) ?? []) : [];
  if (rows.length > 0) console.log(`passed earlier, with the present sources: ${namesOf(rows)}`);
  const left = chosen.filter((slot) => !rows.some(({ name }) => name === slot.name));
  const onLabs = left.filter(needsLab);
  const inLab = async (slot: Slot) => {
    rows.push(await runSlot(slot, texts));
    if (!options.keep || slot !== onLabs.at(-1)) await takeDown(slot);
  };
  // The main story comes first.
  const first = goesOn ? onLabs.filter((slot) => slot === chosen[0]) : [];
  for (const slot of first) await inLab(slot);
  const small = longestFirst(left.filter((slot) => !needsLab(slot)));
  const isPaired = small.length > 1;
  const lane = async () => {
    for (let slot = small.shift(); slot; slot = small.shift()) {
      // The lines of two slots must not mix.
      const log = isPaired ? [] : undefined;
      rows.push(await runSlot(slot, texts, log));
      if (log) console.log(`\n=== slot ${slot.name} has ended\n${log.join("")}`);
    }
  };
  await Promise.all([lane(), lane()]);
  for (const slot of onLabs.slice(first.length)) await inLab(slot);
  // A build that was given up must not keep the process.
  process.exit(report(rows));
});
