import type { core } from "@pulumi/kubernetes/types/output";
import { storageOf, type Template } from "../../../components/updates/deployed";
import type { Sparse } from "../../../components/shared/sparse";
import type { Stored } from "./FakeApi";

export type Pod = Stored & {
  spec: NonNullable<Template["spec"]>;
  status: Sparse<core.v1.PodStatus>;
};

export const appOf = ({ metadata }: Stored) => metadata.labels?.["app.kubernetes.io/name"] ?? "";

export const imageOf = ({ spec }: Pod) => spec.containers?.[0]?.image ?? "";

export const variable = ({ spec }: Pod, name: string) =>
  spec.containers?.[0]?.env?.find((one) => one.name === name)?.value;

export const isOfJob = ({ metadata }: Pod) => metadata.labels?.["job-name"] !== undefined;

export const isReady = ({ status, metadata }: Pod) =>
  status.conditions?.[0]?.status === "True" && !metadata.deletionTimestamp;

export const hasEnded = ({ status }: Pod) => ["Succeeded", "Failed"].includes(status.phase ?? "");

export const claimsOf = ({ spec }: Pick<Pod, "spec">) =>
  spec.volumes?.flatMap((one) => one.persistentVolumeClaim?.claimName ?? []) ?? [];

/** Each write asks for the tags of its pod, and a stored spec does not change. */
const known = new WeakMap<Pod["spec"], readonly string[]>();

/** The volumes and databases of a pod. */
export function tagsOf({ spec }: Pod): readonly string[] {
  let tags = known.get(spec);
  if (tags === undefined) {
    const { databases, folders } = storageOf({ spec });
    // The backups of a media app's settings have the name of the app.
    const volumes = folders.map(({ claim, subPath }) =>
      claim.startsWith("media-configs")
        ? (subPath ?? claim.slice("media-configs-".length))
        : `apps.${claim}`,
    );
    tags = [...new Set([...databases, ...volumes])];
    known.set(spec, tags);
  }
  return tags;
}
