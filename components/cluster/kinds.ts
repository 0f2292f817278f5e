// The objects of a namespace as the API returns them, and their paths. The restorer runs this file as
// it is, so it imports only types.
import type { batch, core } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../shared/sparse";
import type { Metadata } from "./objects";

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
  readonly affinity?: object | undefined;
  readonly tolerations?: readonly object[] | undefined;
  readonly volumes?: readonly {
    readonly name: string;
    readonly persistentVolumeClaim?: { readonly claimName?: string };
  }[];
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
  readonly spec?: Sparse<Pick<batch.v1.JobSpec, "suspend" | "backoffLimit">>;
  readonly status?: Sparse<batch.v1.JobStatus>;
}

export interface CronJob extends Stored {
  readonly spec: {
    readonly suspend?: boolean;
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

export interface Claim extends Stored {
  readonly spec?: { readonly volumeName?: string };
  readonly status?: { readonly phase?: string };
}

/** CloudNativePG's `Database` or `DatabaseRole`. */
export interface Database extends Stored {
  readonly status?: { readonly applied?: boolean; readonly message?: string };
}

export interface Kinds {
  pods: Pod;
  configmaps: Stored & { readonly data?: Readonly<Record<string, string | undefined>> };
  persistentvolumeclaims: Claim;
  jobs: Job;
  cronjobs: CronJob;
  databases: Database;
  databaseroles: Database;
}

const groups = {
  pods: "/api/v1",
  configmaps: "/api/v1",
  persistentvolumeclaims: "/api/v1",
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
