import type { Project, Service } from "../model";
import { kindOf } from "./disk";
import { mountDeclared, mountFile, type Storage, type Target, type MountUse } from "./files";
import { mountFolder, type MountsContext } from "./folders";
import { mountSystem } from "./system";
import { fieldsOf, mebibytes, pathsTo, quantity, sourceMounts } from "./source";
import { noteAdder } from "../notes";
import { hiddenValues } from "../secrets/detect";

function usesOf(project: Project, { placements, taken, imageVolumes, bytes = 0 }: MountsContext) {
  const room = { bytes, keys: new Map<string, string>() };
  const variables = project.services.map(({ values }) => fieldsOf(values["environment"]));
  const hidden = hiddenValues([project.variables, ...variables]);
  const mountsOf = sourceMounts(project, imageVolumes ?? (() => undefined));
  return project.services.flatMap((service) => {
    const { app, sidecar } = placements.get(service) ?? {};
    if (app === undefined) return [];
    const storage: Storage = {
      volumes: {},
      files: {},
      devices: [],
      environment: {},
      secrets: new Map(),
      needsNode: false,
      hasData: false,
      notes: [],
    };
    const note = noteAdder(storage.notes, service.at);
    const paths = new Set(mountsOf(service).map(({ target }) => target));
    const to: Target = { service, app, sidecar, storage, paths, room, taken, hidden, note };
    return { to, uses: mountsOf(service).map((one): MountUse => ({ ...one, to })) };
  });
}

function groupedBy(uses: readonly MountUse[], keyOf: (use: MountUse) => string) {
  const groups = new Map(uses.map((use): [string, MountUse[]] => [keyOf(use), []]));
  for (const use of uses) groups.get(keyOf(use))?.push(use);
  return groups;
}

/**
 * Translates `volumes`, `volumes_from`, `tmpfs`, `shm_size`, `secrets` and `configs` of a project's
 * services. The id of a question is the path of a folder, or the key of a volume.
 *
 * @throws Error with one line if the file of a secret or a config cannot be read.
 */
export async function translateMounts(
  project: Project,
  context: MountsContext,
): Promise<Map<Service, Storage>> {
  const containers = usesOf(project, context);
  for (const { to } of containers) {
    mountDeclared(to, project, "secrets");
    mountDeclared(to, project, "configs");
  }
  const [files, folders]: [MountUse[], MountUse[]] = [[], []];
  for (const use of containers.flatMap(({ uses }) => uses)) {
    const { to, key, type, source, target, readOnly, propagation = "" } = use;
    if (/shared|slave/.test(propagation)) {
      to.note(key, `${target}: ${propagation} is left out: set mountPropagation with \`patch\``);
    }
    if (type === "bind" && mountSystem(use, context.config)) continue;
    if (type === "tmpfs") {
      // Without a size, Docker allows half of the host's memory.
      const tmpfs = quantity(mebibytes(use.size) ?? 256);
      to.storage.volumes[target] = { tmpfs, ...(readOnly && { readOnly }) };
    } else if (type === "bind" && kindOf(source, target) === "file") files.push(use);
    else if (type === "bind" || type === "volume") folders.push(use);
    else to.note(key, `${target}: left out, as no app can mount from a ${type}`, "stops");
  }
  // An editor or a backup tool that sees the whole project must not tie all apps to one volume.
  const overviews = folders.filter(
    ({ source, to }) =>
      pathsTo(project.folder).includes(source) &&
      folders.some((one) => one.to.app !== to.app && one.source.startsWith(`${source}/`)),
  );
  for (const { to, key, target } of overviews) {
    to.note(key, `${target}: no longer shows other apps' folders: share them by \`name\``, "stops");
  }
  const sources = new Set(folders.flatMap((one) => (overviews.includes(one) ? [] : one.source)));
  const rootOf = ({ type, source }: MountUse) =>
    (type === "bind" ? pathsTo(source).find((path) => sources.has(path)) : undefined) ?? source;
  for (const [root, uses] of groupedBy(folders, rootOf))
    await mountFolder(project, context, root, uses);
  for (const [source, uses] of groupedBy(files, (use) => use.source)) {
    const isShared = uses.length > 1 && uses.some(({ readOnly }) => !readOnly);
    for (const use of uses) {
      mountFile(use);
      if (!isShared && rootOf(use) === source) continue;
      use.to.note(use.key, `${use.target}: is a copy now; other mounts do not see its changes`);
    }
  }
  return new Map(containers.map(({ to }) => [to.service, to.storage]));
}
