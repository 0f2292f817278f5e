// An alias or `<<` lets several places of a YAML document share one node. These functions give each
// place its own node, so that an edit changes only one place.
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  visit,
  YAMLMap,
} from "yaml";
import { aliasTargets } from "../../../config/read/yamlLimits";

/** Resolves any number of aliases with one search of a document, as long as that does not change. */
function resolverOf(document: Document) {
  let targets: ReturnType<typeof aliasTargets> | undefined;
  return (node: unknown) =>
    isAlias(node) ? (targets ??= aliasTargets([document])).get(node) : node;
}

const isMerge = ({ key }: Pair) => isScalar(key) && typeof key.value === "symbol";

/**
 * Returns a map's own pairs and those that it inherits through `<<`, without the key `<<` itself.
 */
function flattened(document: Document, map: YAMLMap, resolved = resolverOf(document)): YAMLMap {
  const flat = new YAMLMap();
  const inherited = inheritedBy(document, map, resolved).items;
  const seen = new Set<unknown>();
  for (const pair of [...map.items.filter((one) => !isMerge(one)), ...inherited]) {
    const key = isScalar(pair.key) ? pair.key.value : pair.key;
    if (!seen.has(key)) flat.items.push(pair);
    seen.add(key);
  }
  return flat;
}

/**
 * Returns the pairs that a map inherits through `<<`. Of two with the same key, the first counts.
 */
export function inheritedBy(
  document: Document,
  map: unknown,
  resolved = resolverOf(document),
): YAMLMap {
  const items = (isMap(map) ? map.items : [])
    .flatMap((pair) => (isMerge(pair) ? [pair.value] : []))
    .flatMap((value) => (isSeq(value) ? value.items : [value]))
    .map(resolved)
    .flatMap((source) => (isMap(source) ? flattened(document, source, resolved).items : []));
  return Object.assign(new YAMLMap(), { items });
}

/** The node that gives a path its value, also through aliases and `<<`. */
export function nodeAt(document: Document, keys: readonly string[]): unknown {
  const resolved = resolverOf(document);
  return keys.reduce<unknown>((holder, key) => {
    const own = isCollection(holder) ? holder.get(key, true) : undefined;
    return resolved(own ?? inheritedBy(document, holder, resolved).get(key, true));
  }, document.contents);
}

function anchorsIn(node: Document | Node): string[] {
  const names: string[] = [];
  visit(node, {
    Value: (_key, { anchor }) => {
      if (anchor) names.push(anchor);
    },
  });
  return names;
}

/**
 * Copies a node without its anchors. If the copy replaces an alias, it gets that alias's comment.
 */
export function copyOf<T extends Node>(document: Document, node: T, alias?: unknown): T {
  const copy = node.clone() as T;
  visit(copy, {
    Value: (_key, one) => {
      delete one.anchor;
    },
    // If two anchors have the same name, a copied alias might resolve to the wrong one.
    Alias: (_key, { source }) => {
      if (anchorsIn(document).filter((name) => name === source).length > 1)
        throw new Error(`the stack file has the anchor &${source} twice: give each its own name`);
    },
  });
  const place = isCollection(copy) && !copy.flow ? "commentBefore" : "comment";
  if (isAlias(alias) && alias.comment) copy[place] = alias.comment;
  return copy;
}

/**
 * Detaches a node from its aliases before it is changed: the first alias becomes a copy of the
 * node, and takes over the anchor.
 */
export function release(document: Document, node: unknown): void {
  if (!(isScalar(node) || isCollection(node)) || node.anchor === undefined) return;
  visit(document, {
    Alias: (_key, alias) => {
      if (alias.source !== node.anchor || alias.resolve(document) !== node) return undefined;
      const copy = Object.assign(copyOf(document, node, alias), { anchor: node.anchor });
      delete node.anchor;
      return copy;
    },
  });
}

/** Detaches a node and all nodes inside it from their aliases, so that it can be removed. */
export function releaseAll(document: Document, node: unknown): void {
  if (!isNode(node)) return;
  visit(node, {
    Value: (_key, part) => {
      release(document, part);
    },
  });
}

/** Replaces the `<<` of a map by the pairs that it gives. */
export function writeOutMerges(document: Document, map: YAMLMap): void {
  const inherited = flattened(document, map);
  inherited.items = inherited.items.filter((pair) => !map.items.includes(pair));
  map.items.push(...copyOf(document, inherited).items);
  for (const { value } of map.items.filter(isMerge)) releaseAll(document, value);
  map.items = map.items.filter((pair) => !isMerge(pair));
}
