import { isDeepStrictEqual } from "node:util";
import { diffArrays } from "diff";
import { isFields } from "../lib/program/values";

/** The names of list items, if each has its own. */
function namesOf(items: readonly unknown[]): string[] | undefined {
  const names = items.map((item) => (isFields(item) ? item["name"] : undefined));
  const named = new Set(names.filter((name) => typeof name === "string"));
  return named.size === items.length ? [...named] : undefined;
}

/** Lists of scalar values are compared as a whole. */
function isPlain(items: readonly unknown[]): boolean {
  return items.every((item) => typeof item !== "object" || item === null);
}

/** The parts of a map or a list, by their paths. None for a list of scalars. */
function partsOf(value: unknown, path: string): Map<string, unknown> {
  if (isFields(value))
    return new Map(Object.entries(value).map(([key, item]) => [step(path, key), item]));
  if (!Array.isArray(value) || isPlain(value)) return new Map();
  const names = namesOf(value);
  return new Map(value.map((item, index) => [`${path}[${names?.[index] ?? index}]`, item]));
}

/**
 * Returns the values of an object by path, such as `spec.containers[radarr].image`. List items are
 * identified by name if possible.
 */
export function flatten(value: unknown, path = ""): Map<string, unknown> {
  const parts = [...partsOf(value, path)];
  if (parts.length === 0) return new Map([[path, value]]);
  return new Map(parts.flatMap(([next, item]) => [...flatten(item, next)]));
}

/** A value that differs. `undefined` means that it is missing on that side. */
export interface ChangedValue {
  readonly path: string;
  readonly from: unknown;
  readonly to: unknown;
}

/** Whether two list items have at least half of their values in common. */
function isSimilar(left: unknown, right: unknown): boolean {
  const [old, now] = [flatten(left), flatten(right)];
  const same = [...old].filter(([path, value]) => isDeepStrictEqual(value, now.get(path)));
  return same.length * 2 >= Math.min(old.size, now.size);
}

/**
 * Compares lists whose items have no names. Equal items are matched first, so that an inserted one
 * does not shift the others. A path has the item's new index, or the old one if it is removed.
 */
function changedItems(before: unknown[], after: unknown[], path: string): ChangedValue[] {
  const at = (index: number) => `${path}[${index}]`;
  const changes: ChangedValue[] = [];
  let [old, now] = [0, 0];
  let gone: number[] = [];
  const flush = () => {
    changes.push(...gone.map((index) => ({ path: at(index), from: before[index], to: undefined })));
    gone = [];
  };
  // `diffArrays` lists the items that are removed at a position before those that are added there.
  for (const part of diffArrays(before, after, { comparator: isDeepStrictEqual })) {
    const isEdited = gone.length === part.count;
    for (const item of part.value) {
      if (part.removed) gone.push(old++);
      else if (part.added) {
        const match = gone.findIndex((index) => isEdited || isSimilar(before[index], item));
        const [was] = match < 0 ? [] : gone.splice(match, 1);
        if (was === undefined) changes.push({ path: at(now++), from: undefined, to: item });
        else changes.push(...changedValues(before[was], item, at(now++)));
      } else [old, now] = [old + 1, now + 1];
    }
    if (!part.removed) flush();
  }
  flush();
  return changes;
}

/**
 * Returns the values that differ between two objects, by path as in {@link flatten}. An item that a
 * list gains or loses is one value.
 */
export function changedValues(before: unknown, after: unknown, path = ""): ChangedValue[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const areLists = Array.isArray(before) && Array.isArray(after);
  if (
    areLists &&
    !isPlain([...(before as unknown[]), ...(after as unknown[])]) &&
    !(namesOf(before) && namesOf(after))
  )
    return changedItems(before, after, path);
  const [old, now] = [partsOf(before, path), partsOf(after, path)];
  const paths = [...new Set([...old.keys(), ...now.keys()])];
  const [from, to] = [old.size === 0 ? before : undefined, now.size === 0 ? after : undefined];
  const isFilled = paths.length > 0 && (areLists || (isFields(before) && isFields(after)));
  return [
    ...(isFilled || (from === undefined && to === undefined) ? [] : [{ path, from, to }]),
    ...paths.flatMap((next) =>
      areLists && old.has(next) !== now.has(next)
        ? { path: next, from: old.get(next), to: now.get(next) }
        : changedValues(old.get(next), now.get(next), next),
    ),
  ];
}

function step(path: string, key: string): string {
  const plain = /^[\w-]+$/.test(key);
  if (path === "") return plain ? key : `["${key}"]`;
  return plain ? `${path}.${key}` : `${path}["${key}"]`;
}
