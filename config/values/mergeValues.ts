import { hasKeys } from "../problems/schemaTree";

export type Values = Readonly<Record<string, unknown>>;

/**
 * Merges values like Helm: maps by key, everything else is replaced. A `null` stays, so that Helm
 * removes the chart's default too.
 *
 * @see https://helm.sh/docs/chart_template_guide/values_files/#deleting-a-default-key
 */
export function mergeValues(base: Values, own: Values): Values {
  return mergeMaps(base, own, (_before, value) => value);
}

/** Merges maps by key, and leaves every other pair of values to `combine`. */
export function mergeMaps(
  base: Values,
  own: Values,
  combine: (before: unknown, value: unknown, key: string) => unknown,
): Values {
  const merged = Object.entries(own).map(([key, value]) => {
    const before = base[key];
    const areMaps = hasKeys(before) && hasKeys(value);
    return [key, areMaps ? mergeMaps(before, value, combine) : combine(before, value, key)];
  });
  return { ...base, ...(Object.fromEntries(merged) as Values) };
}

/**
 * Returns a copy of the values with one value set at a path. Missing maps and lists on the path are
 * created.
 */
export function withValue(
  values: Values,
  [step, ...rest]: readonly (string | number)[],
  value: unknown,
): Values {
  const put = (within: unknown, [next, ...more]: typeof rest): unknown => {
    if (next === undefined) return value;
    if (typeof next === "string")
      return withValue(hasKeys(within) ? within : {}, [next, ...more], value);
    const list: unknown[] = Array.isArray(within) ? within.slice() : [];
    list[next] = put(list[next], more);
    return list;
  };
  return step === undefined ? values : { ...values, [step]: put(values[step], rest) };
}
