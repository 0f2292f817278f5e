import { isDeepStrictEqual } from "node:util";
import { z } from "zod";

export type Schema = z.core.$ZodType;

/** A schema without its default or `optional`. */
export function unwrapped(schema: Schema): Schema {
  const isWrapper =
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodOptional;
  return isWrapper ? unwrapped(schema.unwrap()) : schema;
}

/** The map of a schema that takes either that map or `false`. Any other schema stays as it is. */
export function settingsOf(schema: Schema): Schema {
  const [off, map] = schema instanceof z.ZodUnion ? schema.options : [];
  return off instanceof z.ZodLiteral && map instanceof z.ZodObject ? map : schema;
}

/** The keys of a map with fixed keys; none for any other schema. */
export const fieldsOf = (schema: Schema): Map<PropertyKey, Schema> =>
  new Map(schema instanceof z.ZodObject ? Object.entries<Schema>(schema.shape) : []);

export const keysOf = (schema: Schema): string[] => [...fieldsOf(schema).keys()].map(String);

/** The schema of a key or of an entry; `never` if there is none. */
export function childOf(schema: Schema, key: PropertyKey): Schema {
  if (schema instanceof z.ZodArray) return unwrapped(schema.element);
  if (schema instanceof z.ZodRecord) return unwrapped(schema.valueType);
  return unwrapped(fieldsOf(schema).get(key) ?? z.never());
}

export const accepts = (schema: Schema, value: unknown): boolean =>
  z.safeParse(schema, value).success;

export const hasKeys = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Pulumi passes a key without a value as empty text at the top of the config, and as null below. */
export const isBlank = (value: unknown): boolean => value === null || value === "";

/** The optional lists that mean something else without entries than when they are left out. */
export const emptyLists = z.registry<{ readonly meaning: string }>();

/** Whether a map or list without entries means the same as leaving its key out. */
function emptyIsDefault(field: Schema): boolean {
  if (emptyLists.has(unwrapped(field))) return false;
  const absent = z.safeParse(field, undefined);
  return [{}, []].some((empty) => {
    const { success, data } = z.safeParse(field, empty);
    return success && absent.success && isDeepStrictEqual(data, absent.data ?? empty);
  });
}

/**
 * Removes keys that have nothing below them, such as `environment:` without variables. A key stays
 * if its presence alone means something.
 */
export function withoutEmptySections(schema: Schema, value: unknown): unknown {
  if (schema instanceof z.ZodArray && Array.isArray(value))
    return value.map((one, index) => withoutEmptySections(childOf(schema, index), one));
  if (!hasKeys(value) || !(schema instanceof z.ZodObject || schema instanceof z.ZodRecord))
    return value;
  const fields = fieldsOf(schema);
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, one]) => {
      const field = fields.get(key);
      if (field !== undefined && isBlank(one) && emptyIsDefault(field)) return [];
      return [[key, withoutEmptySections(childOf(schema, key), one)]];
    }),
  );
}
