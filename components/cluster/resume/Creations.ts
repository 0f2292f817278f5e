import type { Outside } from "../../engine/outside";
import { type Objects, returnedNote, writtenAt } from "./objects";
import { type Inputs, keyOf, type Metadata } from "../../engine/past";

interface Creation {
  readonly type: string;
  readonly inputs: Inputs;
  readonly retainOnDelete: boolean;
  /** The state has an object of its name. */
  readonly isRecorded: boolean;
  /** An interrupted run has made it and not recorded it. */
  readonly isLeftover: boolean;
}

const label = (metadata: Metadata | undefined, name: string) =>
  metadata?.labels?.[`app.kubernetes.io/${name}`];

/** Whether an object is one that this program has left in place when it no longer wanted it. */
const wasRetained = (live: Metadata, wanted: Inputs): boolean =>
  label(live, "part-of") === label(wanted.metadata, "part-of") &&
  (writtenAt(live) !== undefined || label(live, "managed-by") === "pulumi");

/**
 * Refuses to create an object that exists. The provider would, but only if it creates by POST: the
 * fields then belong to another manager than that of its updates, and previews of edits fail.
 *
 * @throws Error with one line if creating this object would overwrite one that is not the stack's.
 */
export async function checkCreation(
  objects: Objects,
  creation: Creation,
  { isPreview, warn }: Pick<Outside, "isPreview" | "warn">,
): Promise<void> {
  const { type, inputs, retainOnDelete, isRecorded, isLeftover } = creation;
  const key = keyOf(creation);
  // A patch is meant for what exists, and Helm has its own check.
  if (key === undefined || inputs.kind === undefined || type.endsWith("Patch")) return;
  // A replacement deletes its object first, except in a preview.
  if (isPreview && (isRecorded || isLeftover)) return;
  const live = await objects.find(inputs).catch((error: unknown) => {
    const line = `whether ${key} exists is unknown: ${String(error)}`;
    // The cluster may be what this run repairs.
    if (!isPreview) throw new Error(line);
    warn(line);
  });
  if (live === undefined) return;
  if (live.deletionTimestamp) throw new Error(`${key} is being deleted: try again when it is gone`);
  if (live.annotations?.[returnedNote] !== undefined) return;
  if (isLeftover) await objects.releaseFields(inputs);
  else if (!retainOnDelete || !wasRetained(live, inputs))
    throw new Error(`${key} exists, and is not of this stack: delete it, or choose another name`);
}
