// What a change of `storage.nfs` does to the volumes there.
import {
  discardAnnotation,
  generationAnnotation,
  nfsStorageClass,
  stateAnnotation,
} from "../../components/platform/csi-driver-nfs/values";
import type { Plan } from "./plan";

interface NfsClass {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly parameters?: { readonly server?: string };
}

export function nfsOf({ resources }: Plan) {
  const found = resources.find(
    ({ type, name }) => type.endsWith(":StorageClass") && name === nfsStorageClass,
  );
  const { metadata: { annotations = {} } = {}, parameters } = (found?.inputs ?? {}) as NfsClass;
  return {
    server: parameters?.server,
    generation: Number(annotations[generationAnnotation] ?? 1),
    isGone: annotations[stateAnnotation] === "gone",
    discarded: annotations[discardAnnotation]?.split(" ") ?? [],
  };
}

/** The NFS server that this change declares lost, if any. */
export function lostServer(before: Plan, after: Plan): string | undefined {
  const [old, next] = [nfsOf(before), nfsOf(after)];
  return !old.isGone && (next.isGone || next.generation > old.generation) ? old.server : undefined;
}

export function nfsLosses(before: Plan, after: Plan): string[] {
  const server = lostServer(before, after);
  if (server === undefined) return [];
  return [
    `storage.nfs: the volumes on ${server} are given up, and go back to their last backups; pulumi preview names each`,
    ...nfsOf(after).discarded.map(
      (claim) => `${claim}: discardVolumes lets it start empty, if it has no backup`,
    ),
  ];
}
