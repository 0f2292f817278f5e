import { isDeepStrictEqual } from "node:util";
import { emptyStarts } from "../../components/dataChecks/emptyStarts";
import type { Controller } from "../../components/updates/deployed";
import type { Config } from "../../config/schema";
import { textsAt } from "../../components/namespace/rights";
import { canonicalCidr } from "../../config/values/addresses";
import { manualPage } from "../../config/problems/manual";
import type { Plan, PlannedResource } from "./plan";
import type { ChangedValue } from "./flatten";

// This file reads only the types, inputs and options of the resources in two plans. It does not
// predict what a script does to a host or to data: the script itself decides that.

/** Inputs that force the replacement of a resource when they change. */
interface ReplacingInputs {
  readonly type: RegExp;
  /** Input paths in the format of `flatten`. */
  readonly inputs: RegExp;
}

/**
 * Replacements that are known without asking a provider. Anything missing here is shown as an
 * in-place update; only the preview of the Pulumi engine is authoritative.
 *
 * @see https://github.com/pulumi/pulumi-kubernetes/blob/master/provider/pkg/provider/force_new_properties.go
 */
const replacingInputs: readonly ReplacingInputs[] = [
  { type: /^random:/, inputs: /./ },
  { type: /^tls:/, inputs: /./ },
  { type: /^command:/, inputs: /^triggers/ },
  { type: /^kubernetes:/, inputs: /^(apiVersion|kind|metadata\.(name|namespace))$/ },
  { type: /^kubernetes:apps\/v1:(Deployment|DaemonSet)$/, inputs: /^spec\.selector/ },
  {
    type: /^kubernetes:apps\/v1:StatefulSet$/,
    inputs: /^spec\.(selector|serviceName|podManagementPolicy|volumeClaimTemplates)/,
  },
  { type: /^kubernetes:batch\/v1:Job$/, inputs: /^spec\.(template|selector|completions)/ },
  {
    type: /^kubernetes:core\/v1:PersistentVolumeClaim(Patch)?$/,
    inputs: /^spec\.(accessModes|storageClassName|volumeName|selector|volumeMode)/,
  },
  { type: /^kubernetes:core\/v1:Secret$/, inputs: /^type$/ },
  { type: /^kubernetes:storage.k8s.io\/v1:StorageClass$/, inputs: /^(provisioner|parameters)/ },
  { type: /^kubernetes:rbac.*:(Cluster)?RoleBinding$/, inputs: /^roleRef/ },
  { type: /^kubernetes:helm.sh\/v3:Release$/, inputs: /^(name|namespace)$/ },
  { type: /^pulumi:providers:kubernetes$/, inputs: /^clusterIdentifier$/ },
];

/** Whether a change of this input is known to replace the resource. */
export function replaces({ type, replaceOnChanges = [] }: PlannedResource, path: string): boolean {
  return (
    replaceOnChanges.some((one) => `${path.replaceAll("[", ".[")}.`.startsWith(`${one}.`)) ||
    replacingInputs.some((row) => row.type.test(type) && row.inputs.test(path))
  );
}

/**
 * Returns the last word of `k3s.sh converge`: a digest of the version and the files that k3s runs
 * with.
 */
const revisionOfK3s = (command: unknown): string | undefined =>
  /\/k3s\.sh converge .* (\S+)$/.exec(String(command))?.[1];

/**
 * Names what a changed input restarts: the pods of a workload, or k3s on a host. Undefined if nothing
 * is known to restart; charts decide about their pods themselves.
 */
export function restartBy(
  { type, name, parent }: PlannedResource,
  { path, from, to }: ChangedValue,
): string | undefined {
  if (type.startsWith("kubernetes:apps/v1:") && path.startsWith("spec.template.")) return name;
  const isOfK3s = path === "create" && revisionOfK3s(from) !== revisionOfK3s(to);
  return isOfK3s ? `k3s on ${parent?.split("::").at(-1) ?? name}` : undefined;
}

/** Settings that k3s cannot change in an existing cluster, by their key in its config file. */
const constantRanges = { "cluster-cidr": "k3s.clusterCidr", "service-cidr": "k3s.serviceCidr" };

/**
 * Describes the changes that need a new cluster.
 *
 * @see https://github.com/k3s-io/k3s/issues/3967
 */
export function refusalsOf(before: Plan, after: Plan): string[] {
  return Object.entries(constantRanges).flatMap(([key, path]) => {
    const line = new RegExp(String.raw`^"?${key}"?: "?([\d./]+)`, "m");
    const [from, to] = [before, after].map(
      ({ resources }) =>
        resources.flatMap(({ inputs: { stdin } }) =>
          typeof stdin === "string" ? (line.exec(stdin)?.[1] ?? []) : [],
        )[0],
    );
    if (!from || !to || canonicalCidr(from) === canonicalCidr(to)) return [];
    return `${path}: ${from} becomes ${to}, which a running cluster cannot take: keep the range that it has, or rebuild it (${manualPage("runbooks/rebuild.md")})`;
  });
}

/** What `pulumi up` would refuse because an app would start empty, if `before` is deployed. */
export function emptyStartsAfter(before: Plan, config: Config): string[] {
  const objects = (kind: string) =>
    before.resources
      .filter(({ type, inputs }) => type.endsWith(kind) && inputs["spec"] !== undefined)
      .map(({ inputs }) => inputs as Partial<Controller> as Controller);
  const lines = emptyStarts(config, {
    deployments: objects(":Deployment"),
    cronJobs: objects(":CronJob"),
    claims: objects(":PersistentVolumeClaimPatch"),
    inPostgres: objects(":Database"),
  });
  return lines.map((line) => line.replace(/^bramble:/, ""));
}

/**
 * Whether a removed resource's claim is taken over by an added resource. That happens when an app's
 * volume gets a `name`.
 */
export function isTakenOver(gone: PlannedResource, added: readonly PlannedResource[]): boolean {
  const claimOf = ({ type, inputs }: PlannedResource) => [
    type,
    ...["namespace", "name"].map((key) => textsAt(inputs, `metadata.${key}`)),
  ];
  return (
    gone.type.endsWith(":PersistentVolumeClaimPatch") &&
    added.some((one) => isDeepStrictEqual(claimOf(one), claimOf(gone)))
  );
}
