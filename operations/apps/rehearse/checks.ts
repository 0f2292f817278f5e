import type { core } from "@pulumi/kubernetes/types/output";
import {
  findObject,
  getObjects,
  type Kubectl,
  listObjects,
  type StoredObject,
} from "../../lib/kubectl/kubectl";
import { rehearsalNamespace } from "./stackSections";
import { realClock, until } from "../../../components/cluster/waiting";

/** Returns whether the rehearsal namespace exists, and whom it belongs to. */
export async function namespaceState(
  kubectl: Kubectl,
): Promise<{ readonly exists: boolean; readonly rehearsalOf: string | undefined }> {
  const found = await findObject(kubectl, "namespace", rehearsalNamespace);
  return {
    exists: found !== undefined,
    rehearsalOf: found?.metadata.annotations?.[rehearsalAnnotation],
  };
}

/** Annotation of rehearsal namespaces. Cleanup deletes only a namespace that has it. */
export const rehearsalAnnotation = "bramble.dev/rehearsal-of";

/** Returns the pod templates of the namespace's Deployments by name, as text for comparison. */
export async function podTemplates(kubectl: Kubectl): Promise<ReadonlyMap<string, string>> {
  const found = await listObjects(kubectl, "deployments", rehearsalNamespace);
  return new Map(
    found.map(({ metadata, spec }) => [metadata.name, JSON.stringify(spec?.["template"])]),
  );
}

/** Returns the Deployments that a run changed. */
export function changedTemplates(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): string[] {
  return [...after].filter(([name, text]) => before.get(name) !== text).map(([name]) => name);
}

/** Returns the Deployments that use a key of the stack's Secret. */
export function usersOf(key: string, templates: ReadonlyMap<string, string>): string[] {
  return [...templates].filter(([, text]) => text.includes(`"key":"${key}"`)).map(([name]) => name);
}

/** Returns the Deployments without an available pod. */
export async function unavailable(kubectl: Kubectl): Promise<string[]> {
  const found = await listObjects(kubectl, "deployments", rehearsalNamespace);
  return found
    .filter(({ status }) => !(Number(status?.["availableReplicas"] ?? 0) > 0))
    .map(({ metadata }) => metadata.name);
}

const goneWithinSeconds = 180;

/** Returns the PersistentVolumes that were bound to claims of the rehearsal. */
async function volumes(kubectl: Kubectl): Promise<string[]> {
  return (await getObjects<StoredObject<core.v1.PersistentVolume>>(kubectl, "persistentvolumes"))
    .filter(({ spec }) => spec?.claimRef?.namespace === rehearsalNamespace)
    .map(({ metadata }) => metadata.name);
}

/**
 * Waits until the rehearsal namespace is deleted, and deletes the PersistentVolumes with reclaim
 * policy `Retain`.
 *
 * @returns the number of retained volumes.
 * @throws Error with one line if the namespace is not deleted in time.
 */
export async function awaitRemoval(kubectl: Kubectl): Promise<number> {
  const line = `namespace ${rehearsalNamespace} is still there: see kubectl get all --namespace ${rehearsalNamespace}`;
  const watch = { clock: realClock, tell: console.error };
  await until(watch, `waiting until namespace ${rehearsalNamespace} is gone`, async () =>
    (await namespaceState(kubectl)).exists ? [{ line, patience: goneWithinSeconds }] : [],
  );
  const left = await volumes(kubectl);
  if (left.length > 0) await kubectl(["delete", "persistentvolume", ...left]);
  return left.length;
}
