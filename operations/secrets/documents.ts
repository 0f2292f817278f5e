import { parseQuietly } from "../../config/read/parseQuietly";
import { isSecretName } from "../../config/secrets/given";
import { isFields } from "../lib/program/values";

export interface FoundValue {
  /** The keys that lead to the value, joined by dots. */
  readonly path: string;
  readonly key: string;
  readonly value: string;
}

/** Returns the command that decrypts an encrypted document. */
function decryption(text: string): string | undefined {
  if (text.includes("ENC[AES256_GCM,")) return "sops -d";
  if (text.includes("$ANSIBLE_VAULT;")) return "ansible-vault view";
  // Check the top-level kind only: a decrypted Secret names its SealedSecret in `ownerReferences`.
  return /^kind: SealedSecret|^ {0,4}"kind": *"SealedSecret"/m.test(text)
    ? "kubeseal --recovery-unseal"
    : undefined;
}

/** Parses `NAME=value` lines. A `#` starts a comment only after a space. */
export function dotenvValues(text: string, what: string): FoundValue[] {
  return text.split(/\r?\n/).flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, key, rest = ""] = /^\s*(?:export\s+)?([A-Za-z_][\w.-]*)\s*=\s*(.*)$/.exec(line) ?? [];
    if (key === undefined) throw new Error(`${what}: line ${String(index + 1)} is not NAME=value`);
    const [, , quoted] = /^(["'])(.*?)\1\s*(?:#.*)?$/.exec(rest) ?? [];
    const value = quoted ?? rest.replace(/(^|\s+)#.*$/, "").trimEnd();
    // SOPS writes the newlines of a private key as `\n`.
    const isKey = value.startsWith("-----BEGIN ");
    return [{ path: key, key, value: isKey ? value.replaceAll("\\n", "\n") : value }];
  });
}

function leaves(value: unknown, path: readonly string[]): FoundValue[] {
  const key = path.at(-1) ?? "";
  if (typeof value === "string") return [{ path: path.join("."), key, value }];
  if (typeof value !== "object" || value === null) return [];
  // Secrets with several values, such as registryCredentials, are stored as JSON.
  if (isSecretName(key)) return leaves(JSON.stringify(value), path);
  return Object.entries(value).flatMap(([name, inner]) => leaves(inner, [...path, name]));
}

/**
 * Returns the decoded values of a Kubernetes Secret, with its name in the path, or those of all
 * items in a List.
 */
function documentValues(document: unknown): FoundValue[] {
  if (!isFields(document)) return [];
  const { kind, items, metadata, data, stringData } = document;
  if (kind === "List" && Array.isArray(items)) return items.flatMap(documentValues);
  if (kind !== "Secret") return leaves(document, []);
  const path = isFields(metadata) && typeof metadata["name"] === "string" ? [metadata["name"]] : [];
  const decoded = leaves(data, path).map((one) => ({
    ...one,
    // kubeseal prints an empty value as null.
    value: one.value === "null" ? "" : Buffer.from(one.value, "base64").toString("utf8"),
  }));
  return [...decoded, ...leaves(stringData, path)];
}

/**
 * Reads the values of a decrypted YAML, JSON or dotenv document, or of Kubernetes Secrets. Values
 * are kept as written: `007` keeps its zeros.
 *
 * @param what description of the document, for errors.
 * @throws Error with one line if the document is encrypted or has an unknown format. The error
 * contains nothing of the document.
 */
export function valuesIn(text: string, what: string): FoundValue[] {
  const command = decryption(text);
  if (command !== undefined) {
    throw new Error(
      `${what} is encrypted: pipe what \`${command}\` prints into \`bramble secrets import -\``,
    );
  }
  const found = /^(?:\s*#.*\n|\s*\n)*\s*(?:export\s+)?[A-Za-z_][\w.-]*\s*=/.test(text)
    ? dotenvValues(text, what)
    : text
        .split(/^---(?:[ \t].*)?$/m)
        .flatMap((part) => documentValues(parseQuietly(part, what, "failsafe")));
  if (found.length === 0) throw new Error(`${what} has no keys with values`);
  return found;
}
