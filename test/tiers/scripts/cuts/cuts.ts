import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { type Loss, losses } from "../../../../lab/hosts";
import { withFolder } from "../../../support/folders";
import { succeeded } from "../../support/finish";
import { bootHost, type Host, installScripts } from "../host";
import { projectDirectory } from "../../../../operations/lib/ownPackage";

/** Something that Bramble does on a host, with what must hold wherever the power is cut. */
export interface Work {
  /** Makes what the disks hold before. */
  readonly before: (host: Host) => void;
  /** What each boot starts. It must succeed. */
  readonly boot?: (host: Host) => void;
  /** Shell, with Bramble's scripts on the PATH. Pulumi records each one that succeeds, and never repeats it. */
  readonly commands: readonly string[];
  /** A command of the CLI begins again with the first. */
  readonly beginsAgain?: true;
  /** Files that differ between two runs. Each other one is whole after a cut, and as without it in the end. */
  readonly varying?: RegExp;
  /** Checks the host after a cut; `recorded` commands had succeeded. */
  readonly afterCut?: (host: Host, recorded: number) => void;
  /** Checks the host when the work is done. */
  readonly afterAll?: (host: Host) => void;
  /** A host that keeps its power, on the same network: what it holds at first, and what it holds now. */
  readonly other?: { host: Host; reset: () => void; state: () => string };
}

/** A cut comes before this line of a script runs for the `count`th time. */
interface Step {
  readonly key: string;
  readonly count: number;
}

const atEnd: Step = { key: "the end", count: 1 };

/** The kernel writes unsynced data after half a minute, so one pass must not make many more copies. */
const copiesInPass = 30;

/** These change what no listing of files shows. */
const unseen = /^\S+ (sync |.*kubectl (create|patch|delete) |.*sftp )/;

function stepsOf(trace: string): Step[] {
  const counts = new Map<string, number>();
  let previous = "";
  const steps = trace
    .split("\n")
    .slice(0, -1)
    .flatMap((line, index) => {
      const key = line.slice(line.indexOf(" ") + 1);
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      const isStep = index > 0 && (line.startsWith("changed") || unseen.test(previous));
      previous = key;
      return isStep ? [{ key, count }] : [];
    });
  return [...steps, atEnd];
}

/** Kind, mode, owner and content of all files that the host has written, by path. */
function filesOf(host: Host, { varying }: Work): Record<string, string> {
  const rows = host.sh(`find /mnt/written /mnt/disk -name member -prune -o ! -type d \\
    -printf '%y,%m,%U,%l  %p\\n' -type f -exec md5sum {} +`);
  const files: Record<string, string> = {};
  for (const row of rows.split("\n").slice(0, -1).sort()) {
    const [value = "", path = ""] = row.replace("/mnt/written", "").split("  ");
    if (!varying?.test(path)) files[path] = `${files[path] ?? ""} ${value}`;
  }
  return files;
}

const shell = (command: string) => `export PATH=$PATH:/usr/local/lib/bramble\n${command}`;

/** Runs a command with step.sh. With `cuts`, the disks are copied at those steps. */
function traced(host: Host, command: string, cuts?: { loss: Loss; steps: readonly Step[] }) {
  host.sh("rm -rf /run/cut; mkdir /run/cut; cd /run/cut; touch files trace");
  for (const name of ["step.sh", "copy.sh"])
    host.write(`/run/cut/${name}`, readFileSync(join(__dirname, name), "utf8"));
  const run = `echo $$ >/run/cut/top; export BASH_ENV=/run/cut/step.sh\n${command}`;
  if (!cuts) return host.try(shell(run));
  host.write("/run/cut/loss", cuts.loss);
  host.write("/run/cut/wanted", cuts.steps.map(({ key, count }) => `${count} ${key}\n`).join(""));
  return host.try(shell(`${run}\nbash /run/cut/copy.sh '${atEnd.key}'`));
}

