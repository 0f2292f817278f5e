import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { commandOf, type Command, type Option, readerOf } from "./options";
import { cut } from "./syntax";
import { readUnit, type Unit, unitFile, valueOf } from "./unit";
import type { Fields } from "../model";
import { withoutEmpty } from "../source";

/** The name that Podman gives to what a unit makes. */
export function podmanName(unit: Unit, given: string | undefined): string {
  if (unit.kind !== "container") return given ?? `systemd-${unit.name}`;
  return given ?? `systemd-${unit.service.replace("@", "_")}`;
}

/** Finds the units that others refer to, and collects the top-level sections of the project. */
export function libraryOf(paths: readonly string[]) {
  const findings = { notes: new Set<string>(), variables: new Map<string, string>() };
  const sections = {
    volume: new Map<string, Fields>(),
    network: new Map<string, Fields>(),
    secret: new Map<string, Fields>(),
  };
  const units = new Map<string, Unit>();
  const commands = new Map<Unit, Command>();
  const folders = new Map<string, Unit[]>();

  const unitAt = (path: string, instance?: string) => {
    const id = basename(path).includes("@.") ? path + (instance ?? "") : path;
    const unit = units.get(id) ?? readUnit(path, instance);
    units.set(id, unit);
    return unit;
  };
  const named = paths.map((path) => unitAt(path));
  const command = (unit: Unit) => {
    const made = commands.get(unit) ?? commandOf(unit, findings);
    commands.set(unit, made);
    return made;
  };
  /** The units in a unit's folder, then those from the command line. */
  const near = ({ folder }: Unit): Unit[] => {
    const read = (file: string) => {
      try {
        return [unitAt(join(folder, file))];
      } catch {
        // Podman also skips a broken unit. It is still an error if another unit refers to it by
        // file name.
        return [];
      }
    };
    const files = () => readdirSync(folder).filter((file) => unitFile.test(file));
    const found = folders.get(folder) ?? [...new Set([...files().sort().flatMap(read), ...named])];
    folders.set(folder, found);
    return found;
  };
  const find = (file: string, from: Unit) => {
    const beside = join(from.folder, file);
    const path = existsSync(beside) ? beside : paths.find((one) => basename(one) === file);
    return path === undefined ? undefined : unitAt(path, from.instance);
  };
  const need = (file: string, { unit, place }: Option) => {
    const found = find(file, unit);
    if (found === undefined)
      throw new Error(`${place}: ${file} is missing: put it beside the unit`);
    return found;
  };
  /** The unit that makes what Podman knows by this name. */
  const maker = (kind: string, name: string, from: Unit) => {
    const section = kind.charAt(0).toUpperCase() + kind.slice(1);
    return near(from).find((unit) => {
      if (unit.kind !== kind) return false;
      const given = valueOf(unit.entries, section, `${section}Name`);
      return podmanName(unit, given?.replaceAll("%N", unit.service).replaceAll('"', "")) === name;
    });
  };

  const fieldsOf = (unit: Unit): Fields => {
    const { all, one, isOn, reportRest } = readerOf(command(unit).options, findings);
    // Ignore labels and owner without a note: the cluster gives a volume to the user of its app.
    all("label", "user", "group", "uid", "gid");
    const settings = unit.kind === "volume" && {
      type: one("type"),
      device: one("device"),
      o: one("options"),
      ...Object.fromEntries(all("opt").map(({ value }) => cut(value, "="))),
    };
    const fields = {
      name: podmanName(unit, one("name")),
      driver: one("driver"),
      internal: isOn("internal") || undefined,
      driver_opts: settings ? withoutEmpty(settings) : undefined,
    };
    reportRest();
    return withoutEmpty(fields);
  };
  /** Adds a volume or a network to the project, by its unit or its name, and returns its key. */
  const declare = (kind: "volume" | "network", name: string, option: Option): string => {
    const isUnit = name.endsWith(`.${kind}`);
    // A network must be known, because it may be internal.
    if (isUnit && kind === "network") need(name, option);
    const unit = isUnit ? find(name, option.unit) : maker(kind, name, option.unit);
    const stem = unit?.name ?? basename(name, `.${kind}`);
    if (isUnit && unit === undefined) {
      const fix = "if it names a device or a share, put it beside the unit";
      findings.notes.add(`${option.place}: ${name} is missing: ${fix}`);
    }
    const fields = unit ? fieldsOf(unit) : { name: isUnit ? `systemd-${stem}` : name };
    const section = sections[kind];
    let key = [...section].find(([, other]) => other["name"] === fields["name"])?.[0] ?? stem;
    while ((section.get(key) ?? fields)["name"] !== fields["name"]) key += `-${kind}`;
    section.set(key, fields);
    return key;
  };
  return { findings, sections, named, command, near, need, maker, declare };
}

export type Library = ReturnType<typeof libraryOf>;
