import { isTemporaryFolder } from "../../../config/apps/volumes";
import { posix } from "node:path";
import { sizeOf } from "../compose/printed";
import type { Fields, Project, Service } from "../model";
import { settingsOf } from "../quadlet/syntax";

/** Something that a service mounts, other than a secret or a config. */
export interface SourceMount {
  readonly service: Service;
  /** The key that names it. */
  readonly key: string;
  /** `bind`, `volume`, `tmpfs`, or one that Bramble does not have. */
  readonly type: string;
  /** A path, the key of a volume, or for a volume without one `<service>:<path>`. */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  readonly subPath?: string | undefined;
  /** Of a tmpfs, as Docker writes sizes. */
  readonly size?: string | undefined;
  readonly propagation?: string | undefined;
}

export const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};

export const textOf = (value: unknown): string =>
  ["string", "number"].includes(typeof value) ? String(value) : "";

export const listOf = (value: unknown): readonly unknown[] => (value ? [value].flat() : []);

export const cleanPath = (path: string): string => posix.resolve("/", path);

/** A path and the folders above it, the outermost first. */
export const pathsTo = (path: string): string[] =>
  path === "/" ? [path] : [...pathsTo(posix.dirname(path)), path];

/** The value of `name` in `name=value,other`. */
export const optionOf = (options: string, name: string): string | undefined =>
  settingsOf(options.replaceAll(/\s*,\s*/g, ",").trim()).get(name);

export const mebibytes = (size?: string) => Math.ceil((sizeOf(size) ?? 0) / 2 ** 20) || undefined;

export const quantity = (size: number) => (size % 1024 === 0 ? `${size / 1024}Gi` : `${size}Mi`);

function volumeOf(project: Project, service: Service, given: Fields): SourceMount {
  const [type, source] = [textOf(given["type"]), textOf(given["source"])];
  const target = cleanPath(textOf(given["target"]));
  const subPath = cleanPath(textOf(fieldsOf(given["volume"])["subpath"])).slice(1);
  const mount = {
    service,
    key: "volumes",
    type,
    source: type === "bind" ? cleanPath(source) : source || `${service.name}:${target}`,
    target,
    readOnly: given["read_only"] === true,
    subPath: subPath || undefined,
    size: textOf(fieldsOf(given["tmpfs"])["size"]),
    propagation: textOf(fieldsOf(given["bind"])["propagation"]),
  };
  if (type !== "volume") return mount;
  const driver = fieldsOf(project.volumes[source]?.["driver_opts"]);
  const options = textOf(driver["o"]);
  const readOnly = mount.readOnly || optionOf(options, "ro") !== undefined;
  if (driver["type"] === "tmpfs") {
    return { ...mount, type: "tmpfs", size: optionOf(options, "size") };
  }
  if ((optionOf(options, "bind") ?? optionOf(options, "rbind")) === undefined) {
    return { ...mount, readOnly };
  }
  const folder = posix.resolve(project.folder, textOf(driver["device"]), subPath);
  return { ...mount, type: "bind", source: folder, subPath: undefined, readOnly };
}

function memoryOf(service: Service): SourceMount[] {
  const { tmpfs, shm_size: shared } = service.values;
  const mount = (key: string, given: string): SourceMount => {
    const [target = "", options = ""] = given.split(/:(.*)/s);
    const [size, readOnly] = [optionOf(options, "size"), optionOf(options, "ro") !== undefined];
    return { service, key, type: "tmpfs", source: "", target: cleanPath(target), readOnly, size };
  };
  return [
    ...listOf(shared).map((size) => mount("shm_size", `/dev/shm:size=${textOf(size)}`)),
    ...listOf(tmpfs).map((one) => mount("tmpfs", textOf(one))),
  ];
}

/**
 * Returns a function that lists what a service mounts, one thing at each path. An entry of
 * `volumes_from` that names no service of the project has the type `container`.
 */
export function sourceMounts(
  project: Project,
  imageVolumes: (service: Service) => readonly string[] | undefined,
): (service: Service) => readonly SourceMount[] {
  const services = new Map(project.services.map((service) => [service.name, service]));
  const known = new Map<Service, readonly SourceMount[]>();

  function borrowed(service: Service, given: string): SourceMount[] {
    const [key, name] = ["volumes_from", given.replace(/^service:|:r[ow]$/g, "")];
    const [other, readOnly] = [services.get(name), given.endsWith(":ro")];
    if (other === undefined) {
      return [{ service, key, type: "container", source: name, target: name, readOnly }];
    }
    return mountsOf(other)
      .filter(({ type }) => type !== "tmpfs")
      .map((one) => ({ ...one, service, key, readOnly: readOnly || one.readOnly }));
  }

  function mountsOf(service: Service): readonly SourceMount[] {
    const cached = known.get(service);
    if (cached !== undefined) return cached;
    // Stops the recursion if `volumes_from` has a cycle.
    known.set(service, []);
    const { volumes, volumes_from: from } = service.values;
    const given = [
      ...listOf(from).flatMap((one) => borrowed(service, textOf(one))),
      ...memoryOf(service),
      ...listOf(volumes).map((one) => volumeOf(project, service, fieldsOf(one))),
    ];
    const byTarget = new Map(given.map((one) => [one.target, one]));
    // A filler (see `withFillers`) gets none of its image's volumes: they would hide the files that
    // it copies.
    const declared = "x-fills" in service.values ? [] : (imageVolumes(service) ?? []);
    for (const target of declared.map(cleanPath)) {
      // A `VOLUME` needs its own mount even inside another volume: containerd would otherwise mount
      // a temporary folder there.
      if (isTemporaryFolder(target) || byTarget.has(target)) continue;
      const mount = volumeOf(project, service, { type: "volume", target });
      byTarget.set(target, { ...mount, key: "image" });
    }
    known.set(service, [...byTarget.values()]);
    return [...byTarget.values()];
  }
  return mountsOf;
}
