import { type Document, isMap, isSeq, parseDocument, YAMLSeq } from "yaml";

/** The kubeconfig lists whose entries have names. */
const lists = ["clusters", "contexts", "users"] as const;

function read(text: string, what: string): Document {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined) throw new Error(`${what} is not YAML: ${error.message.split("\n")[0]}`);
  if (document.contents !== null && !isMap(document.contents)) {
    throw new Error(`${what} is not a kubeconfig`);
  }
  return document;
}

/**
 * Returns the list with that name. Creates it if it is missing or null, which is how kubectl writes
 * an empty list.
 */
function listOf(document: Document, name: string): YAMLSeq {
  const found = document.get(name);
  if (isSeq(found)) return found;
  const list = new YAMLSeq();
  document.set(name, list);
  return list;
}

function nameOf(entry: unknown): unknown {
  return isMap(entry) ? entry.get("name") : undefined;
}

/**
 * Merges one kubeconfig into another. Entries with the same name are replaced, all others are kept.
 * The current context is set only if there is none.
 *
 * @param existing text of the local kubeconfig; `undefined` if there is none.
 * @param added text of the cluster's kubeconfig.
 * @throws Error if one of them is not a kubeconfig.
 */
export function mergeKubeconfig(existing: string | undefined, added: string): string {
  const source = read(added, "the stack's kubeconfig");
  if (existing === undefined || existing.trim() === "") return source.toString({ lineWidth: 0 });
  const target = read(existing, "the existing kubeconfig");
  for (const name of lists) {
    const entries = source.get(name);
    if (!isSeq(entries)) continue;
    const list = listOf(target, name);
    for (const entry of entries.items) {
      const index = list.items.findIndex((other) => nameOf(other) === nameOf(entry));
      if (index === -1) list.items.push(entry);
      else list.items[index] = entry;
    }
  }
  if ((target.get("current-context") ?? "") === "") {
    target.set("current-context", source.get("current-context"));
  }
  return target.toString({ lineWidth: 0 });
}

export function currentContext(text: string): string {
  const context = read(text, "the kubeconfig").get("current-context");
  return typeof context === "string" ? context : "";
}
