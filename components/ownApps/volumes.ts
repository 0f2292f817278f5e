import type { core } from "@pulumi/kubernetes/types/input";
import { type ContainerConfig, deviceOf } from "../../config/apps/container";
import type { Mount, OwnClaim } from "../../config/apps/volumes";
import { linkedPath, withSubPath } from "../../config/hostFolders";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { checksum } from "../shared/checksum";
import type { ClaimSpec, MountedVolume } from "../app/spec";

export function claimSpec({ claim, size, volume, movesWith }: OwnClaim): ClaimSpec {
  return {
    name: claim,
    size,
    storageClass: volume.storageClass ?? (volume.shared ? nfsStorageClass : undefined),
    accessMode: volume.shared ? "ReadWriteMany" : "ReadWriteOnce",
    ...(!volume.shared && { movesWith }),
    ...(!volume.backup && { isNotBackedUp: true }),
  };
}

/**
 * The source of a volume. Existing NFS and host folders are mounted without a claim, so Kubernetes
 * neither deletes them nor changes their owner. Their `subPath` is appended to the path, because
 * the kubelet would create a missing `subPath`.
 */
function sourceOf(
  { volume, claim }: Mount,
  library = "",
  hasLinks = false,
): Omit<core.v1.Volume, "name"> {
  const { nfs = library, hostPath, type, tmpfs, subPath, readOnly } = volume;
  if (claim !== undefined) return { persistentVolumeClaim: { claimName: claim } };
  if (tmpfs !== undefined) return { emptyDir: { medium: "Memory", sizeLimit: tmpfs } };
  if (hostPath !== undefined)
    return {
      hostPath: { path: hasLinks ? linkedPath(volume) : withSubPath(hostPath, subPath), type },
    };
  const [server = "", path = ""] = nfs.split(/:(.*)/s);
  return { nfs: { server, path: withSubPath(path, subPath), ...(readOnly && { readOnly }) } };
}

/** An entry of `volumes` in the pod. */
export interface OwnVolume extends Required<MountedVolume> {
  readonly of: Mount;
}

/**
 * The volumes of an app's containers. A claim is in the pod once, however often it is mounted.
 *
 * @param library the media stack's library, as `<server>:<path>`.
 * @param hasLinks whether the hosts are Bramble's, which have a link for each folder.
 */
export function ownVolumes(
  mounts: readonly Mount[],
  library: string | undefined,
  hasLinks?: boolean,
): OwnVolume[] {
  return mounts.map((of, index) => {
    const { claim, mountPath, volume } = of;
    const first = claim === undefined ? index : mounts.findIndex((one) => one.claim === claim);
    const subPath = claim === undefined ? undefined : volume.subPath;
    return {
      of,
      volume: { name: `data-${first}`, ...sourceOf(of, library, hasLinks) },
      mount: { mountPath, ...(subPath && { subPath }), ...(volume.readOnly && { readOnly: true }) },
    };
  });
}

export function deviceVolumes({ devices }: ContainerConfig): MountedVolume[] {
  return devices.map(deviceOf).map(({ onHost: path, inApp }) => ({
    volume: {
      name: `device-${checksum({ path }).slice(0, 8)}`,
      // Without a type, a device that is not plugged in would be replaced by an empty folder.
      hostPath: { path, type: deviceType(path) },
    },
    mount: { mountPath: inApp },
  }));
}

function deviceType(path: string): string {
  if (
    /^\/dev\/(dri|snd|dvb(\/adapter\d+)?|input|serial(\/by-\w+)?|bus(\/usb(\/\d+)?)?)\/?$/.test(
      path,
    )
  ) {
    return "Directory";
  }
  return /^\/dev\/(sd[a-z]|sr\d|nvme\d+n|mmcblk|loop\d|disk\/|mapper\/|vd[a-z]|md\d|cdrom|dvd)/.test(
    path,
  )
    ? "BlockDevice"
    : "CharDevice";
}
