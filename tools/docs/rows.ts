import { z } from "zod";
import { expectedForm } from "../../config/values/fields";
import { settingsOf, unwrapped } from "../../config/problems/schemaTree";

/** Returns the expected format of a string without article and examples: `IPv4 address`. */
function checkedForm(schema: z.core.$ZodType): string | undefined {
  return expectedForm(schema)
    ?.replace(/^an? /, "")
    .replace(/ \(.*\)$/, "");
}

function typeName(schema: z.core.$ZodType): string {
  const inner = unwrapped(schema);
  if (inner instanceof z.ZodEnum) {
    return inner.options.map((option) => `\`${String(option)}\``).join(" or ");
  }
  if (inner instanceof z.ZodArray) return `list of ${plural(inner.element)}`;
  if (inner instanceof z.ZodObject) return "map";
  if (inner instanceof z.ZodRecord) return `map of text to ${typeName(inner.valueType)}`;
  if (inner instanceof z.ZodBoolean) return "true or false";
  if (inner instanceof z.ZodNumber) return inner.format === "safeint" ? "whole number" : "number";
  if (inner instanceof z.ZodUnknown) return "any value";
  return checkedForm(inner) ?? "text";
}

function plural(element: z.core.$ZodType): string {
  const name = typeName(element);
  if (name === "text") return name;
  // Choices, and phrases of several nouns, have no plural that a rule could make.
  if (/`| or .* or |, | with | of | for /.test(name)) return `(${name})`;
  if (name.endsWith("y")) return `${name.slice(0, -1)}ies`;
  return name.endsWith("s") ? `${name}es` : `${name}s`;
}

/**
 * Returns the fields of an object by name. A field `<name>` stands for several fields with the same
 * schema.
 */
function fieldsOf(object: z.ZodObject): [string, z.core.$ZodType][] {
  const fields = Object.entries<z.core.$ZodType>(object.shape);
  const forms = new Set(fields.map(([, schema]) => unwrapped(schema)));
  const [first] = fields;
  if (fields.length < 3 || forms.size > 1 || first === undefined) return fields;
  return unwrapped(first[1]) instanceof z.ZodObject ? [["<name>", first[1]]] : fields;
}

/** The description of a key, with the names that its field `<name>` stands for. */
export function descriptionOf(schema: z.core.$ZodType): string {
  const own = z.globalRegistry.get(schema)?.description ?? "";
  const inner = unwrapped(schema);
  if (!(inner instanceof z.ZodObject) || fieldsOf(inner)[0]?.[0] !== "<name>") return own;
  const names = Object.keys(inner.shape).map((name) => `\`${name}\``);
  return `${own} Names: ${names.join(", ")}.`;
}

function defaultOf(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodDefault) return `\`${JSON.stringify(schema.def.defaultValue)}\``;
  return unwrapped(schema) === schema ? "**required**" : "–";
}

function rowOf(path: string, schema: z.core.$ZodType): string[] {
  return [`\`${path}\``, typeName(schema), defaultOf(schema), descriptionOf(schema)];
}

/** Key, type, default and meaning of all keys below one, such as `hosts[].address`. */
export function rowsBelow(path: string, schema: z.core.$ZodType): string[][] {
  const inner = settingsOf(unwrapped(schema));
  if (inner instanceof z.ZodArray) return rowsBelow(`${path}[]`, inner.element);
  if (inner instanceof z.ZodRecord) return rowsBelow(`${path}.<key>`, inner.valueType);
  if (!(inner instanceof z.ZodObject) || inner.meta()?.["isUnlisted"] === true) return [];
  return fieldsOf(inner).flatMap(([name, field]) => [
    // The row of the parent already describes `<name>`.
    ...(name === "<name>" ? [] : [rowOf(`${path}.${name}`, field)]),
    ...rowsBelow(`${path}.${name}`, field),
  ]);
}
