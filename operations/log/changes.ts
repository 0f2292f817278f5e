import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { z } from "zod";
import { localPath } from "../../config/rules/localFiles";
import { difference } from "../plan/difference";
import { resourceLines } from "../plan/differenceLines";
import type { Plan } from "../plan/plan";
import { maskedValue } from "../lib/program/values";
import { pulumiCli } from "../lib/pulumi/cli";
import type { RecordOf } from "../lib/records/records";
import { projectName } from "../lib/stackFile/read";
import type { StateResource } from "../../components/engine/state";

/** An entry of `pulumi stack history --json`. */
const pulumiUpdate = z.object({
  kind: z.string(),
  startTime: z.iso.datetime(),
  endTime: z.iso.datetime().optional(),
  environment: z.record(z.string(), z.string()),
  result: z.string(),
  resourceChanges: z.record(z.string(), z.number()).optional(),
});

type Change = RecordOf<"change">;
type Update = z.output<typeof pulumiUpdate>;

/** The parts of a state file that are read here. */
interface StateFile {
  readonly checkpoint: {
    readonly latest?: {
      readonly resources?: readonly (StateResource & { readonly custom: boolean })[];
    };
  };
}

/** Whether a time is within an update. The history has whole seconds. */
function isWithin(time: string, { startTime, endTime = startTime }: Update): boolean {
  const at = Date.parse(time);
  return at >= Date.parse(startTime) && at < Date.parse(endTime) + 1000;
}

/** A state: its hosts and its resources, with secrets masked. */
interface PastState {
  readonly hosts: readonly string[];
  readonly plan: Plan;
}

const nameOf = ({ urn }: { urn: string }): string => urn.split("::").at(-1) ?? urn;

function readState(stack: string, file: string): PastState {
  const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as StateFile;
  const all = (checkpoint.latest?.resources ?? []).filter((resource) => resource.delete !== true);
  const resources = all
    .filter(({ custom, type }) => custom && !type.startsWith("pulumi:providers:"))
    .map((resource) => ({
      urn: resource.urn,
      type: resource.type,
      name: nameOf(resource),
      deletedWith: resource.deletedWith,
      aliases: [],
      parent: undefined,
      provider: undefined,
      dependsOn: [],
      secretInputs: [],
      inputs: maskedValue(resource.inputs ?? {}) as Record<string, unknown>,
    }));
  const hosts = all.filter(({ type }) => type === "bramble:host:Host").map(nameOf);
  return { hosts, plan: { stack, resources } };
}

/**
 * Returns the files with the state after each update, newest first like the history. Only a
 * `file://` backend gives access to them.
 */
async function stateFiles(stack: string, directory: string): Promise<string[]> {
  const { url } = JSON.parse(await pulumiCli(["whoami", "--json"], directory)) as { url: string };
  if (!url.startsWith("file://")) return [];
  const root = resolve(directory, localPath(decodeURIComponent(url.slice("file://".length))));
  const folder = join(root, ".pulumi", "history", projectName, stack);
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder).filter((name) => name.endsWith(".checkpoint.json"));
  return files
    .sort()
    .reverse()
    .map((name) => join(folder, name));
}

/**
 * Compares two states. Returns the names of the changed hosts, and the changed resources as text.
 */
function describe(before: PastState, after: PastState) {
  const found = difference(before.plan, after.plan);
  const changed = [...found.added, ...found.removed, ...found.changed.map((one) => one.resource)];
  const nodes = [...new Set([...before.hosts, ...after.hosts])].filter((host) =>
    changed.some(({ name }) => name.startsWith(`${host}-`)),
  );
  return { nodes, diff: resourceLines(found).join("\n") };
}

/**
 * Reads what Pulumi changed, newest first.
 *
 * @param started records that the program wrote when it started: Pulumi does not keep who ran it.
 * @param most how many to return.
 */
export async function readChanges(
  stack: string,
  directory: string,
  started: readonly Change[],
  most: number,
): Promise<Change[]> {
  const args = ["stack", "history", "--json", "--page-size", String(most), "--stack", stack];
  const updates = z.array(pulumiUpdate).parse(JSON.parse(await pulumiCli(args, directory)));
  const files = await stateFiles(stack, directory);
  const states = files.slice(0, updates.length + 1).map((file) => readState(stack, file));
  const finished = updates.map((update, index): Change => {
    const { kind, startTime, endTime = startTime, environment, result } = update;
    const [after, before = { hosts: [], plan: { stack, resources: [] } }] = states.slice(index);
    const own = started.find(({ time }) => isWithin(time, update));
    return {
      type: "change",
      time: startTime,
      operator: own?.operator ?? environment["git.committer"] ?? "unknown",
      kind,
      endedAt: endTime,
      outcome: result === "succeeded" ? "succeeded" : "failed",
      commit: environment["git.head"],
      resources: update.resourceChanges,
      ...(after && describe(before, after)),
    };
  });
  const unfinished = started.filter(
    ({ time }) => !updates.some((update) => isWithin(time, update)),
  );
  return [...unfinished, ...finished];
}
