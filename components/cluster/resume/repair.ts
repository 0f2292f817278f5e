import type { Wait } from "../waiting";
import { holdsData, isOnlyOfPulumi, type Objects, writtenAt } from "./objects";
import { close, isMadeFrom, isPending, lastRevision, removeContent } from "./releases";
import { type Inputs, keyOf, type Past, type Recorded, releaseType } from "./state";

// Pulumi compares the program with its state, never with the cluster. A step that was interrupted
// has changed the cluster and not the state, so Pulumi would fail on it or overlook it.

export interface Run {
  readonly past: Past;
  /** The inputs of the program's objects and releases, by key. */
  readonly wanted: ReadonlyMap<string, Inputs>;
  readonly objects: Objects;
  /** Nothing is changed. */
  readonly isPreview: boolean;
  /** Gets each line more than once. */
  readonly tell: (line: string) => void;
  /** Gets new marks by key. With one, Pulumi applies a resource although its inputs are the same. */
  readonly marks: Map<string, string>;
}

/** The result of one pass. */
interface Repairs {
  /** Keys of objects that exist, and that the provider may create all the same. */
  readonly leftovers: string[];
  /** What keeps Pulumi from going on. */
  readonly waits: Wait[];
}

/** Pods get a minute to end, and a namespace waits for all of its own. */
const leaving = (key: string): Wait => ({
  line: `${key} is still being deleted: run pulumi up again when it is gone`,
  patience: 300,
});

/** Whether the cluster may have changes of earlier steps that the state lacks. */
export const isUnsettled = ({ hasFailed, pending }: Past): boolean =>
  hasFailed || pending.some(({ type }) => type !== "creating");

/** An object that was created and not recorded. Nothing depends on it yet. */
async function undoCreation(run: Run, repairs: Repairs, key: string, resource: Recorded) {
  const { inputs = {}, retainOnDelete, type } = resource;
  const live = type.endsWith("Patch") ? undefined : await run.objects.find(inputs);
  if (live === undefined || writtenAt(live) === undefined) return;
  if (!holdsData(inputs) && !retainOnDelete && isOnlyOfPulumi(live)) {
    run.tell(
      `${key} is left from an interrupted run: ${run.wanted.has(key) ? "creating it anew" : "deleting it"}`,
    );
    repairs.leftovers.push(key);
    if (run.isPreview) return;
    await run.objects.remove(inputs);
    repairs.waits.push(leaving(key));
  } else if (run.wanted.has(key)) {
    run.tell(`${key} is left from an interrupted run: taking it over`);
    repairs.leftovers.push(key);
  }
}

/**
 * A first install that was not recorded. The next one takes its objects over, but would keep the
 * fields that it does not set itself: so they stay only if it is the same install.
 */
async function undoInstall(run: Run, repairs: Repairs, key: string, begun: Inputs | undefined) {
  const wanted = run.wanted.get(key);
  const last = await lastRevision(run.objects.api, wanted ?? begun ?? {});
  if (last?.release.version !== 1) return;
  const isOurs =
    (begun && isMadeFrom(last, begun)) === true ||
    (wanted && last.release.info.status !== "deployed");
  if (!isOurs) return;
  run.tell(
    `${key} is left from an interrupted run: ${wanted ? "installing it anew" : "deleting it"}`,
  );
  if (run.isPreview) return;
  const isClear =
    (wanted && isMadeFrom(last, wanted)) === true || (await removeContent(run.objects, last));
  if (isClear) await run.objects.api(last.path, "DELETE");
  else repairs.waits.push(leaving(key));
}

