// Keeps a YAML file from taking minutes or all memory. Ten lines of nested aliases can stand for
// billions of values.
import { readFileSync, statSync } from "node:fs";
import {
  type Alias,
  CST,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  visit,
} from "yaml";

/** The most that a stack file may have, with its aliases written out. */
export const stackFileLimits = {
  bytes: 1_000_000,
  lines: 100_000,
  values: 50_000,
  keys: 2000,
  levels: 50,
  aliases: 5000,
  documents: 100,
} as const;

type Limit = keyof typeof stackFileLimits;

const advice: Readonly<Record<Limit, string>> = {
  bytes: "bytes: put large files into a volume or an image",
  lines: "lines: remove some",
  values: "values: remove some, or repeat less with aliases",
  keys: "keys in one map: remove some",
  levels: "levels: nest fewer maps, lists and aliases",
  aliases: "aliases, counting those inside others: use fewer",
  documents: "documents: remove all but the first, which is the one that Pulumi reads",
};

/** A file is beyond one of the {@link stackFileLimits}. The message has none of its text. */
export class BeyondLimit extends Error {}

/** @throws BeyondLimit if the amount is above the limit. */
export function requireWithin(limit: Limit, amount: number, what: string, line?: () => number) {
  if (amount <= stackFileLimits[limit]) return;
  const most = stackFileLimits[limit].toLocaleString("en-US");
  const place = line === undefined ? "" : ` (reached at line ${String(line())})`;
  throw new BeyondLimit(`${what} has more than ${most} ${advice[limit]}${place}`);
}

/** Reads a stack file, unless it is too large. */
export function readWithinLimit(file: string, what: string): Buffer {
  requireWithin("bytes", statSync(file).size, what);
  return readFileSync(file);
}

/** Sees each token of a text, with the number of nodes that are open there. */
export type TokenGuard = (token: string, open: number, line: () => number) => void;

/** Stops the parser at a text that cannot be within the limits, before its tree fills the memory. */
export function tokenGuard(what: string): TokenGuard {
  let [signs, markers] = [0, 0];
  return (token, open, line) => {
    requireWithin("lines", line(), what);
    const type = CST.tokenType(token);
    // The lexer announces an unquoted text with a token of its own.
    if (type === "space" || type === "newline" || type === "scalar") return;
    // A value takes up to five tokens, as in `a: [],`.
    requireWithin("values", ++signs / 5, what, line);
    // A text can look deeper than it is until its brackets and quotes are indented.
    requireWithin("levels", open / 10, what, line);
    if (type === "doc-start" || type === "doc-end")
      requireWithin("documents", ++markers, what, line);
  };
}

/**
 * The node of each alias; undefined for one without an anchor above it. The `yaml` package would
 * search the whole document for each alias.
 */
export function aliasTargets(documents: readonly Document[]): Map<Alias, Node | undefined> {
  const [anchors, targets] = [new Map<string, Node>(), new Map<Alias, Node | undefined>()];
  for (const document of documents) {
    visit(document, {
      Node(_, node) {
        if (isAlias(node)) targets.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
  }
  return targets;
}

/** Follows all aliases, and throws {@link BeyondLimit} as soon as the documents pass a limit. */
export function requireLimits(
  documents: readonly Document[],
  what: string,
  lineAt: (offset: number) => number,
): void {
  const targets = aliasTargets(documents);
  const totals = { values: 0, aliases: 0, bytes: 0 };
  const open = new Set<Node>();
  function count(given: unknown, outerAlias?: Node, isKey = false): void {
    const alias = outerAlias ?? (isAlias(given) ? given : undefined);
    const node = isAlias(given) ? targets.get(given) : given;
    const place = alias ?? given;
    const line = isNode(place) ? () => lineAt(place.range?.[0] ?? 0) : undefined;
    if (!isKey) requireWithin("values", ++totals.values, what, line);
    if (isAlias(given)) requireWithin("aliases", ++totals.aliases, what, line);
    if (isScalar(node)) {
      totals.bytes += node.source?.length ?? 0;
      requireWithin("bytes", totals.bytes, `${what}, with its aliases written out,`, line);
    }
    // The reader has a message of its own for an alias inside its anchor.
    if (!(isMap(node) || isSeq(node)) || open.has(node)) return;
    requireWithin("levels", open.add(node).size, what, line);
    if (isSeq(node)) for (const item of node.items) count(item, alias);
    else {
      requireWithin("keys", node.items.length, what, line);
      for (const { key, value } of node.items) {
        count(key, alias, true);
        count(value, alias);
      }
    }
    open.delete(node);
  }
  for (const { contents } of documents) count(contents);
}
