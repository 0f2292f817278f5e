// Finds an app's claims, PersistentVolumes and folders. The objects are deleted before their folder,
// so no app ever gets half a volume, and a later run finds the rest of the folder by its name.
import { posix } from "node:path";
import { appsNamespace } from "../../../catalogue/network";
import { hostsOf } from "../../../components/cluster/nodes";
import { lastWriteOf } from "../../../components/volumeMoves/copies";
import { storageFolder } from "../../../components/volumeMoves/folders";
import { nfsExportOf } from "../../../config/sections/storage";
import { messageOf } from "../../lib/messageOf";
import type { AppDataContext } from "../backup";
import { sizeOf } from "../backups";
import { clusterOf } from "../whileStopped";
import { type Disks, type Folder, nfsFolder, searchExport } from "./folders";
import { claimOf, deleteClaim, deleteVolume } from "./objects";
import type { Leftover, Search } from "./search";
import { labelOfTag, nameOfTag, tagOfClaim } from "./tags";
import type { Volume } from "./usage";

const localPath = ({ spec }: Volume) => spec?.local?.path ?? spec?.hostPath?.path;

function folderOf(context: AppDataContext, disks: Disks, volume: Volume, tag: string) {
  const { csi, claimRef } = volume.spec ?? {};
  const { server, share, subDir = "", subdir = subDir } = csi?.volumeAttributes ?? {};
  const own = `${claimRef?.namespace ?? ""}/${claimRef?.name?.split(".")[0] ?? ""}`;
  if (
    csi?.driver === "nfs.csi.k8s.io" &&
    server &&
    share &&
    subdir.replace(/\.(incoming|unused-[\w-]+)$/, "") === own
  )
    return nfsFolder(context.kubectl, tag, { server, path: share }, subdir);
  return disks.folders.find(
    ({ host, path }) => path === localPath(volume) && hostsOf(volume).includes(host),
  );
}

/** Where shared volumes have been. After a rebuild, no object names these folders. */
async function sharedFolders(context: AppDataContext, { owners, offers, problems }: Search) {
  const nfs = nfsExportOf(context.config);
  if (nfs === undefined || context.config.storage.nfs?.state === "gone") return [];
  const lists = [...owners.shared]
    .filter((tag) => offers(tag, true))
    .map((tag) =>
      searchExport(context.kubectl, tag, nfs, `${appsNamespace}/${nameOfTag(tag)}`).catch(
        (error: unknown) => {
          problems.push(`${nfs.server}:${nfs.path}: ${messageOf(error)}`);
          return [];
        },
      ),
    );
  return (await Promise.all(lists)).flat();
}

/** One NFS server may go by several addresses, so there the path alone decides. */
const isSame = (one: Folder, other: Folder | undefined) =>
  one.path === other?.path && (one.host === other.host || !one.path.startsWith(storageFolder));

/** What becomes of a volume whose files Bramble does not delete itself. */
function fateOf({ config }: AppDataContext, volume: Volume) {
  const { metadata, spec } = volume;
  const where = hostsOf(volume).join(", ") || `class ${spec?.storageClassName ?? "-"}`;
  if (config.cluster.source === "k3s" && localPath(volume)?.startsWith(`${storageFolder}/pvc-`))
    return { where: `${where}, where no folder was found`, size: "-", policy: "Retain" } as const;
  const size = `up to ${spec?.capacity?.["storage"] ?? "?"}`;
  const isByHand = metadata.annotations?.["pv.kubernetes.io/provisioned-by"] === undefined;
  return isByHand || spec?.csi?.volumeAttributes?.["onDelete"] === "retain"
    ? ({ where: `${where}, where its files stay`, size, policy: "Retain" } as const)
    : ({ where, size, policy: "Delete" } as const);
}

/**
 * Describes the writes of an old copy that no backup has, or that the volume in use lacks; see
 * components/volumeMoves/copies.ts. Only the volumes of own apps have marks.
 */
async function ownWrites({ tag, path, examine }: Folder, inUse: Pick<Folder, "hasMark"> = {}) {
  if (!tag.startsWith(`${appsNamespace}.`) || path.endsWith(".incoming")) return undefined;
  const contents = (await examine?.()) ?? {};
  if (contents.isWritten) return `has writes that no backup has (${lastWriteOf(contents)})`;
  return contents.mark && (await inUse.hasMark?.(contents.mark)) === false
    ? `has writes that the volume may lack (${lastWriteOf(contents)})`
    : undefined;
}

