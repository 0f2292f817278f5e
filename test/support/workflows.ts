// Reads GitHub's workflows, and follows a job's steps to see what each slot finds on the runner.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { projectDirectory } from "../../operations/lib/ownPackage";
import { type Slot, slots, slotsNamed } from "../tiers/slots";
import { tiers } from "../tiers/tiers";

export interface Step {
  readonly if?: string;
  readonly uses?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly run?: string;
  readonly shell?: string;
}

export interface Job {
  readonly "timeout-minutes"?: number;
  readonly strategy?: { readonly matrix: { readonly slot?: string } };
  readonly steps: readonly Step[];
}

interface Workflow {
  readonly defaults?: { readonly run: { readonly shell: string } };
  readonly jobs: Readonly<Record<string, Job>>;
}

const read = (...path: string[]) => readFileSync(join(projectDirectory, ...path), "utf8");

export const workflows = readdirSync(join(projectDirectory, ".github/workflows")).map((file) => ({
  file,
  ...(parse(read(".github/workflows", file)) as Workflow),
}));

/**
 * What the workflows take from the runner's image.
 *
 * @see https://github.com/actions/runner-images/blob/main/images/ubuntu/Ubuntu2404-Readme.md
 */
const onRunner = ["buildah", "chromium", "go", "kubectl", "skopeo", "sudo"];

const installers = {
  micromamba: "mamba-org/setup-micromamba@",
  cosign: "sigstore/cosign-installer@",
};

/** Without the caller's PATH, sudo hides all that actions have installed, Node included. */
const isRoot = ({ run = "" }: Step) => /^sudo .*env "PATH=\$PATH" /m.test(run);

const isCiRun = ({ run = "" }: Step) => run.includes(".ci/run");

function installedBy(step: Step): string[] {
  const { uses = "" } = step;
  if (uses.startsWith("actions/checkout@"))
    return step.with?.["fetch-depth"] === 0 ? ["history"] : [];
  if (isCiRun(step) && isRoot(step)) {
    const list = /^readonly packages=\(([^)]*)\)/m.exec(read(".ci/run"))?.[1];
    return list?.trim().split(/\s+/) ?? assert.fail(".ci/run has no list of packages");
  }
  return Object.entries(installers).flatMap(([name, action]) =>
    uses.startsWith(action) ? name : [],
  );
}

/** A step with a condition of any other form may not run, so nothing counts on it. */
const runsFor = (step: Step, { name }: Slot) =>
  step.if === undefined || step.if === `matrix.slot == '${name}'`;

/** The slots that a step runs. If it does not name them, as in a matrix, it may run any. */
export function slotsOf({ run = "" }: Step): readonly Slot[] {
  const calls = run.matchAll(/(?:\.ci\/run|npm run (?:-\S+ )*(?:test:|tier --))(.*)/g);
  return [...calls].flatMap(([, words = ""]) => {
    if (words.includes("--list")) return [];
    const named = words.replace("--checks", "slow").split(" ").flatMap(slotsNamed);
    return named.length > 0 ? named : slots;
  });
}

/** What the slots of a job need and do not find, as lines such as `package: micromamba`. */
export function lacking({ steps }: Job): string[] {
  return steps.flatMap((step, index) =>
    slotsOf(step).flatMap((slot) => {
      const soFar = steps.slice(0, index + 1).filter((one) => runsFor(one, slot));
      const found = [...onRunner, ...soFar.flatMap(installedBy), ...(isRoot(step) ? ["root"] : [])];
      const needed = new Set(tiers[slot.tier].needs(slot.name).flatMap(({ metBy }) => metBy));
      // It installs its linters with micromamba, and lets no test skip for lack of root.
      if (isCiRun(step)) needed.add("micromamba").add("root");
      return [...needed]
        .filter((name) => !found.includes(name))
        .map((name) => `${slot.name}: ${name}`);
    }),
  );
}
