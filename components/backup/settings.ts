import type { core } from "@pulumi/kubernetes/types/input";
import type { Image } from "../../catalogue/images";
import type { DatabaseServer } from "../../catalogue/services";
import { checksum } from "../shared/checksum";
import type { AppSpec, Texts } from "../app/spec";
import type { Repository } from "./repository";

/** Something of an app that has a backup job of its own. */
interface BackedUp {
  readonly app: string;
  /** Other apps that use it. */
  readonly sharedWith?: readonly string[];
  /** Its name, unique in its namespace. */
  readonly name: string;
  /** restic's tag for its copies. */
  readonly tag: string;
  /** `hourly`, `daily`, or a cron schedule. Default: `daily`. */
  readonly schedule?: string | undefined;
}

/** How the database server in a volume is dumped and loaded; see container/dump.sh. */
export interface Dump {
  /** The app that has the server, and the name of the server's container. */
  readonly spec: AppSpec;
  readonly container: string;
  readonly save: readonly string[];
  readonly load: readonly string[];
  readonly variables: Texts;
  readonly isDisabled: boolean;
  /** That of its host, if it listens there. */
  readonly address: string | undefined;
}

/** A volume with files of an app. */
export interface BackedUpVolume extends BackedUp {
  readonly claim: string;
  /** Directory in the claim. Default: all of it. */
  readonly folder?: string | undefined;
  /** User that owns the files. 0 can read those of any user, but not on an NFS server. */
  readonly user: number;
  /** Group of the volume, as in the app's pod. */
  readonly fsGroup: number;
  /** Labels of the pods that use it. Unset if it is on one node's disk, where they run anyway. */
  readonly users?: Readonly<Record<string, string>> | undefined;
  /** Where its apps may run. The first pod that mounts a new volume decides on which host it is. */
  readonly placement?: Pick<core.v1.PodSpec, "nodeSelector" | "tolerations">;
  /** restic patterns of what is not saved, relative to the volume. */
  readonly excluded?: readonly string[];
  /** Names in the volume that are no data: the app's pod writes them before its gate. */
  readonly ignored?: readonly string[];
  /** A dump is saved in place of the files of the server that runs on it. */
  readonly dump?: Dump;
  /** All its apps are disabled, so nothing asks for its data if it is lost. */
  readonly isUnused?: true;
  /** Valkey's address and the Secret with its password: it is asked to write its data first. */
  readonly valkey?: { readonly host: string; readonly secret: string };
}

/** A database of an app. */
export interface BackedUpDatabase extends BackedUp {
  readonly server: DatabaseServer;
  /** Image with a client that is not older than the server. */
  readonly image: Image;
  readonly extensions: readonly string[];
}

/** All objects of the cluster. */
type BackedUpObjects = BackedUp;

/** All apps that use a volume or a database. */
export const appsOf = ({ app, sharedWith = [] }: BackedUp): string[] => [app, ...sharedWith];

/** Settings for the backups of one namespace. */
export interface AppBackupSettings {
  /** What is backed up, in the order of the backups. */
  readonly backedUp: readonly (BackedUpVolume | BackedUpDatabase | BackedUpObjects)[];
  readonly namespace: string;
  /** Number of backups that start before the first of these. */
  readonly turn: number;
  /** Cluster name, used in the path of the repository. */
  readonly cluster: string;
  readonly repository: Repository;
  /** Whether the repository is on a host of the cluster, whose disk it must not fill. */
  readonly isOnHost: boolean;
  /** Changes when a host that keeps the repository is rebuilt. */
  readonly disks: string;
  /**
   * Rotation of the repository's password. Previous passwords remain available until the
   * repository uses the current one.
   */
  readonly rotation: number;
  /** Hour of the first backup. */
  readonly hour: number;
  readonly timeZone: string;
  readonly keep: { readonly daily: number; readonly weekly: number; readonly monthly: number };
  /** User and group that write to an NFS export. */
  readonly userId: number;
  readonly groupId: number;
}

/** Name of the objects that all backup jobs share. */
export const sharedName = "app-backups";

/** Kubernetes allows 63 characters for a Job, which gets the time of its start as well. */
const longestName = 50;

/** Name of the job that backs up a volume or a database. */
export function backupJobName(thing: string): string {
  const name = `backup-${thing}`;
  if (name.length <= longestName) return name;
  return `${name.slice(0, longestName - 9)}-${checksum({ name }).slice(0, 8)}`;
}

/** Name of the weekly job that loads the dump of a volume. */
export const trialJobName = (volume: string): string =>
  backupJobName(volume).replace("backup-", "verify-");

/** The dumps that such a job loads. The backups of a disabled app have its files instead. */
export const triedDumps = ({ backedUp }: AppBackupSettings) =>
  backedUp.flatMap((volume) =>
    "claim" in volume && volume.dump?.isDisabled === false ? { volume, dump: volume.dump } : [],
  );

/** Time for a copy. The first one of many photos takes a night. */
export const copySeconds = 8 * 3600;

/** A claim that the stack file asks for. */
export interface WantedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly size: string;
  readonly storageClass?: string | undefined;
  /** Where the stack file has its size. */
  readonly path: string;
  /** Where the stack file has its class. Unset: the class is not compared. */
  readonly classPath?: string;
  /** The host that one of its apps has to run on, and where the stack file says so. */
  readonly node?: { readonly name: string; readonly path: string } | undefined;
}