async function settleRelease(
  run: Run,
  repairs: Repairs,
  key: string,
  { outputs }: Recorded,
  wanted: Inputs,
) {
  const last = await lastRevision(run.objects.api, wanted);
  if (last === undefined) {
    // Not `up --refresh`: its program still reads the state from before the refresh.
    repairs.waits.push({ line: `${key} is gone: run pulumi refresh, then pulumi up`, patience: 0 });
    return;
  }
  const { version, info } = last.release;
  if (info.status === "deployed" && version === outputs?.status?.revision) return;
  run.tell(`${key} was changed by a run that did not finish: upgrading it again`);
  run.marks.set(key, `Upgrade after revision ${version}`);
  if (!run.isPreview) await close(run.objects.api, last, wanted);
}

/** @returns whether the object has to be created again. */
async function settleObject(run: Run, repairs: Repairs, key: string, recorded: Recorded) {
  const { inputs = {}, outputs, retainOnDelete } = recorded;
  // A Job is never changed in place, and one that is gone has done its work.
  if (inputs.kind === "Job") return false;
  const live = await run.objects.find(inputs);
  if (live !== undefined && !live.deletionTimestamp) {
    if (writtenAt(live) === writtenAt(outputs?.metadata)) return false;
    run.tell(`${key} was changed by a run that did not finish: applying it again`);
    run.marks.set(key, live.resourceVersion ?? "");
    return false;
  }
  // No run has deleted it.
  if (retainOnDelete === true) return false;
  run.tell(`${key} is missing after a run that did not finish: creating it again`);
  if (live !== undefined) repairs.waits.push(leaving(key));
  return true;
}

/** One pass over all that earlier runs may have left. It can be repeated at any point. */
export async function repair(run: Run): Promise<Repairs> {
  const { past, wanted } = run;
  const repairs: Repairs = { leftovers: [], waits: [] };
  const recorded = new Map(past.resources.map((one) => [keyOf(one), one]));
  const begun = new Map<string, Inputs | undefined>();
  for (const { type, resource } of past.pending) {
    const key = keyOf(resource);
    const known = recorded.get(key);
    if (type !== "creating" || key === undefined || (known && !known.pendingReplacement)) continue;
    if (resource.type !== releaseType) await undoCreation(run, repairs, key, resource);
    else if (wanted.has(key)) begun.set(key, resource.inputs);
    else if (!resource.retainOnDelete) await undoInstall(run, repairs, key, resource.inputs);
  }
  const missing = new Set<string | undefined>();
  for (const [key, inputs] of wanted) {
    const known = recorded.get(key);
    const isRelease = inputs.kind === undefined;
    if (known === undefined || known.pendingReplacement) {
      if (isRelease) await undoInstall(run, repairs, key, begun.get(key));
    } else if (isRelease) {
      // Helm may have been interrupted outside Pulumi, too.
      if (isUnsettled(past) || (await isPending(run.objects.api, inputs)))
        await settleRelease(run, repairs, key, known, inputs);
    } else if (isUnsettled(past) && (await settleObject(run, repairs, key, known)))
      missing.add(key);
  }
  if (!run.isPreview) await removeFormerPools(run);
  if (run.isPreview || missing.size === 0 || repairs.waits.length > 0) return repairs;
  for (const one of past.revealed()) {
    const key = keyOf(one) ?? "";
    if (!missing.delete(key)) continue;
    await run.objects.create(one.inputs ?? {});
    // With the update, the provider takes the fields over.
    if (one.inputs?.spec) run.marks.set(key, `created again ${new Date().toISOString()}`);
    // After the refresh of `up --refresh`, which the state does not show yet, Pulumi creates it too.
    repairs.leftovers.push(key);
  }
  return repairs;
}

/**
 * Deletes the address pools that have left the program. Pulumi would do that last, but MetalLB
 * refuses a pool that overlaps another, as a renamed one does.
 */
async function removeFormerPools({ past, wanted, objects }: Run): Promise<void> {
  for (const one of past.resources) {
    const isPool = /:MetalLb\$.*:IPAddressPool::/.test(one.urn);
    if (isPool && !wanted.has(keyOf(one) ?? "")) await objects.remove(one.inputs ?? {});
  }
}
