import type { StoredObject } from "../../../components/cluster/objects";
import { storeStatus } from "../../../components/backup/keeperRoom";
import { z } from "zod";
import { jsonAs } from "../../../config/read/parseQuietly";

const objectList = z
  .object({ items: z.array(z.custom<StoredObject>()) })
  .transform(({ items }) => items);

export const member = z.object({
  /** Node name. */
  name: z.string(),
  voter: z.boolean(),
  healthy: z.boolean(),
});

/** A revision of a Helm release, from the metadata of the Secret that Helm keeps it in. */
export const releaseRevision = z.object({
  namespace: z.string(),
  created: z.string(),
  labels: z.object({
    name: z.string().default(""),
    status: z.string().default(""),
    version: z.coerce.number().catch(0),
  }),
});

/** The output of inspect.sh. Null means unknown on this host. */
const hostFacts = z.object({
  /** Start and end of the inspection by the host's clock, in epoch seconds. */
  started: z.number(),
  ended: z.number(),
  /** The systemd service of k3s. */
  service: z
    .object({ unit: z.string(), state: z.string(), restarts: z.number().nullable() })
    .nullable(),
  /** Servers only, and only if objects were requested. */
  etcd: z
    .object({
      members: z.array(member),
      leader: z.boolean(),
      bytes: z.number().nullable(),
      quota: z.number().nullable(),
      /**
       * Histogram of synchronous writes since start: count of writes that took at most `seconds`;
       * null means all writes.
       */
      writes: z.array(z.object({ seconds: z.number().nullable(), count: z.number() })),
    })
    .nullish(),
  /** Null if the API server does not answer. */
  objects: objectList.nullish(),
  certificates: z.array(z.object({ path: z.string(), end: z.number() })).nullish(),
  filesystems: z
    .array(
      z.object({
        mount: z.string(),
        sizeKb: z.number(),
        freeKb: z.number(),
        /** 0 if the file system has no fixed number of inodes. */
        inodes: z.number(),
        freeInodes: z.number(),
        readOnly: z.boolean(),
        /** Errors recorded by ext4 in the file system. */
        errors: z.number().nullable(),
      }),
    )
    .nullish(),
  /**
   * The disk that holds k3s: `sd`, `ssd`, `hdd` or `virtual`. `life` is the used lifetime in
   * tenths.
   */
  disk: z.object({ kind: z.string(), life: z.number().nullable() }).nullish(),
  /** Volumes and what Bramble keeps aside, once the disk fills. `kb` is null if it took too long. */
  folders: z.array(z.object({ path: z.string(), kb: z.number().nullable() })).nullish(),
  /** The backups that this host keeps. */
  store: storeStatus.nullish(),
  /** The databases that restores have left in PostgreSQL. */
  asideDatabases: z.array(z.object({ name: z.string(), kb: z.number() })).nullish(),
  memory: z.object({ totalKb: z.number(), availableKb: z.number() }).nullish(),
  board: z
    .object({
      milliCelsius: z.number().nullable(),
      /** Bits of `vcgencmd get_throttled`. */
      throttled: z.number().nullable(),
    })
    .nullish(),
  /** The DNS servers that the host asks. */
  resolvers: z.array(z.string()).nullish(),
  rebootReason: z.string().nullish(),
  /** The reason, if the UPS does not answer at present. */
  silentUps: z.string().nullish(),
  /** Whether this host holds the virtual IP, and whether the API server answers there. */
  virtualIp: z.object({ held: z.boolean(), answers: z.boolean() }).nullish(),
  /** Time of the newest etcd snapshot, in epoch seconds. */
  newestSnapshot: z.number().nullish(),
  /** Events for pods that could not be created. */
  failedCreations: objectList.nullish(),
  releases: z.array(releaseRevision).nullish(),
  /** The ConfigMaps that are named like the restorer's ledger. */
  ledgers: objectList.nullish(),
  /** The last day's lines about locked accounts in the log of the login page. */
  loginLog: z.array(z.string()).nullish(),
  /** The result of each check, in the order in which the checks were sent. */
  checks: z
    .array(
      z.object({
        /** 0: no changes; 10: changes found; any other code: the check failed. */
        code: z.number(),
        changes: z.array(z.object({ what: z.string(), found: z.string(), wanted: z.string() })),
        output: z.string(),
      }),
    )
    .nullish(),
  /** The output of drift-cluster.sh. */
  compared: z.unknown().optional(),
});

export type HostFacts = z.output<typeof hostFacts>;

/** Parses the output of inspect.sh; undefined if it is incomplete. */
export function parseFacts(output: string): HostFacts | undefined {
  return jsonAs(hostFacts, output);
}