/** The two disks of a host, which can be put back as they were saved. */
function disks(folder: string, work: Work) {
  const images = ["card", "disk"].map((name) => join(folder, name));
  for (const image of images) execFileSync("mkfs.ext4", ["-q", "-O", "^resize_inode", image, "1G"]);
  mkdirSync(join(folder, "memory"));
  const copy = (from: string, to: string) => {
    for (const image of images)
      execFileSync("cp", ["--remove-destination", image + from, image + to]);
  };
  /** Boots the host, and cuts its power after `use`. */
  async function powered<T>(loss: Loss, use: (host: Host) => T): Promise<T> {
    const { host, end } = await bootHost(join(folder, "memory"), images, work.other?.host);
    try {
      return use(host);
    } finally {
      const places = [`/mnt/written:${join(folder, "card")}`, `/mnt/disk:${join(folder, "disk")}`];
      execFileSync(join(projectDirectory, "lab/hosts/cut.sh"), [host.pid, loss, ...places]);
      await end();
    }
  }
  const save = () => {
    copy("", ".saved");
  };
  const reset = () => {
    copy(".saved", "");
    work.other?.reset();
  };
  /** Puts in the copies of a pass's step, counted from 1. False if the pass has not reached it. */
  const insert = (step: number) => {
    if (!images.every((image) => existsSync(`${image}.${step}`))) return false;
    for (const image of images) renameSync(`${image}.${step}`, image);
    return true;
  };
  return { powered, save, reset, insert };
}

/**
 * Cuts the power after each step of a work that writes or syncs, once for each kind of loss. A pass copies
 * the disks at many steps, and a host then boots from each copy and goes on.
 */
export function cutAtEveryStep(work: Work): Promise<void> {
  return withFolder(async (folder) => {
    const { powered, save, reset, insert } = disks(folder, work);
    await powered("journal", (host) => {
      installScripts(host);
      work.before(host);
      host.sh("sync -f / /mnt/disk");
    });
    save();
    reset();
    const states: Record<string, string>[] = [];
    const steps = await powered("journal", (host) => {
      work.boot?.(host);
      states.push(filesOf(host, work));
      const found = work.commands.map((command) => {
        succeeded(traced(host, command), command);
        states.push(filesOf(host, work));
        return stepsOf(host.read("/run/cut/trace"));
      });
      work.afterAll?.(host);
      return found;
    });

    const tried = new Set<string>();
    const goOn = (host: Host, recorded: number) => {
      // Many cuts leave the same disks.
      const all = filesOf(host, { ...work, varying: /\/member\// });
      const state = JSON.stringify([recorded, all, work.other?.state()]);
      if (tried.has(state)) return;
      work.boot?.(host);
      const files = filesOf(host, work);
      const allowed = states.slice(recorded, recorded + 2);
      for (const path of new Set(allowed.flatMap((one) => Object.keys(one)))) {
        const isWhole = allowed.some((one) => one[path] === files[path]);
        assert.ok(isWhole, `${path} is neither the old file nor the new one`);
      }
      work.afterCut?.(host, recorded);
      const isDone = recorded === work.commands.length;
      for (const command of work.commands.slice(work.beginsAgain && !isDone ? 0 : recorded)) {
        host.sh(shell(command));
      }
      assert.deepEqual(filesOf(host, work), states.at(-1));
      work.afterAll?.(host);
      tried.add(state);
    };

    const failures: string[] = [];
    const cutAt = async (command: number, loss: Loss, some: readonly Step[]) => {
      reset();
      const { stderr } = await powered(loss, (host) => {
        work.boot?.(host);
        for (const earlier of work.commands.slice(0, command)) host.sh(shell(earlier));
        return traced(host, work.commands[command] ?? "", { loss, steps: some });
      });
      for (const [index, step] of some.entries()) {
        try {
          assert.ok(insert(index + 1), `the step is not reached: ${stderr}`);
          await powered(loss, (host) => {
            goOn(host, command + (step === atEnd ? 1 : 0));
          });
        } catch (error) {
          const where = `before ${step.key} (${step.count})`;
          failures.push(`command ${command + 1}, ${loss} lost ${where}: ${String(error)}`);
        }
      }
    };
    // What another host holds cannot be copied, so each of its steps needs a pass.
    const size = work.other ? 1 : copiesInPass;
    for (const [command, all] of steps.entries())
      for (const loss of losses)
        for (let first = 0; first < all.length; first += size)
          await cutAt(command, loss, all.slice(first, first + size));
    const made = steps.flat().length * losses.length;
    console.log(`      ${made} cuts, ${made - failures.length} survived`);
    assert.ok(failures.length === 0, failures.map((text) => text.slice(0, 900)).join("\n"));
  });
}
