import type { Wait } from "../waiting";
import { holdsData, isOnlyOfPulumi, type Objects, writtenAt } from "./objects";
import {
  history,
  isMadeFrom,
  isPending,
  lacksClaim,
  lastRevision,
  removeContent,
  settleRevision,
} from "./releases";
import { type Inputs, keyOf, type Past, type Recorded, releaseType } from "../../engine/past";

// Pulumi compares the program with its state, never with the cluster. A step that was interrupted
// has changed the cluster and not the state, so Pulumi would fail on it or overlook it.

/** What is wrong with one object or release, and how to make Pulumi's next step on it succeed. */
export interface Repair {
  /** The text of the warning, which follows the object's key. */
  readonly line: string;
  /**
   * A new value for the inputs, which makes Pulumi update a resource that has not changed
   * otherwise.
   */
  readonly marker?: string;
  /** The state lacks the object, so Pulumi is allowed to create it although it exists. */
  readonly isLeftover?: boolean;
  /**
   * The dry run of an update could fail: the object is missing, or others own some of its fields.
   */
  readonly failsDryRun?: boolean;
  /**
   * Repairs the cluster right before Pulumi's step. It is called again until it returns no wait.
   */
  readonly fix?: (step: Step) => Promise<Wait[]>;
}

/** Pulumi's step on a resource. `inputs` is unset if the resource has left the program. */
export interface Step {
  readonly inputs?: Inputs;
  readonly isUpdate?: boolean;
}

export interface Survey {
  readonly past: Past;
  /** The inputs of the program's objects and releases, by key. */
  readonly wanted: ReadonlyMap<string, Inputs>;
  readonly objects: Objects;
  /** Whether the pods of a workload or a release do not run. */
  readonly isDown: (key: string) => Promise<boolean>;
  /** Whether an object belongs to an app of which the cluster has another version than the state. */
  readonly isOutdated?: ((recorded: Inputs) => Promise<boolean>) | undefined;
}

/** The wait for a deletion. Pods get a minute to end, and a namespace waits for all of its pods. */
const deletionWait = (key: string): Wait[] => [
  { line: `${key} is still being deleted: run pulumi up again when it is gone`, patience: 300 },
];

const leftoverText = "is left from an interrupted run";
const changedText = "was changed by a run that did not finish";
const downText = "has not started in an earlier run";

/** Whether the cluster may have changes of earlier steps that the state lacks. */
export const isUnsettled = ({ isIncomplete, pending }: Past): boolean =>
  isIncomplete || pending.some(({ type }) => type !== "creating");

/**
 * Repairs an object that was created but not recorded. Nothing depends on it yet, so it may be
 * deleted.
 */
async function leftoverObject(
  { objects, wanted }: Survey,
  key: string,
  { inputs = {}, retainOnDelete, type }: Recorded,
): Promise<Repair | undefined> {
  const live = type.endsWith("Patch") ? undefined : await objects.find(inputs);
  if (live === undefined || writtenAt(live) === undefined) return undefined;
  if (holdsData(inputs) || retainOnDelete || !isOnlyOfPulumi(live))
    return wanted.has(key)
      ? { line: `${leftoverText}: taking it over`, isLeftover: true }
      : undefined;
  return {
    line: `${leftoverText}: ${wanted.has(key) ? "creating it anew" : "deleting it"}`,
    isLeftover: true,
    fix: async () => ((await objects.remove(inputs)) ? deletionWait(key) : []),
  };
}

/**
 * Repairs a first install that was not recorded. The next install would take its objects over, and
 * keep the fields that it does not set itself. So the objects stay only if chart and values are the
 * same. An install that was repeated has left one revision for each try.
 */
async function leftoverRelease(
  { objects, wanted: all }: Survey,
  key: string,
  begun: Recorded | undefined,
): Promise<Repair | undefined> {
  const wanted = all.get(key);
  if (wanted === undefined && begun?.retainOnDelete) return undefined;
  const tries = await history(objects.api, wanted ?? begun?.inputs ?? {});
  const last = tries.at(-1);
  if (last === undefined) return undefined;
  const isBegun = tries.every((one) => begun?.inputs && isMadeFrom(one, begun.inputs));
  const hasWorked = tries.some(({ release }) =>
    /^(deployed|superseded)$/.test(release.info.status),
  );
  if (!isBegun && (wanted === undefined || hasWorked)) return undefined;
  return {
    line: `${leftoverText}: ${wanted ? "installing it anew" : "deleting it"}`,
    fix: async ({ inputs }) => {
      const isSame = inputs !== undefined && isMadeFrom(last, inputs);
      if (!isSame && !(await removeContent(objects, last))) return deletionWait(key);
      for (const { path } of tries) await objects.api(path, "DELETE");
      return [];
    },
  };
}

