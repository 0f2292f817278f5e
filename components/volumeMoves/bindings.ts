// The claim and the PersistentVolume that lead to a folder, as its provisioner would have made them.
import { posix } from "node:path";
import { appsNamespace } from "../../catalogue/network";
import type { Config } from "../../config/schema";
import { generationAnnotation, nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { checksum } from "../shared/checksum";
import { namespaceOf, type Volume } from "./claims";
import { type Folder, nameOfFolder } from "./folders";
import type { StorageClass } from "./lostNfs";
import { isDefault, isLocal, namedClassAnnotation } from "./plan";
import { placeHolding } from "./search";
import type { Suspect } from "./suspects";
import type { Binding } from "./switches";
import type { WantedVolume } from "./wanted";

const wantedClass = ({ storageClass }: WantedVolume, classes: readonly StorageClass[]) =>
  classes.find((one) => (storageClass ? one.metadata.name === storageClass : isDefault(one)));

/** Whether the stack file wants a volume on the kind of storage that has this folder. */
export function isOfKind(wanted: WantedVolume, folder: Folder, classes: readonly StorageClass[]) {
  if (folder.server !== undefined) return wanted.storageClass === nfsStorageClass;
  const found = wantedClass(wanted, classes);
  return wanted.storageClass !== nfsStorageClass && (found === undefined || isLocal(found));
}

function sourceOf({ storage: { nfs } }: Config, folder: Folder, name: string) {
  const { host = "", server, path } = folder;
  if (server === undefined) {
    const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const annotations = {
      "pv.kubernetes.io/provisioned-by": "rancher.io/local-path",
      "local.path.provisioner/selected-node": host,
    };
    return { annotations, spec: { local: { path }, nodeAffinity } };
  }
  const share = placeHolding(folder).path;
  const subDir = posix.relative(share, path);
  // See getVolumeIDFromNfsVol in csi-driver-nfs.
  const volumeHandle = [server, share.slice(1), subDir, name, "retain"].join("#");
  const volumeAttributes = { server, share, subDir, onDelete: "retain" };
  const csi = { driver: "nfs.csi.k8s.io", volumeHandle, volumeAttributes };
  const annotations = {
    "pv.kubernetes.io/provisioned-by": csi.driver,
    [generationAnnotation]: String(nfs?.generation ?? 1),
  };
  return { annotations, spec: { csi, mountOptions: nfs && [...nfs.mountOptions] } };
}

/**
 * @param folder unset: the claim gets a new, empty volume where the stack file wants it.
 * @param time tells the volume from an earlier one of the same folder.
 */
export function bindingTo(
  config: Config,
  { wanted, claim, isOnLostNfs }: Pick<Suspect, "wanted" | "claim" | "isOnLostNfs">,
  folder: Folder | undefined,
  classes: readonly StorageClass[],
  time: number,
): Binding {
  // The folder is taken as it is. An ordinary move then brings it to where it is wanted.
  const asItIs =
    folder?.server === undefined
      ? { ...wanted, storageClass: undefined, accessMode: "ReadWriteOnce" as const }
      : { ...wanted, storageClass: nfsStorageClass, accessMode: "ReadWriteMany" as const };
  const kind = folder === undefined || isOfKind(wanted, folder, classes) ? wanted : asItIs;
  const found = wantedClass(kind, classes);
  const kept = isOnLostNfs ? undefined : claim?.spec?.resources;
  const spec = {
    accessModes: [kind.accessMode],
    storageClassName: kind.storageClass ?? found?.metadata.name,
    resources: kept ?? { requests: { storage: wanted.size } },
  };
  const annotations = {
    ...claim?.metadata.annotations,
    "bramble.dev/moves-with": wanted.movesWith,
    // Pulumi does not notice that the claim is new, so it would not write this annotation again.
    "bramble.dev/backup": claim && wanted.isNotBackedUp ? "false" : undefined,
    [namedClassAnnotation]: kind.storageClass,
  };
  const labels = {
    "app.kubernetes.io/name": wanted.app,
    "app.kubernetes.io/part-of": appsNamespace,
  };
  const present = claim?.metadata ?? { name: wanted.name, namespace: appsNamespace, labels };
  const metadata = { ...present, annotations };
  const next = { claim: { metadata, spec }, policy: found?.reclaimPolicy };
  if (folder === undefined) return next;
  const name = `pvc-${checksum({ folder: nameOfFolder(folder), time: String(time) })}`;
  const source = sourceOf(config, folder, name);
  const volume: Volume = {
    metadata: { name, annotations: source.annotations },
    spec: {
      ...source.spec,
      accessModes: spec.accessModes,
      storageClassName: spec.storageClassName,
      capacity: spec.resources.requests,
      claimRef: { namespace: namespaceOf(next.claim), name: wanted.name },
    },
  };
  return { ...next, volume };
}
