import { parseDocument } from "yaml";
import type { z } from "zod";

/**
 * Parses YAML that may contain secrets. The error messages of the YAML library would quote the
 * invalid line.
 *
 * @param what description of the text, for the error message.
 * @param schema with `failsafe`, all values remain strings, such as `007`.
 * @throws Error with the line number of the error, but without any of the text.
 */
export function parseQuietly(
  text: string,
  what: string,
  schema: "core" | "failsafe" = "core",
): unknown {
  const document = parseDocument(text, { schema, prettyErrors: false, logLevel: "silent" });
  const [error] = document.errors;
  if (error !== undefined) {
    const line = text.slice(0, error.pos[0]).split("\n").length;
    throw new Error(`${what} is not valid YAML: look at line ${line}`);
  }
  try {
    return document.toJS();
  } catch {
    // An alias without an anchor.
    throw new Error(`${what} is not valid YAML`);
  }
}

/**
 * Parses JSON that may contain secrets, such as the output of a command. The runtime's own error
 * message would quote it.
 *
 * @param what description of the text, for the error message.
 * @throws Error without any of the text.
 */
export function parseJsonQuietly(
  text: string,
  what: string,
  reviver?: (key: string, value: unknown) => unknown,
): unknown {
  try {
    return JSON.parse(text, reviver) as unknown;
  } catch {
    throw new Error(`${what} is not valid JSON: it was cut off, or something else printed it`);
  }
}

/** The value of a text; undefined if that is not JSON of this form. */
export function jsonAs<T>(form: z.ZodType<T>, text: string): T | undefined {
  try {
    return form.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
