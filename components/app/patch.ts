import { hasKeys } from "../../config/problems/schemaTree";
import type { AppSpec } from "./spec";

type Fields = Readonly<Record<string, unknown>>;

/** The field by which entries of a list are matched, as in a strategic merge patch. */
const mergeKeys: Readonly<Record<string, string>> = {
  containers: "name",
  initContainers: "name",
  env: "name",
  volumes: "name",
  imagePullSecrets: "name",
  volumeMounts: "mountPath",
  ports: "containerPort",
};

function mergeLists(base: readonly unknown[], patch: readonly unknown[], key: string): unknown[] {
  const isSame = (entry: unknown, other: unknown) =>
    hasKeys(entry) && hasKeys(other) && entry[key] === other[key];
  return [
    ...base.map((entry) => patch.filter((other) => isSame(entry, other)).reduce(merge, entry)),
    ...patch.filter((other) => !base.some((entry) => isSame(entry, other))),
  ];
}

function merge(base: unknown, patch: unknown): unknown {
  if (!hasKeys(patch)) return patch ?? undefined;
  const before = hasKeys(base) ? base : {};
  const changed = Object.entries(patch).map(([field, value]) => {
    const [old, key] = [before[field], Object.hasOwn(mergeKeys, field) && mergeKeys[field]];
    const isKeyed = typeof key === "string" && Array.isArray(old) && Array.isArray(value);
    // Append tolerations instead of replacing Bramble's own, which move an app off a lost node.
    const isAdded = field === "tolerations" && Array.isArray(old) && Array.isArray(value);
    if (isAdded) return [field, [old, value].flat()];
    return [field, isKeyed ? mergeLists(old, value, key) : merge(old, value)];
  });
  return { ...before, ...(Object.fromEntries(changed) as Fields) };
}

/**
 * Merges the app's patch into a pod's `spec`. The patch calls the main container by the app's name,
 * also in the pods of `before` and of the canary, where the container has another name.
 */
export function patched<Spec>({ name, owner = name, patch }: AppSpec, spec: Spec): Spec {
  if (patch === undefined) return spec;
  const given: unknown[] = [patch["containers"] ?? []].flat();
  const containers = given.map((container) =>
    hasKeys(container) && container["name"] === owner ? { ...container, name } : container,
  );
  return merge(spec, { ...patch, containers }) as Spec;
}
