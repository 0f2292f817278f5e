// What a change of `storage.nfs` does to the volumes there.
import {
  discardAnnotation,
  generationAnnotation,
  nfsStorageClass,
  stateAnnotation,
} from "../../components/platform/csi-driver-nfs/values";
import { manualPage } from "../../config/problems/manual";
import type { Plan } from "./plan";

interface NfsClass {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly parameters?: { readonly server?: string; readonly share?: string };
}

export function nfsOf({ resources }: Plan) {
  const found = resources.find(
    ({ type, name }) => type.endsWith(":StorageClass") && name === nfsStorageClass,
  );
  const { metadata: { annotations = {} } = {}, parameters } = (found?.inputs ?? {}) as NfsClass;
  return {
    server: parameters?.server,
    path: parameters?.share,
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
    `storage.nfs: the volumes on ${server} are given up. They go back to their last backups, and those without one, such as the media library, are lost; pulumi preview names each`,
    ...nfsOf(after).discarded.map(
      (claim) => `${claim}: discardVolumes lets it start empty, if it has no backup`,
    ),
  ];
}

/** Describes the edits of `storage.nfs` that do less than they seem to. */
export function nfsSteps(before: Plan, after: Plan): string[] {
  const [from, to] = [nfsOf(before), nfsOf(after)];
  if (!from.server || !to.server || from.isGone || lostServer(before, after)) return [];
  const ifDead = "if the NAS is dead, raise storage.nfs.generation";
  if (from.server !== to.server)
    return [
      `storage.nfs: ${from.server} becomes ${to.server}, but existing volumes keep their server: see ${manualPage("runbooks/new-addresses.md#the-nas-has-a-new-address")}; ${ifDead}`,
    ];
  if (from.path !== to.path)
    return [
      `storage.nfs: ${from.path ?? ""} becomes ${to.path ?? ""}, but existing volumes stay where they are; ${ifDead}`,
    ];
  return to.discarded.some((claim) => !from.discarded.includes(claim))
    ? [`storage.nfs: discardVolumes gives up no volume by itself; ${ifDead}`]
    : [];
}
