import { posix } from "node:path";
import { container } from "../../../config/apps/container";
import {
  claimName,
  isWrittenFolder,
  mediaLibrary,
  mountsOf,
  ownClaims,
} from "../../../config/apps/volumes";
import { manualPage } from "../../../config/problems/manual";
import type { Config } from "../../../config/schema";
import type { Project, Service } from "../model";
import { bytesOfFiles, type Content, readFolder, tooLarge } from "./disk";
import {
  addFile,
  fits,
  migrateStep,
  neverWritten,
  type MountUse,
  type Volume,
  writtenOnce,
} from "./files";
import { fieldsOf, optionOf, pathsTo, textOf } from "./source";
import { shortList } from "../../lib/shortList";
import type { Ask } from "../questions";
import { shellQuote } from "../../../components/remote/render";

/** What the translation of mounts needs to know. */
export interface MountsContext {
  readonly config: Config;
  /**
   * The app and sidecar that each service becomes. A service that is not listed, such as a database
   * that Bramble replaces, is skipped.
   */
  readonly placements: ReadonlyMap<Service, { readonly app: string; readonly sidecar?: string }>;
  /** The folders that a service's image declares as volumes, if they are known. */
  readonly imageVolumes?: (service: Service) => readonly string[] | undefined;
  /** Config keys in use. New keys and names of volumes are added: pass one set for all projects. */
  readonly taken: Set<string>;
  readonly ask: Ask;
  /** The bytes that other apps already take in the stack file. */
  readonly bytes?: number;
}

const size = "5Gi";

/** Paths that an app fills at run time, so that its image probably has no files there. */
export const filledByApp =
  /^\/(var\/lib\/|config$)|(data|media|(up|down)loads?|shared|storage|logs?|cache|backups?|files|tmp|db)(\/|$)/;

const holdsCode = ({ target }: MountUse) =>
  /\/(app|srv|code|src|www|html|site|static\w*|public|assets|dist)(\/|$)/.test(target) &&
  !filledByApp.test(target);

/** Folders into which users drop files from outside, which they cannot do with a volume. */
const dropFolder = /[/-](consume|watch|inbox|ingest|import)$/;

const isValid = (volume: Volume): boolean =>
  container.shape.volumes.safeParse({ "/": volume }).success;

/** Asks where a folder will be. Returns `undefined` for a new volume that Bramble creates. */
async function askForFolder(
  { ask, config }: MountsContext,
  id: string,
  what: string,
  { to, target }: MountUse,
) {
  const row = config.apps[to.app];
  const { nfs, hostPath, media } =
    (to.sidecar ? row?.sidecars[to.sidecar] : row)?.volumes[target] ?? {};
  // The default `media` has no subfolder, because the merge keeps the entry's existing volume.
  const before = nfs ?? (hostPath ? `host:${hostPath}` : media ? "media" : "volume");
  const hasMedia = mediaLibrary(config) !== undefined;
  const choices = [
    "<server>:/<path> (NFS)",
    id.startsWith("/") ? "host, host:/<path>" : "host:/<path>",
    ...(hasMedia ? ["media, media/<folder>"] : []),
    "or volume (a new one)",
  ].join(", ");
  const volumeOf = (answer: string): Volume => {
    const [, word, rest = ""] = /^(host|media)(?::(?=\/)|\/|$)(.*?)\/?$/.exec(answer) ?? [];
    if (word === "host") return { hostPath: rest || id };
    return word && hasMedia ? { media: true, ...(rest && { subPath: rest }) } : { nfs: answer };
  };
  const problem = (answer: string) =>
    answer === "volume" || isValid(volumeOf(answer)) ? undefined : `${answer} is not ${choices}`;
  const question = `Where is ${what} from now on: ${choices}?`;
  const answer = (await ask(id, question, before, { problem })) ?? "volume";
  return answer === "volume" ? undefined : volumeOf(answer);
}

