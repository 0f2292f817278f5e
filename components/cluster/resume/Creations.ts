import type { Outside } from "../../engine/outside";
import { type Objects, revertedAnnotation, writtenAt } from "./objects";
import { type Inputs, keyOf, type Metadata } from "../../engine/past";

interface Creation {
  readonly type: string;
  readonly inputs: Inputs;
  readonly retainOnDelete: boolean;
  /** The state has an object of this kind and name. */
  readonly isRecorded: boolean;
  /** An interrupted run has created the object, and has not recorded it. */
  readonly isLeftover: boolean;
}

const label = (metadata: Metadata | undefined, name: string) =>
  metadata?.labels?.[`app.kubernetes.io/${name}`];

/** Whether this program created an object earlier, and retained it when it left the stack file. */
const wasRetained = (live: Metadata, wanted: Inputs): boolean =>
  label(live, "part-of") === label(wanted.metadata, "part-of") &&
  (writtenAt(live) !== undefined || label(live, "managed-by") === "pulumi");

/**
 * Refuses to create an object that exists. The provider refuses that only if it creates by POST.
 * But after a POST, the fields belong to another field manager than that of its updates, and
 * previews of edits fail.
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
  // A patch is meant for an existing object, and Helm makes this check itself for a release.
  if (key === undefined || inputs.kind === undefined || type.endsWith("Patch")) return;
  // A real run deletes the old object before it creates the new one. A preview would still find it.
  if (isPreview && (isRecorded || isLeftover)) return;
  const live = await objects.find(inputs).catch((error: unknown) => {
    const { message } = error as Error;
    // A preview only warns, because the run may be about to repair the cluster.
    if (!isPreview) throw new Error(`${key} is not created, because ${message}`);
    warn(`new objects may exist already: they were not checked, because ${message}`);
  });
  if (live === undefined) return;
  if (live.deletionTimestamp) throw new Error(`${key} is being deleted: try again when it is gone`);
  // The restorer is about to give up the job of a claim that the stack file now lists.
  if (live.annotations?.[revertedAnnotation] ?? live.annotations?.["bramble.dev/pattern"]) return;
  if (isLeftover) await objects.releaseFields(inputs);
  else if (!retainOnDelete || !wasRetained(live, inputs))
    throw new Error(`${key} exists, and is not of this stack: delete it, or choose another name`);
}
