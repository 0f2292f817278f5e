// Adds a user's values to those of a chart of the platform, so that a list keeps Bramble's entries.
import { isDeepStrictEqual } from "node:util";
import { parseDocument, stringify } from "yaml";
import { valueAt } from "../../config/problems/problems";
import { hostnamesOf, unitedAliases } from "../shared/hostAliases";
import { mergeMaps, type Values } from "../../config/values/mergeValues";

/** Whether a value is a map. An Output of Pulumi is none: its content is not known yet. */
export const isMap = (value: unknown): value is Values =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

export const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);

/**
 * Lists of maps that mean something else when they are joined: Loki's schema periods follow each
 * other, and a further node selector term allows more hosts.
 */
const wholeLists = ["configs", "nodeSelectorTerms"];

/**
 * Lists of texts that can be joined. All others count as one value, such as a command, or the
 * address ranges that may connect.
 */
const textSets = /^(secrets|configMaps|middlewares|(extra|additional).+|metric\w+Allow[Ll]ist)$/;

const isFlag = (entry: unknown) => typeof entry === "string" && /^--[^=\s]+=/.test(entry);

/** Whether the user's entries can be added to Bramble's list under that key. */
export const isJoinable = (key: string, list: readonly unknown[]): boolean =>
  list.every(isMap) ? !wholeLists.includes(key) : textSets.test(key) || list.every(isFlag);

/**
 * The names of an entry. No two entries of a list may share one. For `--flag=value` it is the flag,
 * because many programs refuse a repeated flag.
 */
export function namesOf(entry: unknown): string[] {
  if (typeof entry === "string") return entry.split("=", 1);
  if (!isMap(entry)) return [];
  const texts = (...values: unknown[]) => values.filter((value) => typeof value === "string");
  const { name, mountPath, kind, metadata } = entry;
  if (isMap(metadata)) return [texts(kind, metadata["name"]).join(" ")];
  // A volume may be mounted twice, but an entry with a source defines the volume too.
  const hasSource = ["hostPath", "secretName", "configMap"].some((key) => key in entry);
  if (mountPath !== undefined && !hasSource) return texts(mountPath);
  return texts(name, mountPath, ...["job_name", "uid", "topologyKey"].map((key) => entry[key]));
}

/** Whether an entry is a toleration of all taints with some effect. */
export const toleratesAll = (entry: unknown): boolean =>
  isMap(entry) && entry["operator"] === "Exists" && !("key" in entry);

/** Whether the user's entry takes the place of Bramble's. */
export function replaces(own: unknown, entry: unknown): boolean {
  // Beside a toleration of every taint, a narrower one would have no effect.
  if (toleratesAll(entry) && valueAt(own, ["effect"]) === valueAt(entry, ["effect"])) return true;
  const names = namesOf(entry);
  return isDeepStrictEqual(own, entry) || namesOf(own).some((name) => names.includes(name));
}

/**
 * Those of Bramble's entries that are added to the user's list. An empty list gets none, because it
 * can only mean to remove them.
 */
export function addedEntries<T>(list: readonly T[], own: readonly unknown[]): T[] {
  const lacking = list.filter((entry) => !own.some((other) => replaces(other, entry)));
  // An entry without a name cannot be overridden. Whoever copies some of them and changes or omits
  // others has written the whole list.
  const isRewritten = lacking.length < list.length && list.flatMap(namesOf).length === 0;
  return own.length === 0 || isRewritten ? [] : lacking;
}

/** The entries of a list that is given as YAML text, which some charts accept. */
export function entriesInText(text: unknown): readonly unknown[] | undefined {
  if (typeof text !== "string" || !/^- /m.test(text) || /^---/m.test(text)) return undefined;
  const document = parseDocument(text, { logLevel: "silent" });
  try {
    const entries: unknown = document.errors.length === 0 ? document.toJS() : undefined;
    return isList(entries) ? entries : undefined;
  } catch {
    // The text has an alias without an anchor. It then replaces the list, with a warning.
    return undefined;
  }
}

/** Bramble's host aliases without the names that the user's resolve. */
function otherAliases(list: readonly unknown[], own: readonly unknown[]) {
  const taken = own.flatMap(hostnamesOf);
  return list.filter(isMap).flatMap((alias) => {
    const hostnames = hostnamesOf(alias).filter((name) => !taken.includes(name));
    return hostnames.length === 0 ? [] : { ...alias, hostnames };
  });
}

/** Bramble's entries come first, and the user's keep their order. */
function joinList(list: unknown, own: unknown, key: string): unknown {
  if (!isList(list) || !isJoinable(key, list)) return own;
  if (isList(own)) {
    const isAliases = key === "hostAliases" && own.length > 0;
    return [...(isAliases ? otherAliases(list, own) : addedEntries(list, own)), ...own];
  }
  const added = addedEntries(list, entriesInText(own) ?? []);
  return added.length === 0 ? own : `${stringify(added, { version: "1.1" })}${String(own)}`;
}

function withOneAliasPerAddress(values: Values): Values {
  const entries = Object.entries(values).map(([key, value]): [string, unknown] => {
    if (key === "hostAliases" && isList(value)) return [key, unitedAliases(value)];
    return [key, isMap(value) ? withOneAliasPerAddress(value) : value];
  });
  return Object.fromEntries(entries);
}

/**
 * Merges values like Helm, but adds the user's entries to Bramble's lists. Those lists
 * and the names of their entries must be plain data, not Outputs.
 */
export function joinValues(base: Values, own: Values): Values {
  return withOneAliasPerAddress(mergeMaps(base, own, joinList));
}
