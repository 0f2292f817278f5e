import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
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

interface Step {
  readonly command: number;
  /** The cut comes before this line of a script runs for the `count`th time. Without it: after the command. */
  readonly at?: { readonly key: string; readonly count: number };
}

/** These change what no listing of files shows. */
const unseen = /^\S+ (sync |.*kubectl (create|patch|delete) |.*sftp )/;

function stepsOf(command: number, trace: string): Step[] {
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
      return isStep ? [{ command, at: { key, count } }] : [];
    });
  return [...steps, { command }];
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

function traced(host: Host, command: string, at?: Step["at"]) {
  host.sh(
    `rm -rf /run/cut; mkdir /run/cut; cd /run/cut; cat >step.sh; touch files trace`,
    readFileSync(join(__dirname, "step.sh"), "utf8"),
  );
  if (at) host.write("/run/cut/at", `${at.count}\n${at.key}\n`);
  return host.try(shell(`export BASH_ENV=/run/cut/step.sh\n${command}`));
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
  return { powered, save, reset };
}

/** Cuts the power after each step of a work that writes or syncs, once for each kind of loss. */
export function cutAtEveryStep(work: Work): Promise<void> {
  return withFolder(async (folder) => {
    const { powered, save, reset } = disks(folder, work);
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
      const found = work.commands.flatMap((command, index) => {
        succeeded(traced(host, command), command);
        states.push(filesOf(host, work));
        return stepsOf(index, host.read("/run/cut/trace"));
      });
      work.afterAll?.(host);
      return found;
    });

    const runUntil = (host: Host, { command, at }: Step) => {
      work.boot?.(host);
      for (const earlier of work.commands.slice(0, command + (at ? 0 : 1))) host.sh(shell(earlier));
      if (!at) return;
      const { stderr } = traced(host, work.commands[command] ?? "", at);
      assert.ok(host.exists("/run/cut/reached"), `the step is not reached: ${stderr}`);
    };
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
    for (const step of steps) {
      for (const loss of losses) {
        reset();
        try {
          await powered(loss, (host) => {
            runUntil(host, step);
          });
          await powered(loss, (host) => {
            goOn(host, step.command + (step.at ? 0 : 1));
          });
        } catch (error) {
          const where = step.at ? `before ${step.at.key} (${step.at.count})` : "at its end";
          failures.push(`command ${step.command + 1}, ${loss} lost ${where}: ${String(error)}`);
        }
      }
    }
    const made = steps.length * losses.length;
    console.log(`      ${made} cuts, ${made - failures.length} survived`);
    assert.ok(failures.length === 0, failures.map((text) => text.slice(0, 900)).join("\n"));
  });
}