export async function findVolumes(
  context: AppDataContext,
  disks: Disks,
  search: Search,
): Promise<Leftover[]> {
  const { config, print } = context;
  const { usage, offers, kept, problems } = search;
  const cluster = clusterOf(context);
  const volumes = usage.volumes.map((volume) => {
    const { namespace, name } = volume.spec?.claimRef ?? {};
    const tag = tagOfClaim(config, namespace, name);
    const isOld = name?.endsWith(".unused") === true;
    const isCopy = (isOld || volume.status?.phase === "Released") && !claimOf(usage, volume);
    const isOffered = offers(tag, isCopy) && !hostsOf(volume).some((one) => disks.silent.has(one));
    const what = `${isOld || usage.users.has(tag) ? "old copy of " : ""}${labelOfTag(tag)}`;
    return { volume, tag, what, isCopy, isOffered, folder: folderOf(context, disks, volume, tag) };
  });
  const found: Leftover[] = [];

  /** The folder that a claim leads to. Its host must answer before any copy is taken for older. */
  const inUse = (tag: string): Pick<Folder, "hasMark"> | undefined => {
    const { volume, folder } =
      volumes.find(
        (one) => claimOf(usage, one.volume)?.metadata.name === nameOfTag(tag) && one.tag === tag,
      ) ?? {};
    const isSilent = hostsOf(volume ?? {}).some((one) => disks.silent.has(one));
    return isSilent ? { hasMark: () => Promise.resolve(false) } : folder;
  };

  /** Offers a folder, unless it is mounted by its path. `first` deletes its objects. */
  const addFolder = async (
    folder: Folder,
    what: string,
    isCopy: boolean,
    first?: () => Promise<void>,
  ) => {
    const { tag, host, path } = folder;
    const isLocal = path.startsWith(storageFolder);
    const where = isLocal ? host : `${host}:${path}`;
    // A data disk has the same folder under a second path.
    const end = isLocal ? `/${posix.basename(path)}/` : `${path}/`;
    if (usage.paths.some((one) => posix.normalize(`${one}/`).includes(end))) {
      kept.set(tag, `${what} stays: another app mounts ${path}`);
      return;
    }
    print(`measuring ${what} …\n`);
    const remove = async () => {
      await first?.();
      await folder.remove();
    };
    const offer = async () => {
      const unsaved = isCopy ? await ownWrites(folder, inUse(tag)) : undefined;
      const name = nameOfTag(tag);
      if (unsaved === undefined || (search.app === name && !search.owners.names.has(name))) {
        const [size, noted] = [
          sizeOf(await folder.measure()),
          unsaved ? `${what}, which ${unsaved}` : what,
        ];
        found.push({ tag, what: noted, where, size, isCopy, remove });
        return;
      }
      const how = search.owners.names.has(name) ? "by hand" : `with bramble apps delete ${name}`;
      kept.set(
        `${host}:${path}`,
        `${host}:${path} stays: it ${unsaved}, and may be newer than the volume. Take out what you need, and then delete it ${how}`,
      );
    };
    await offer().catch((error: unknown) => problems.push(`${where}: ${messageOf(error)}`));
  };

  for (const { volume, tag, what, isCopy, folder } of volumes.filter(
    ({ isOffered }) => isOffered,
  )) {
    const release = () => deleteVolume(cluster, usage, volume, "Retain");
    if (folder === undefined) {
      const { where, size, policy } = fateOf(context, volume);
      found.push({
        tag,
        what,
        where,
        size,
        isCopy,
        remove: () => deleteVolume(cluster, usage, volume, policy),
      });
    } else if (volumes.some((other) => !other.isOffered && isSame(folder, other.folder))) {
      // A volume that has moved away from the NFS server and back has the same folder twice.
      found.push({
        tag,
        what,
        where: `${folder.host}, whose folder is in use and stays`,
        size: "-",
        isCopy,
        remove: release,
      });
    } else await addFolder(folder, what, isCopy, release);
  }
  for (const claim of usage.claims) {
    const tag = tagOfClaim(config, claim.metadata.namespace, claim.metadata.name);
    if (volumes.some(({ volume }) => claimOf(usage, volume) === claim) || !offers(tag)) continue;
    const remove = () => deleteClaim(cluster, usage, claim);
    found.push({ tag, what: labelOfTag(tag), where: "on no disk", size: "-", remove });
  }
  for (const folder of [...disks.folders, ...(await sharedFolders(context, search))]) {
    // A rebuild leaves the unfinished copy of a move without a claim, and no run continues it.
    const isGivenUp =
      folder.path.endsWith(`_${nameOfTag(folder.tag)}.incoming`) &&
      !usage.claims.some(({ metadata }) => folder.path.endsWith(`_${metadata.name}`));
    const isCopy = isGivenUp || folder.path.includes(".unused-");
    if (!volumes.some((one) => isSame(folder, one.folder)) && offers(folder.tag, isCopy))
      await addFolder(folder, `folder ${posix.basename(folder.path)}`, isCopy);
  }
  return found;
}
