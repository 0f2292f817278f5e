import { hasKeys } from "../../../config/problems/schemaTree";
import type { Fields } from "../model";
import { lines, list, own } from "./shapes";
import type { Path } from "./yaml";

const replaced = /^(command|entrypoint|healthcheck\.test|ulimits\.[^.]+)$/;
const keyedLists = /^(configs|devices|ports|secrets|volumes)$/;
const assignmentLists = /^(annotations|environment|sysctls|(deploy\.|build\.)?labels|build\.args)$/;

/**
 * Merges a later file's keys of a service or resource into the earlier ones. Lists are joined;
 * `unique` in printed.ts later keeps one entry for each target.
 *
 * @see https://github.com/compose-spec/compose-spec/blob/main/13-merge.md
 */
export function merge(base: unknown, later: unknown, path = ""): unknown {
  if (base === undefined || replaced.test(path)) return later;
  if (later === null) return base;
  if (assignmentLists.test(path)) return [...lines(base), ...lines(later)];
  if (path === "extra_hosts") return [...new Set([...lines(base), ...lines(later)])];
  if (Array.isArray(base) && Array.isArray(later)) {
    const known = new Set(keyedLists.test(path) ? [] : base.map((one) => JSON.stringify(one)));
    return [...list(base), ...list(later).filter((one) => !known.has(JSON.stringify(one)))];
  }
  if (!hasKeys(base) || !hasKeys(later)) return later;
  const drivers = new Set([base["driver"], later["driver"]].filter(Boolean));
  if (path === "logging" && drivers.size > 1) return later;
  const merged = Object.entries(later).map(([key, value]): [string, unknown] => [
    key,
    merge(own(base, key), value, path === "" ? key : `${path}.${key}`),
  ]);
  return { ...base, ...Object.fromEntries(merged) };
}

/** A copy without the value at this path, for `!reset` and `!override`. */
export function without(from: Fields, [key = "", ...rest]: Path): Fields {
  const { [key]: value, ...others } = from;
  if (rest.length === 0) return others;
  return hasKeys(value) ? { ...from, [key]: without(value, rest) } : from;
}
