import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { cut, entriesOf, type Entry } from "./syntax";

/** A Quadlet unit with its drop-in files. */
export interface Unit {
  /** Such as `web@blue.container`. */
  readonly file: string;
  readonly folder: string;
  /** Such as `container`. */
  readonly kind: string;
  /** Such as `web-blue`. */
  readonly name: string;
  /** Of a template: `web` and `blue`. The instance is empty if nothing names one. */
  readonly prefix: string;
  readonly instance: string | undefined;
  /** Its name in systemd, without `.service`. */
  readonly service: string;
  /** Its lines, without those that a later empty value resets. */
  readonly entries: readonly Entry[];
}

export const unitFile = /\.(container|pod|volume|network|image|build|kube|artifact)$/;

/** The last value of a key. */
export const valueOf = (entries: readonly Entry[], section: string, key: string) =>
  entries.findLast((entry) => entry.section === section && entry.key === key)?.value;

/** The drop-in files of a unit, in order. Of two with one name, the more specific one counts. */
function dropInsOf(folder: string, stem: string, kind: string): string[] {
  const [prefix, instance] = cut(stem, "@");
  const starts = [...prefix.matchAll(/-/g)].map(({ index }) => prefix.slice(0, index + 1));
  const stems =
    instance === undefined ? starts : [...starts.flatMap((one) => [one, `${one}@`]), `${prefix}@`];
  const files = [kind, ...[...stems, stem].map((one) => `${one}.${kind}`)]
    .map((name) => join(folder, `${name}.d`))
    .filter((path) => existsSync(path))
    .flatMap((path) => readdirSync(path).map((name) => [name, join(path, name)] as const))
    .filter(([name]) => name.endsWith(".conf"));
  return [...new Map(files)].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, path]) => path);
}

/**
 * Reads a unit.
 *
 * @param inherited the instance of the unit that refers to this one, if this is a template.
 */
export function readUnit(path: string, inherited?: string): Unit {
  const [file, folder, kind] = [basename(path), dirname(path), extname(path).slice(1)];
  const stem = basename(file, `.${kind}`);
  const all = [path, ...dropInsOf(folder, stem, kind)].flatMap(entriesOf);
  const id = ({ section, key }: Entry) => `${section}.${key}`;
  const resets = new Map(all.flatMap((entry, index) => (entry.value ? [] : [[id(entry), index]])));
  const entries = all.filter((entry, index) => index >= (resets.get(id(entry)) ?? 0));
  const [prefix, written] = cut(stem, "@");
  const instance =
    written === "" ? (inherited ?? valueOf(entries, "Install", "DefaultInstance") ?? "") : written;
  const service =
    valueOf(entries, "Container", "ServiceName") ?? (instance ? `${prefix}@${instance}` : stem);
  const name = instance ? `${prefix}-${instance}` : prefix;
  return { file, folder, kind, name, prefix, instance, service, entries };
}

/** The units in a folder and below it, where Podman looks too. */
export const unitsBelow = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith("."))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return unitsBelow(path);
      return unitFile.test(path) ? [path] : [];
    })
    .sort();