async function recordedRelease(
  { past, objects, isDown }: Survey,
  key: string,
  { inputs: release = {}, outputs }: Recorded,
): Promise<Repair | undefined> {
  // Check for a pending revision after a clean run too: Helm may have been interrupted outside
  // Pulumi.
  const checks = [isPending, lacksClaim].map((check) => check(objects.api, release));
  const [hasPending, hasLostClaim] = await Promise.all(checks);
  if (!isUnsettled(past) && !hasPending && !hasLostClaim) return undefined;
  const last = await lastRevision(objects.api, release);
  if (last === undefined) {
    const refusal = [{ line: `${key} is gone: run pulumi refresh, then pulumi up`, patience: 0 }];
    const fix = ({ isUpdate }: Step) => Promise.resolve(isUpdate ? refusal : []);
    return {
      line: "is gone",
      marker: `Gone after revision ${outputs?.status?.revision ?? 0}`,
      fix,
    };
  }
  const { version, info } = last.release;
  const isRecorded = info.status === "deployed" && version === outputs?.status?.revision;
  if (isRecorded && !(await isDown(key))) return undefined;
  const why = hasLostClaim ? "has lost a claim" : downText;
  return {
    line: `${isRecorded ? why : changedText}: upgrading it again`,
    marker: `Upgrade after revision ${version}`,
    fix: async ({ inputs = {}, isUpdate }) => {
      // If Pulumi replaces the release, it has uninstalled this revision already.
      if (isUpdate) await settleRevision(objects.api, last, inputs);
      return [];
    },
  };
}

/** Repairs an object of an app that a rollback or an edit by hand has changed. */
function outdatedObject(objects: Objects, key: string, object: Inputs): Repair {
  let isRemoved = object.kind !== "Job";
  return {
    line: "is not what runs: applying it again",
    marker: `outdated ${new Date().toISOString()}`,
    failsDryRun: true,
    fix: async ({ inputs = {}, isUpdate }) => {
      if (!isUpdate) return [];
      // The data is back to before the migration, and only a new `before` Job runs that again.
      if (!isRemoved && (await objects.remove(object))) return deletionWait(key);
      isRemoved = true;
      return (await objects.find(object)) === undefined ? objects.create(inputs) : [];
    },
  };
}

async function interruptedObject(
  { past, objects, isDown }: Survey,
  key: string,
  { inputs: object = {}, outputs, retainOnDelete }: Recorded,
): Promise<Repair | undefined> {
  if (!isUnsettled(past)) return undefined;
  // A Job is never changed in place, and one that is gone has done its work.
  const isJob = object.kind === "Job";
  const live = await objects.find(object);
  if (live !== undefined && !live.deletionTimestamp) {
    const isRecorded = isJob || writtenAt(live) === writtenAt(outputs?.metadata);
    if (isRecorded && !(await isDown(key))) return undefined;
    return {
      line: `${isRecorded ? downText : changedText}: applying it again`,
      marker: live.resourceVersion,
    };
  }
  // A retained object that is missing was deleted by somebody else, not by an interrupted run.
  if (isJob || retainOnDelete === true) return undefined;
  return {
    line: "is missing after a run that did not finish: creating it again",
    marker: `created again ${new Date().toISOString()}`,
    failsDryRun: true,
    fix: async ({ inputs = {}, isUpdate }) => {
      const current = await objects.find(object);
      if (current?.deletionTimestamp) return deletionWait(key);
      // An update needs an existing object. After a refresh, Pulumi's step creates the object
      // itself.
      return isUpdate && current === undefined ? objects.create(inputs) : [];
    },
  };
}

async function recordedObject(
  survey: Survey,
  key: string,
  recorded: Recorded,
): Promise<Repair | undefined> {
  const { inputs = {} } = recorded;
  const repair = await interruptedObject(survey, key, recorded);
  if (!(await survey.isOutdated?.(inputs))) return repair;
  return { ...outdatedObject(survey.objects, key, inputs), ...(repair && { line: repair.line }) };
}

/** Finds the repairs that earlier runs have made necessary, by the object's key. It only reads. */
export async function findRepairs(survey: Survey): Promise<Map<string, Repair>> {
  const { past, wanted } = survey;
  const recorded = new Map(past.resources.map((one) => [keyOf(one), one]));
  const creating = past.pending.filter(({ type }) => type === "creating");
  const begun = new Map(creating.map(({ resource }) => [keyOf(resource), resource]));
  const repairOf = (key: string) => {
    const [known, pending, inputs] = [recorded.get(key), begun.get(key), wanted.get(key)];
    const isRelease = inputs ? inputs.kind === undefined : pending?.type === releaseType;
    if (known !== undefined && !known.pendingReplacement)
      return inputs && (isRelease ? recordedRelease : recordedObject)(survey, key, known);
    if (isRelease) return leftoverRelease(survey, key, pending);
    return pending && leftoverObject(survey, key, pending);
  };
  const repairs = new Map<string, Repair>();
  const keys = new Set([...wanted.keys(), ...begun.keys()]).values();
  const work = async () => {
    for (const key of keys) {
      const repair = key === undefined ? undefined : await repairOf(key);
      if (key && repair) repairs.set(key, repair);
    }
  };
  // Four at a time, because each request to an existing cluster starts a kubectl process.
  await Promise.all(Array.from({ length: 4 }, work));
  return repairs;
}
