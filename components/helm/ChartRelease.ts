import { Job } from "@pulumi/kubernetes/batch/v1";
import { ConfigMap, Secret, ServiceAccount } from "@pulumi/kubernetes/core/v1";
import { Release } from "@pulumi/kubernetes/helm/v3/release";
import { ClusterRole, ClusterRoleBinding } from "@pulumi/kubernetes/rbac/v1";
import * as pulumi from "@pulumi/pulumi";
import { type ChartRow, releaseName } from "../../catalogue/charts";
import type { GuardSettings } from "../namespace/renderGuard";
import { createNamespace } from "../namespace/createNamespace";
import { inheritOptions } from "../options";
import { createGuard } from "../namespace/createGuard";
import { awaitRelease } from "../cluster/ClusterProvider";
import { chartReference } from "./chartReference";
import { mergeValues } from "./mergeValues";
import {
  type DefinitionsSettings,
  renderDefinitionsAccount,
  renderDefinitionsBinding,
  renderDefinitionsConfigMap,
  renderDefinitionsJob,
  renderDefinitionsRole,
} from "./renderDefinitionsJob";
import type { Backups } from "../backup/AppBackups";

/** A Secret that a chart refers to by name. */
export interface ReleaseSecret {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly stringData: Readonly<Record<string, pulumi.Input<string>>>;
}

export interface ChartReleaseArgs {
  readonly row: ChartRow;
  /** Chart values. Must not contain secrets, because `helm get values` shows them. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Secrets that the values refer to, created before the release. */
  readonly secrets?: readonly ReleaseSecret[];
  /** See {@link chartReference}. */
  readonly mirror?: string | undefined;
  /** Network policies and quotas for its namespace. Default: none. */
  readonly guards?: GuardSettings | undefined;
  /** Backs up what its namespace has. Default: nothing. */
  readonly backups?: Backups;
  /** What only the release needs. Its namespace and CRDs are made meanwhile. */
  readonly needs?: readonly pulumi.Resource[] | undefined;
  /** Helm's timeout in seconds. Default: 900, because image pulls are slow on a Pi. */
  readonly timeoutSeconds?: number;
}

/**
 * A Helm chart in its own namespace. All Helm releases are created here.
 *
 * It uses `Release` because that runs chart hooks, which kube-prometheus-stack, cert-manager and
 * Argo CD need. It is ready when all pods of the release are ready.
 *
 * @see https://www.pulumi.com/registry/packages/kubernetes/api-docs/helm/v3/release/
 */
export class ChartRelease extends pulumi.ComponentResource {
  readonly row: ChartRow;
  readonly release: Release;

  constructor(name: string, args: ChartReleaseArgs, opts: pulumi.ResourceOptions) {
    super("bramble:helm:ChartRelease", name, {}, opts);
    this.row = args.row;

    const namespace = createNamespace(
      args.row.namespace,
      args.row.podSecurity,
      inheritOptions(this, opts),
      args.row.keepsData,
    );
    const guard =
      args.guards === undefined
        ? []
        : createGuard(args.row.namespace, args.guards, inheritOptions(this, opts, [namespace]));
    const secrets = (args.secrets ?? []).map((secret) =>
      this.createSecret(secret, namespace, opts),
    );
    const backups = args.backups?.protect(args.row.namespace, [namespace, ...guard]) ?? [];
    const { crds } = args.row;
    const definitions =
      crds.from === "directory"
        ? [
            new DefinitionsJob(
              `${name}-definitions`,
              { row: args.row, definitions: crds.definitions, mirror: args.mirror },
              inheritOptions(this, opts, [namespace, ...guard]),
            ),
          ]
        : [];

    this.release = new Release(
      name,
      {
        ...chartReference(args.row, args.mirror),
        name: releaseName(args.row),
        namespace: args.row.namespace,
        createNamespace: false,
        values: mergeValues(
          { ...args.values, ...(crds.from === "hook" && crds.values) },
          args.row.values ?? {},
        ),
        timeout: args.timeoutSeconds ?? 900,
        waitForJobs: true,
        cleanupOnFail: true,
        maxHistory: 5,
      },
      {
        ...inheritOptions(this, opts, [
          namespace,
          ...guard,
          ...secrets,
          ...backups,
          ...definitions,
          ...(args.needs ?? []),
        ]),
        replaceOnChanges: (args.row.fixedValues ?? []).map((path) => `values.${path}`),
        deleteBeforeReplace: true,
      },
    );
    awaitRelease(this.release.status, opts);
    this.registerOutputs({});
  }

  private createSecret(
    { name, labels, stringData }: ReleaseSecret,
    namespace: pulumi.Resource,
    opts: pulumi.ResourceOptions,
  ): Secret {
    return new Secret(
      name,
      {
        metadata: { name, namespace: this.row.namespace, ...(labels && { labels: { ...labels } }) },
        stringData: { ...stringData },
      },
      inheritOptions(this, opts, [namespace]),
    );
  }
}

/**
 * Applies the CRDs from a chart's `crds/` directory when it is installed and whenever its version
 * changes. Helm itself never upgrades them. Ready when the CRDs exist.
 */
class DefinitionsJob extends pulumi.ComponentResource {
  constructor(name: string, settings: DefinitionsSettings, opts: pulumi.ResourceOptions) {
    super("bramble:helm:DefinitionsJob", name, {}, opts);
    const options = inheritOptions(this, opts);
    const account = new ServiceAccount(name, renderDefinitionsAccount(settings), options);
    const files = new ConfigMap(name, renderDefinitionsConfigMap(settings), options);
    const role = new ClusterRole(name, renderDefinitionsRole(settings), options);
    const binding = new ClusterRoleBinding(
      name,
      renderDefinitionsBinding(settings),
      inheritOptions(this, opts, [role, account]),
    );
    new Job(
      name,
      renderDefinitionsJob(settings),
      inheritOptions(this, opts, [account, files, binding]),
    );
    this.registerOutputs({});
  }
}
