import { isDeepStrictEqual } from "node:util";
import { type Document, isCollection, parseDocument } from "yaml";
import { strictlyIndented } from "../../config/read/goYaml";

const hasFields = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

const lengthOf = (value: unknown) => (Array.isArray(value) ? value.length : undefined);

function apply(
  document: Document,
  path: readonly string[],
  former: unknown,
  wanted: unknown,
): void {
  if (isDeepStrictEqual(former, wanted)) return;
  const node = document.getIn(path);
  const found: unknown = isCollection(node) ? node.toJSON() : undefined;
  const before = former ?? {};
  // The items of lists correspond only as long as nobody has added or removed one.
  const isAlike = new Set([before, wanted, found].map(lengthOf)).size === 1;
  if (hasFields(before) && hasFields(wanted) && hasFields(found) && isAlike) {
    for (const key of Object.keys({ ...before, ...wanted }))
      apply(document, [...path, key], before[key], wanted[key]);
  } else if (wanted === undefined) {
    document.deleteIn(path);
  } else {
    document.setIn(path, document.createNode(wanted));
  }
}

/**
 * Changes in the text of a stack file only what the lab wants otherwise than last time, such as the
 * key of a reflashed host. The user's apps, secrets and comments stay.
 */
export function withChanges(text: string, former: unknown, wanted: unknown): string {
  if (isDeepStrictEqual(former, wanted)) return text;
  const document = parseDocument(strictlyIndented(text));
  apply(document, ["config"], former, wanted);
  return document.toString({ lineWidth: 0 });
}
