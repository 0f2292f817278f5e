import { isDeepStrictEqual } from "node:util";
import { networkNamespace } from "../../components/app/ownAppSpec";
import { textsAt } from "../../components/namespace/rights";
import { parseRange } from "../../config/addresses";
import type { Plan, PlannedResource } from "./plan";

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
export function replaces(type: string, path: string): boolean {
  return replacingInputs.some((row) => row.type.test(type) && row.inputs.test(path));
}

const versionOfK3s = (command: unknown): string | undefined =>
  /\/k3s\.sh converge .*--version (\S+)/.exec(String(command))?.[1];

/**
 * Names what a changed input restarts: the pods of a workload, or k3s on a host. Undefined if nothing
 * is known to restart; charts decide about their pods themselves.
 */
export function restartBy(
  { type, name, parent, inputs }: PlannedResource,
  { path, from, to }: { readonly path: string; readonly from: unknown; readonly to: unknown },
): string | undefined {
  if (type.startsWith("kubernetes:apps/v1:") && path.startsWith("spec.template.")) return name;
  const isFileOfK3s =
    path === "stdin" && String(inputs["create"]).includes(" --path /etc/bramble/k3s/");
  const isUpgrade = path === "create" && versionOfK3s(from) !== versionOfK3s(to);
  return isFileOfK3s || isUpgrade ? `k3s on ${parent?.split("::").at(-1) ?? name}` : undefined;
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
    if (!from || !to || isDeepStrictEqual(parseRange(from), parseRange(to))) return [];
    return `${path}: ${from} becomes ${to}, which a running cluster cannot take: keep the range that it has, or rebuild it (docs/runbooks/rebuild.md)`;
  });
}

/** What is lost when a resource is removed or replaced. */
interface Loss {
  readonly type: RegExp;
  /** Whether it applies to removal, replacement or both. */
  readonly when: readonly ("removed" | "replaced")[];
  /** Completes the sentence "<name>: …". */
  readonly what: (resource: PlannedResource) => string;
}

const both = ["removed", "replaced"] as const;

const losses: readonly Loss[] = [
  {
    type: /^kubernetes:core\/v1:Namespace$/,
    when: both,
    what: () => "the namespace goes with everything in it, claims included",
  },
  {
    type: /^kubernetes:core\/v1:PersistentVolumeClaim$/,
    when: ["removed"],
    what: () =>
      "nothing keeps this claim any more; a claim of the media stack stays in the cluster unless its namespace goes",
  },
  {
    type: /^kubernetes:core\/v1:PersistentVolumeClaimPatch$/,
    when: ["removed"],
    what: () => "the volume stays, but no app uses it and nothing backs it up any more",
  },
  {
    type: /^kubernetes:core\/v1:PersistentVolumeClaim(Patch)?$/,
    when: ["replaced"],
    what: () => "a claim cannot be changed in this way: a new one would be empty",
  },
  {
    type: /^bramble:host:Host$/,
    when: ["removed"],
    what: () => "the host leaves the cluster, and what lies on its disk is not moved",
  },
  {
    type: /^kubernetes:helm.sh\/v3:Release$/,
    when: both,
    what: () => "the release is uninstalled; what it stored goes where its claims go",
  },
  {
    type: /^random:/,
    when: ["replaced"],
    what: () => "the value is generated anew, and whatever used the old one has to follow",
  },
  {
    type: /^tls:index\/privateKey:PrivateKey$/,
    when: both,
    what: () => "the key is gone, and what it opened or signed with it",
  },
];

/** Whether a kept claim only passes to another resource, as when its volume gets a `name`. */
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

/** The namespace of a network holds only names. */
const isOfNetwork = ({ urn }: PlannedResource): boolean =>
  urn.includes(`:OwnApps$kubernetes:core/v1:Namespace::${networkNamespace("")}`);

/** Describes what a change would destroy; undefined if nothing is lost. */
export function lossOf(
  resource: PlannedResource,
  change: "removed" | "replaced",
): string | undefined {
  if (isOfNetwork(resource)) return undefined;
  const found = losses.find(({ type, when }) => type.test(resource.type) && when.includes(change));
  return found === undefined ? undefined : `${resource.name}: ${found.what(resource)}`;
}
