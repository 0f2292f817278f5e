// What the restorer reads of Kubernetes objects. Node strips `import type`, so the pod needs neither.
import type { batch, core } from "@pulumi/kubernetes/types/output";
import type { Metadata, Sparse } from "../../cluster/objects";

export interface Stored {
  readonly metadata: Metadata & { readonly namespace: string };
}

export interface Container {
  readonly name: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts?: readonly { readonly name: string }[];
}

export interface PodSpec {
  readonly nodeName?: string;
  readonly volumes?: readonly { readonly name: string }[];
  readonly initContainers?: readonly Container[];
  readonly containers: readonly Container[];
}

type ContainerStatus = Sparse<core.v1.ContainerStatus> & {
  readonly state: Sparse<core.v1.ContainerState>;
};

export interface Pod extends Stored {
  readonly spec: PodSpec;
  readonly status: Sparse<Pick<core.v1.PodStatus, "phase" | "conditions">> & {
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

export interface Job extends Stored {
  readonly spec?: { readonly suspend?: boolean };
  readonly status?: Sparse<batch.v1.JobStatus>;
}

export interface CronJob extends Stored {
  readonly spec: {
    readonly jobTemplate: {
      readonly spec: {
        readonly template: {
          readonly metadata?: Pick<Metadata, "annotations">;
          readonly spec: PodSpec;
        };
      };
    };
  };
  readonly status?: { readonly lastSuccessfulTime?: string };
}

/** CloudNativePG's `Database` or `DatabaseRole`. */
export interface Database extends Stored {
  readonly status?: { readonly applied?: boolean; readonly message?: string };
}

/**
 * What the cluster remembers of its data, in a ConfigMap:
 *
 * - `first`: the keys were made with this cluster, so no earlier one has backups for it.
 * - `listed`: the `destinationAnnotation` with which all places have told their backups.
 * - `saved.<tag>`, `generation.<tag>`, `places.<tag>`: the newest backup, and the repositories with it.
 * - `made.<tag>`: the `Outcome` of a backup before an update, until the restorer has moved it into those keys.
 * - `emptied.<tag>`: the time of `apps restore --empty`, until the next backup or restore.
 * - `compared.<tag>`: whether a database is known not to be older than its newest backup.
 * - `forgotten`: changes whenever `apps delete --backups` has deleted backups.
 * - `stopped`, `stopped.<id>`: see stopped.ts.
 * - `history.<app>`: what a finished restore has left of the app's history; see changes/checkpoints.ts.
 * - `waits.<tag>`: why its data is not back yet. `restored.<tag>`: a `Restored`.
 */
export type Ledger = Readonly<Record<string, string | undefined>>;

export const ledgerName = "ledger";

export interface Kinds {
  pods: Pod;
  configmaps: Stored & { readonly data?: Ledger };
  jobs: Job;
  cronjobs: CronJob;
  databases: Database;
  databaseroles: Database;
}

const groups = {
  pods: "/api/v1",
  configmaps: "/api/v1",
  jobs: "/apis/batch/v1",
  cronjobs: "/apis/batch/v1",
  databases: "/apis/postgresql.cnpg.io/v1",
  databaseroles: "/apis/postgresql.cnpg.io/v1",
};

export function pathOf(kind: keyof Kinds, namespace: string, name?: string): string {
  return `${groups[kind]}/namespaces/${namespace}/${kind}${name === undefined ? "" : `/${name}`}`;
}

export const variableOf = ({ env = [] }: Container, name: string): string | undefined =>
  env.find((one) => one.name === name)?.value;

export const statusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
];

/** The variable by which an init container names the data that it waits for. */
export const gateVariable = "WAITS_FOR";

/** The annotation of a pod by which the restorer talks to such a container. */
export const gateAnnotation = (container: string): string => `bramble.dev/${container}`;

/** The init containers of a pod that have not found their data yet. */
export function closedGates(pod: Pod) {
  if (pod.metadata.deletionTimestamp || pod.status.phase === "Failed") return [];
  return (pod.spec.initContainers ?? []).flatMap((container) => {
    const { name } = container;
    const tag = variableOf(container, gateVariable);
    const { running, terminated } = statusesOf(pod).find((one) => one.name === name)?.state ?? {};
    if (tag === undefined || terminated?.exitCode === 0) return [];
    return [{ pod, name, tag, isRunning: running !== undefined }];
  });
}

/**
 * The database of MariaDB that a pod looks after and has not found yet, and since when it has looked.
 * See `watch` in container/mariadb.sh.
 */
export function missingDatabase({ metadata, spec, status }: Pod) {
  const tag = spec.containers[0] && variableOf(spec.containers[0], gateVariable);
  const { started, state } = status.containerStatuses?.[0] ?? {};
  if (tag === undefined || started || metadata.deletionTimestamp || status.phase === "Failed")
    return [];
  return [{ tag, since: Date.parse(state?.running?.startedAt ?? "") }];
}

/**
 * A locale that PostgreSQL does not have. With it CloudNativePG manages a database but cannot create
 * it empty, and the status of the `Database` tells that it is missing.
 */
export const withheld = "waits-for-its-data";

export const isDatabaseTag = (tag: string): boolean => /^(postgres|mariadb)-[^.]+$/.test(tag);

export const databaseTag = (database: string, server = "postgres"): string =>
  `${server}-${database}`;
