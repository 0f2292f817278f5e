import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { serviceOf } from "./container";
import { type Library, libraryOf } from "./library";
import { withoutEmpty } from "../source";
import { joinedBy } from "./network";
import { membersOf, podOf, podServices } from "./pod";
import { type Unit, unitFile, unitsBelow, valueOf } from "./unit";
import type { Project, Service } from "../model";

function pathsOf(file: string): string[] {
  const path = resolve(file);
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const found = isFolder ? unitsBelow(path) : [path].filter((one) => unitFile.test(one));
  if (found.length === 0) throw new Error(`${file} has no unit: name a file such as app.container`);
  return found;
}

/** The containers that a unit waits for. Other services of the old host are not imported. */
function awaitedBy(unit: Unit, { near }: Library): Unit[] {
  const names = unit.entries
    .filter(({ section, key }) =>
      /^Unit\.(After|Requires|Requisite|Wants|BindsTo)$/.test(`${section}.${key}`),
    )
    .flatMap(({ value }) => value.split(/\s+/));
  if (names.length === 0) return [];
  return near(unit).filter(
    ({ kind, file, service }) =>
      kind === "container" && (names.includes(file) || names.includes(`${service}.service`)),
  );
}

const runsOnce = ({ entries }: Unit) => valueOf(entries, "Service", "Type") === "oneshot";

/** Whether a unit is a template, and another of the units is a link to it for an instance. */
const hasLink = ({ file, prefix, instance }: Unit, others: readonly Unit[]) =>
  file.includes("@.") &&
  others.some(
    (other) =>
      other.file !== file &&
      other.file.startsWith(`${prefix}@`) &&
      [other.instance, ""].includes(instance),
  );

/** The named containers and all that they refer to, each with its pod. */
function containersOf(library: Library): Map<Unit, Unit | undefined> {
  const { notes } = library.findings;
  const containers = new Map<Unit, Unit | undefined>();
  const units = new Set(library.named);
  // The loop also visits the units that it adds to the set.
  for (const unit of units) {
    if (unit.kind === "kube") {
      notes.add(`${unit.file}: is not carried over: write a .container unit or a Compose file`);
    }
    if (!/^(container|pod)$/.test(unit.kind) || hasLink(unit, library.named)) continue;
    if (unit.instance === "") {
      const example = unit.file.replace("@", "@NAME");
      notes.add(`${unit.file}: is a template: for each instance, name a link to it, ${example}`);
      continue;
    }
    const command = library.command(unit);
    const pod = podOf(command, library);
    if (unit.kind === "container") containers.set(unit, pod);
    const others = [
      ...(unit.kind === "pod" ? membersOf(unit, library) : [pod]),
      ...command.options.map((option) => joinedBy(option, library)),
      ...awaitedBy(unit, library),
    ];
    for (const other of others) if (other) units.add(other);
  }
  return containers;
}

/**
 * Reads Podman Quadlet units, or folders of them, as one project. Quadlet has no project names, so
 * its name is empty.
 *
 * @throws Error with one line for what Podman would not start either.
 * @see https://docs.podman.io/en/latest/markdown/podman-systemd.unit.5.html
 */
export function readQuadlet(files: readonly string[]): Project {
  const paths = files.flatMap(pathsOf);
  const library = libraryOf(paths);
  const { findings, sections, command } = library;
  const containers = containersOf(library);
  const units = new Map<string, Unit>();
  const pods = new Map<Unit | undefined, Unit[]>();
  for (const [unit, pod] of containers) {
    const other = units.get(unit.name);
    if (other !== undefined) {
      const both = [other, unit].map(({ folder, file }) => resolve(folder, file)).join(" and ");
      throw new Error(`${both} have the same name: rename one`);
    }
    units.set(unit.name, unit);
    pods.set(pod, [...(pods.get(pod) ?? []), unit]);
  }
  const services = [...pods].flatMap(([pod, members]) =>
    pod === undefined
      ? members.map((unit) => serviceOf(command(unit), { options: [], names: [] }, library))
      : podServices(command(pod), members.map(command), library),
  );
  const awaited = new Map([...units].map(([name, unit]) => [name, awaitedBy(unit, library)]));
  const withOrder = (service: Service): Service => {
    const others = (awaited.get(service.name) ?? []).map((other) => {
      const condition = runsOnce(other) ? "service_completed_successfully" : "service_started";
      return [other.name, { condition, required: true }] as const;
    });
    const unit = units.get(service.name);
    const order = withoutEmpty({
      depends_on: Object.fromEntries(others),
      "x-runs-once": (unit && runsOnce(unit)) === true || undefined,
    });
    return { ...service, values: { ...service.values, ...order } };
  };
  return {
    name: "",
    folder: dirname(paths[0] ?? "."),
    services: services.map(withOrder),
    networks: Object.fromEntries(sections.network),
    volumes: Object.fromEntries(sections.volume),
    secrets: Object.fromEntries(sections.secret),
    configs: {},
    variables: Object.fromEntries(findings.variables),
    notes: [...findings.notes],
  };
}