/** The existing folder that a volume or a path stands for, if there is one. */
async function existingFolder(
  project: Project,
  context: MountsContext,
  root: string,
  use: MountUse,
) {
  const { to, key, type, target } = use;
  const { driver = "local", driver_opts: given } = project.volumes[root] ?? {};
  const options = fieldsOf(given);
  const [kind, mount, device] = ["type", "o", "device"].map((name) => textOf(options[name]));
  const isPrivate = () => pathsTo(root).includes(project.folder) && !dropFolder.test(target);
  if (type === "bind" ? isPrivate() : driver === "local" && !device) return undefined;
  if (kind?.startsWith("nfs") === true) {
    const [, server, path] = /^([^:/]*):?(\/.*)$/s.exec(device ?? "") ?? [];
    const nfs = `${optionOf(mount ?? "", "addr") ?? server ?? ""}:${path ?? ""}`;
    if (isValid({ nfs })) {
      const others = mount?.split(",").filter((one) => !/^\s*(addr=.*|r[ow]|)$/.test(one)) ?? [];
      if (others.length > 0)
        to.note(key, `${root}: has the host's options for NFS, not ${others.join(",")}`);
      return { nfs };
    }
  }
  // Do not show the options of a share: they may hold its password.
  const what =
    type === "bind" ? root : `the ${device && kind ? kind : textOf(driver)} volume ${root}`;
  const folder = await askForFolder(context, root, `${what} (${target} of ${to.app})`, use);
  if (folder !== undefined) return folder;
  const page = manualPage("components/storage.md#an-smb-share");
  const text = /cifs|smb|^\/\//.test([device, kind, textOf(driver)].join())
    ? `is empty, and not the SMB share: mount that on a host, and add --answer ${shellQuote(root)}=host:/<path>; see ${page}`
    : `is a new volume in place of ${what}; to use the folder, replace \`size\` with \`nfs\` or \`hostPath\``;
  to.note(key, `${target}: ${text}`, type === "bind" ? "check" : "stops");
  return undefined;
}

const labelOf = (text: string): string => claimName("", text).slice(0, 40).replaceAll(/^-|-$/g, "");

/** The keys of a volume that Bramble creates. It gets a `name` only if it needs one. */
function claimVolume(
  project: Project,
  context: MountsContext,
  root: string,
  use: MountUse,
  uses: number,
) {
  const { config, taken } = context;
  const { app, sidecar, note } = use.to;
  const others = (claim: string) => {
    const users = ownClaims(config.apps).get(claim)?.users ?? [];
    return users.includes(app) ? [] : users;
  };
  const isFree = (claim: string) => !taken.has(`claim ${claim}`) && others(claim).length === 0;
  const usual = claimName([app, sidecar ?? []].flat().join("-"), use.target);
  // An app that is imported again keeps the claim that has its data, with its present size.
  const row = config.apps[app];
  const { claim: former = "" } =
    (row &&
      mountsOf(app, row).find((one) => one.sidecar === sidecar && one.mountPath === use.target)) ??
    {};
  const existingClaim = ownClaims(config.apps).get(former);
  if (existingClaim !== undefined && !taken.has(`claim ${former}`)) {
    taken.add(`claim ${former}`);
    const { shared, storageClass, backup } = existingClaim.volume;
    return {
      ...((uses > 1 || former !== usual) && { name: former }),
      size: existingClaim.size,
      ...(shared && { shared }),
      ...(storageClass && { storageClass }),
      ...(!backup && { backup }),
    };
  }
  const { name: given, external } = project.volumes[root] ?? {};
  // Keep a name that Compose did not derive from the project: other projects may share the volume
  // by it.
  const known = given === `${project.name}_${root}` ? "" : labelOf(textOf(given));
  if (known !== "") {
    const fix = "all apps that give its `name` share it";
    if (!isFree(known)) note(use.key, `${use.target}: another app has the volume ${known}: ${fix}`);
    else if (external) note(use.key, `${use.target}: the external volume is a new one: ${fix}`);
    taken.add(`claim ${known}`);
    return others(known).length > 0 ? { name: known } : { name: known, size };
  }
  const isNamed = uses > 1 || usual.length > 45 || !isFree(usual);
  const first = isNamed ? labelOf(`${app}-${posix.basename(root)}`) : usual;
  let name = first;
  for (let count = 2; !isFree(name); count++) name = `${first}-${count}`;
  taken.add(`claim ${name}`);
  return { ...(isNamed && { name }), size };
}

/**
 * Adds the files of a small folder, all or none. Returns the reason as a string if it adds none.
 *
 * @param written the files that another mount writes to the same volume. Unset: they are read-only.
 */
