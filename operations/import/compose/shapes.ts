import { hasKeys } from "../../../config/problems/schemaTree";
import type { Fields } from "../model";
import { cut } from "../quadlet/syntax";

/** Checks a value and returns it in another form; undefined leaves it out. */
export type Shape = (value: unknown) => unknown;

/**
 * Throws a problem with its fix; {@link shaped} adds the file and line. The problem must not quote
 * the value, which may be a secret.
 */
export function refuse(problem: string): never {
  throw new Error(problem);
}

/** The value of an own key, so that a name such as `constructor` finds nothing inherited. */
export const own = <T>(from: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(from, key) ? from[key] : undefined;

export function mapping(value: unknown): Fields {
  const given = value ?? {};
  return hasKeys(given) ? given : refuse("is no mapping: write lines of `key: value`");
}

export function list(value: unknown): readonly unknown[] {
  const given = value ?? [];
  return Array.isArray(given) ? given : refuse("is no list: start each entry with `- `");
}

export const oneOrList = (value: unknown) => (Array.isArray(value) ? list(value) : [value]);

export function text(value: unknown): string {
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  const given = value ?? "";
  return typeof given === "string"
    ? given
    : refuse("has a value that is no text: put it in quotes");
}

export function number(value: unknown): number {
  const isNumber = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i.test(text(value));
  return isNumber ? Number(value) : refuse("has a value that is no number: write one");
}

export function boolean(value: unknown): boolean {
  if (/^(true|y|yes|on)$/i.test(text(value))) return true;
  return (
    !/^(false|n|no|off)$/i.test(text(value)) && refuse("is not a boolean: write true or false")
  );
}

export const each = (shape: Shape) => (value: unknown) => list(value).map((one) => shape(one));

export const eachValue = (shape: Shape) => (value: unknown) =>
  Object.fromEntries(Object.entries(mapping(value)).map(([key, one]) => [key, shape(one)]));

/** A mapping whose keys have shapes. Other keys stay as they are, but for extensions (`x-`). */
export const fields =
  (shapes: Readonly<Record<string, Shape>>, defaults: Fields = {}) =>
  (value: unknown): Fields =>
    Object.fromEntries(
      Object.entries({ ...defaults, ...mapping(value) }).flatMap(([key, given]) => {
        const shape = own(shapes, key);
        const result = shape && given !== null && given !== undefined ? shape(given) : given;
        return result === undefined || key.startsWith("x-") ? [] : [[key, result]];
      }),
    );

/** Gives the same shape to each key of a space-separated list. */
export const all = (keys: string, shape: Shape): Record<string, Shape> =>
  Object.fromEntries(keys.split(/\s+/).map((key) => [key, shape]));

/** Runs `work`, and puts `place` before the message of its error. */
export function shaped<T>(place: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${place}: ${(cause as Error).message}`, { cause });
  }
}

/** `NAME=value` and `NAME`, from a list of these or from a mapping. */
export function lines(value: unknown): string[] {
  if (!hasKeys(value)) return list(value).map(text);
  return Object.entries(value).flatMap(([name, given]) =>
    given === null ? [name] : oneOrList(given).map((one) => `${name}=${text(one)}`),
  );
}

/** The names and values of {@link lines}. If a name repeats, its last value wins. */
export const pairs = (value: unknown): Map<string, string | undefined> =>
  new Map(lines(value).map((line) => cut(line, "=")));
