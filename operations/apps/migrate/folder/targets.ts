// Finds the volumes and databases of an app in the cluster, and whose their files are.
import { posix } from "node:path";
import {
  type App,
  containersIn,
  type Controller,
  controllersOf,
  type Data,
  podTemplate,
  savedFolder,
  storageOf,
} from "../../../../components/updates/deployed";
import { stackWorkloads } from "../../../../components/workloads/workloads";
import type { Config } from "../../../../config/schema";
import { labelOf } from "../../backup";
import type { Target } from "./layout";
import type { Owner } from "./Transfer";

export interface Volume {
  readonly namespace: string;
  readonly claim: string;
  /** The folder of the claim that counts as the volume. */
  readonly subPath?: string | undefined;
}

export interface Destination extends Target {
  /** Unset for a volume without backups. */
  readonly data?: Data;
  /** Unset for a database. */
  readonly volume?: Volume;
  /** The apps that use it, the named one first. */
  readonly users: readonly App[];
}

/** The mounts of a volume in these apps, those that can write first. */
export function usesOf(apps: readonly App[], { namespace, claim, subPath = "" }: Volume) {
  const inController = (controller: Controller) => {
    const template = podTemplate(controller);
    const sources = template.spec?.volumes ?? [];
    return containersIn(template).flatMap((container) =>
      (container.volumeMounts ?? []).flatMap((mount) => {
        const source = sources.find(({ name }) => name === mount.name)?.persistentVolumeClaim;
        const folder = posix.relative(`/${subPath}`, `/${mount.subPath ?? ""}`);
        if (source?.claimName !== claim || folder.startsWith("..")) return [];
        const at = posix.resolve("/", mount.mountPath ?? "");
        return { controller, container, at, folder, isReadOnly: mount.readOnly === true };
      }),
    );
  };
  return controllersOf(apps)
    .filter(({ metadata }) => metadata.namespace === namespace)
    .flatMap(inController)
    .sort((one, other) => Number(one.isReadOnly) - Number(other.isReadOnly));
}

export type Use = ReturnType<typeof usesOf>[number];

/** The user of a container. Undefined if only its image knows. */
export function ownerOf({ controller, container }: Use): Owner | undefined {
  const pod = podTemplate(controller).spec?.securityContext;
  const { runAsUser, runAsGroup, fsGroup } = { ...pod, ...container.securityContext };
  if (runAsUser) return [runAsUser, fsGroup ?? runAsGroup ?? runAsUser];
  // Many images start as root, and change to the user in such a variable.
  const [user, group] = [/^(P|USER_|USERMAP_)UID$/, /^(P|USER_|USERMAP_)GID$/].map((pattern) =>
    Number(container.env?.find(({ name = "" }) => pattern.test(name))?.value),
  );
  return user ? [user, group !== undefined && group >= 0 ? group : user] : undefined;
}

export function destinationsOf(config: Config, app: App, apps: readonly App[]): Destination[] {
  const items = stackWorkloads(config).flatMap(({ backedUp }) => backedUp);
  const all = [...new Set([app, ...apps])];
  const ofVolume = (volume: Volume, data?: Data) => ({
    volume,
    mounts: usesOf([app], volume),
    users: all.filter(
      (one) => usesOf([one], volume).length > 0 || one.data.some((own) => own === data),
    ),
  });
  const backedUp = app.data.flatMap((data): Destination | [] => {
    const [item, saved] = [items.find(({ tag }) => tag === data.tag), savedFolder(data.cronJob)];
    if (item === undefined) return [];
    const label = labelOf(item);
    if (saved) {
      const volume = { ...saved, namespace: data.cronJob.metadata.namespace };
      return { ...ofVolume(volume, data), name: item.name, label, data, loadsDump: "dump" in item };
    }
    const dumpFile = item.tag.startsWith("postgres-") ? "database.dump" : "database.sql";
    const users = all.filter((one) => one.data.includes(data));
    return { name: item.tag, label, data, dumpFile, mounts: [], users };
  });
  const claims = app.controllers
    .flatMap((one) => storageOf(podTemplate(one)).folders.map(({ claim }) => claim))
    .filter((claim) => !backedUp.some(({ volume }) => volume?.claim === claim));
  const others = [...new Set(claims)].map((claim) => {
    // In a stack without backups, a volume has the name and the folder that it would have with them.
    const item = items
      .filter((one) => "claim" in one)
      .find((one) => one.app === app.name && one.claim === claim);
    const name = item?.name ?? claim;
    const volume = { namespace: app.namespace, claim, subPath: item?.folder };
    return { ...ofVolume(volume), name, label: `volume ${name}` };
  });
  return [...backedUp, ...others];
}