function addFolder(use: MountUse, written?: Set<string>): Content[] | string {
  const { to, source, target, readOnly } = use;
  const read = readFolder(source);
  if (typeof read === "string") return read;
  const pathOf = ({ path }: Content) => posix.join(target, posix.relative(source, path));
  // Another mount may hide a part of the folder.
  const isVisible = (one: Content) =>
    pathsTo(pathOf(one)).findLast((at) => to.paths.has(at)) === target;
  const contents = read.filter((one) => written?.has(one.path) !== true && isVisible(one));
  if (contents.length === 0) return contents;
  if (written !== undefined && readOnly) return "is read-only here";
  // Leave a third of the room to files that are mounted on their own: unlike a folder, they cannot
  // become a volume.
  if (!fits(to, contents, (bytesOfFiles * 2) / 3)) return tooLarge;
  for (const content of contents) {
    addFile(to, pathOf(content), content, { writable: written !== undefined });
    written?.add(content.path);
  }
  return contents;
}

/** Gives a container the files of a small folder that nobody changes, in place of a volume. */
function mountSettings(use: MountUse): boolean {
  const added = addFolder(use);
  if (typeof added === "string" || added.length === 0) return false;
  // The old mount hid the image's own files there, such as a default site. An empty tmpfs does the
  // same.
  use.to.storage.volumes[use.target] = { tmpfs: "1Mi" };
  use.to.note(use.key, `${use.target}: has read-only \`files\` now`, "minor");
  return true;
}

/** Turns all mounts of one volume, or of one folder and those in it, into `volumes`. */
export async function mountFolder(
  project: Project,
  context: MountsContext,
  root: string,
  uses: readonly MountUse[],
): Promise<void> {
  const folder = uses[0] && (await existingFolder(project, context, root, uses[0]));
  const isSettings =
    !folder &&
    uses.every((one) => one.type === "bind" && (one.readOnly || neverWritten.test(one.target)));
  const rest = uses.filter((use) => !(isSettings && mountSettings(use)));
  const written = new Set<string>();
  // Docker fills a new volume from the image. Projects use that to hand pages or code to another
  // image.
  const isHandedOver =
    new Set(rest.map(({ service }) => service.values["image"])).size > 1 &&
    !rest.some(({ service }) => "x-fills" in service.values);
  let volume: Volume | undefined = folder;
  const apps = [...new Set(rest.map(({ to }) => to.app))];
  if (!folder && apps.length > 1 && rest.some(({ source }) => source !== root)) {
    rest[0]?.to.note("volumes", `${shortList(apps)} share one volume for ${root}, and so one host`);
  }
  // Only a container that may write can fill the volume.
  rest.sort((one, other) => Number(one.readOnly) - Number(other.readOnly));
  for (const use of rest) {
    const { to, key, type, source, target, readOnly } = use;
    volume ??= claimVolume(project, context, root, use, rest.length);
    const within = type === "bind" ? posix.relative(root, source) : use.subPath;
    const subPath = [volume.subPath, within].filter(Boolean).join("/");
    const part = { ...(subPath && { subPath }), ...(readOnly && { readOnly }) };
    const isUnsaved = isWrittenFolder({ nfs: volume.nfs, hostPath: volume.hostPath, readOnly });
    to.storage.volumes[target] = { ...volume, ...part, ...(isUnsaved && { backup: false }) };
    to.storage.needsNode ||= volume.hostPath !== undefined;
    if (folder !== undefined) continue;
    to.storage.hasData = true;
    const added = type === "bind" ? addFolder(use, written) : [];
    if (typeof added === "string") {
      const why = `${source} ${added}`;
      to.note(key, `${target}: starts empty, because ${why}: ${migrateStep(to)}`, "stops");
    } else if (added.length > 0) {
      to.note(key, `${target}: each of its \`files\` ${writtenOnce}`);
    } else if (isSettings && rest.length === 1) {
      to.note(key, `${target}: is empty, as ${source} is here: ${migrateStep(to)}`, "stops");
    } else if (type !== "bind" && isHandedOver && use === rest[0] && rest.some(holdsCode)) {
      to.note(key, `${target}: starts empty, without its image's files: migrate them`, "stops");
    }
  }
}
