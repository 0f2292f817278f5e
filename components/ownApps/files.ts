import { posix } from "node:path";
import type { core } from "@pulumi/kubernetes/types/input";
import { type ContainerConfig, secretVariables } from "../../config/apps/container";
import type { NamedContainer } from "../../config/apps/schema";
import { filesFolder, folderOf } from "../../config/apps/volumes";
import { checksum } from "../shared/checksum";
import type { OwnVolume } from "./volumes";
import { fileKey } from "../app/renderPod";
import type { MountedVolume, Texts } from "../app/spec";

/** Key of a container's variable in the app's Secret. */
export const secretKey = (sidecar: string | undefined, variable: string): string =>
  sidecar === undefined ? variable : `${sidecar}-${variable}`;

/**
 * Key of a file in the app's ConfigMap or Secret. It cannot collide with a {@link secretKey}:
 * variable names have no dash, and container names no dot.
 */
const keyOf = (sidecar: string | undefined, path: string): string =>
  `file-${checksum({ sidecar: sidecar ?? "", path })}.${posix
    .basename(path)
    .replaceAll(/[^\w.-]/g, "_")
    .slice(-100)}`;

/** An entry of an app's Secret that comes from the encrypted config. */
export interface SecretEntry {
  /** Key in the Secret. */
  readonly key: string;
  readonly configKey: string;
  readonly isBase64?: boolean;
}

export function secretEntries(containers: readonly NamedContainer[]): SecretEntry[] {
  return containers.flatMap(([sidecar, container]) => [
    ...Object.entries(secretVariables(container)).map(([variable, configKey]) => ({
      key: secretKey(sidecar, variable),
      configKey,
    })),
    ...Object.entries(container.files).flatMap(([path, file]) =>
      typeof file === "string" || !("secret" in file)
        ? []
        : { key: keyOf(sidecar, path), configKey: file.secret, isBase64: file.base64 },
    ),
  ]);
}

/**
 * The files of the main container that fit `AppSpec.files`: plain text with a simple, unique path.
 */
export function plainFiles({ files }: ContainerConfig): Texts {
  const paths = Object.keys(files);
  return Object.fromEntries(
    Object.entries(files).flatMap(([path, file]) =>
      typeof file === "string" &&
      /^[\w./-]{1,250}$/.test(path) &&
      paths.find((other) => fileKey(other) === fileKey(path)) === path
        ? [[path, file]]
        : [],
    ),
  );
}

/** A writable file. It is copied to a volume unless it already exists there. */
export interface WritableFile {
  readonly source: core.v1.Volume;
  readonly key: string;
  readonly target: core.v1.Volume;
  /** Path of the file in the target volume. */
  readonly path: string;
  readonly executable: boolean;
}

/**
 * The files of a container except {@link plainFiles}: their ConfigMap data, their mounts, and the
 * writable files that {@link fileWriter} creates.
 */
export function ownFiles(
  app: string,
  sidecar: string | undefined,
  container: ContainerConfig,
  volumes: readonly OwnVolume[],
) {
  const plain = sidecar === undefined ? plainFiles(container) : {};
  const data: Record<string, string> = {};
  const mounted: MountedVolume[] = [];
  const writable: WritableFile[] = [];
  for (const [mountPath, given] of Object.entries(container.files)) {
    if (mountPath in plain) continue;
    const file =
      typeof given === "string" ? { text: given, executable: false, writable: false } : given;
    const { executable } = file;
    const key = keyOf(sidecar, mountPath);
    const [kind, defaultMode] = executable ? ["programs", 0o555] : ["texts", 0o444];
    const source =
      "text" in file
        ? { name: kind, configMap: { name: app, defaultMode } }
        : { name: `secret-${kind}`, secret: { secretName: app, defaultMode } };
    if ("text" in file) data[key] = file.text;
    const folder = folderOf(container, mountPath);
    const targetVolume = volumes.find(({ of }) => of.mountPath === (folder ?? filesFolder));
    if (!file.writable || targetVolume === undefined) {
      mounted.push({ volume: source, mount: { mountPath, subPath: key, readOnly: true } });
      continue;
    }
    const path = posix.join(
      targetVolume.of.volume.subPath ?? "",
      posix.relative(folder ?? "/", mountPath),
    );
    writable.push({ source, key, target: targetVolume.volume, path, executable });
    mounted.push({ volume: source });
    if (folder === undefined)
      mounted.push({ volume: targetVolume.volume, mount: { mountPath, subPath: path } });
  }
  return { data, mounted, writable };
}
