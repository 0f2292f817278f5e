import type { HostConfig } from "../../config/schema";
import type { ClusterNode } from "../lib/inspect/inspect";
import { type Fields, isFields } from "../lib/program/values";
import { changedValues } from "../plan/flatten";
import { type Finding, healFix, inCluster } from "./finding";
import type { Comparison } from "./hosts";
import type { WantedCluster, WantedObject, WantedRelease, WantedSecret } from "./wanted";

/** An object as the API server stores it. */
export interface LiveObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: {
    readonly name?: string;
    readonly namespace?: string;
    /** Missing on an object that a dry run would create. */
    readonly resourceVersion?: string;
  };
  readonly items?: readonly LiveObject[];
}

/** Objects as they are, and after a dry-run apply of their manifests. */
export interface Compared {
  readonly live: readonly LiveObject[];
  readonly wanted: readonly LiveObject[];
  /** The objects that the API server refused in the dry run. */
  readonly refused: readonly { readonly object: LiveObject; readonly reason: string }[];
}

/** The newest revision of a Helm release, compared with its own manifest if it is deployed. */
export interface LiveRelease extends Compared {
  /** `NAMESPACE/NAME`. */
  readonly name: string;
  readonly status: string;
  readonly revision: number;
  readonly version: string;
}

/**
 * The program's resources as the cluster has them. If a part could not be read, it is undefined and
 * `failures` says why.
 */
export interface ClusterParts {
  readonly objects?: Compared | undefined;
  /** The Secrets that exist. `name` is `NAMESPACE/NAME`. */
  readonly secrets?:
    readonly { readonly name: string; readonly keys: readonly string[] }[] | undefined;
  readonly releases: readonly LiveRelease[];
  readonly failures: readonly string[];
}

/** One field that differs between two objects. */
export interface Difference {
  /** Such as `spec.template.spec.containers[radarr].image`. */
  readonly path: string;
  readonly found: string;
  readonly wanted: string;
}

const longest = 60;

function short(value: unknown): string {
  if (value === undefined) return "missing";
  const text = typeof value === "string" ? value : JSON.stringify(value);
  const line = text.replaceAll("\n", "⏎");
  return line.length > longest ? `${line.slice(0, longest - 1)}…` : line;
}

export function differencesOf(found: Fields, wanted: Fields): Difference[] {
  return changedValues(found, wanted).map(({ path, from, to }) => ({
    path,
    found: short(from),
    wanted: short(to),
  }));
}

/** Fields that the API server updates on every change. */
const serverFields = [
  "managedFields",
  "resourceVersion",
  "generation",
  "uid",
  "creationTimestamp",
  "selfLink",
];

/** Returns an object without the fields that the API server and controllers set. */
export function comparable(object: Fields): Fields {
  const { status: _status, metadata, ...rest } = object;
  if (!isFields(metadata)) return rest;
  const kept = Object.entries(metadata).filter(([key]) => !serverFields.includes(key));
  return { ...rest, metadata: Object.fromEntries(kept) };
}

/** Identifies an object independently of its API version. */
export function keyOf({ apiVersion = "", kind = "", metadata }: LiveObject): string {
  const group = apiVersion.includes("/") ? (apiVersion.split("/")[0] ?? "") : "";
  return [group, kind, metadata?.namespace ?? "", metadata?.name ?? ""].join("|");
}

/** The object in messages: `Deployment media/radarr`. */
export function labelOf({ kind = "", metadata }: LiveObject): string {
  const { namespace, name = "" } = metadata ?? {};
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** Maximum number of differing fields to print per object. */
const mostFields = 3;

type Remedy = Pick<Finding, "fix" | "heal">;

function compareObject(
  live: LiveObject | undefined,
  wanted: LiveObject,
  remedy: Remedy,
): Finding[] {
  const what = labelOf(wanted);
  if (live === undefined) {
    return [{ where: inCluster, what, found: "missing", wanted: "present", ...remedy }];
  }
  const differences = differencesOf(comparable({ ...live }), comparable({ ...wanted }));
  const rows = differences.slice(0, mostFields).map(({ path, found, wanted: value }): Finding => ({
    where: inCluster,
    what: `${what} ${path}`,
    found,
    wanted: value,
    ...remedy,
  }));
  const rest = differences.length - rows.length;
  if (rest === 0) return rows;
  const found = `${String(rest)} more fields`;
  return [...rows, { where: inCluster, what, found, wanted: "the program's", ...remedy }];
}

const byKey = (objects: readonly LiveObject[]) =>
  new Map(objects.map((object) => [keyOf(object), object]));

/** Whether `kubectl get` missed an object that exists: its dry run returned a `resourceVersion`. */
const isUnread = (applied: LiveObject, live: ReadonlyMap<string, LiveObject>): boolean =>
  applied.metadata?.resourceVersion !== undefined && !live.has(keyOf(applied));

/** kubectl's message for the API reason `Invalid`: an immutable field was changed. */
const invalid = /\(Invalid\)| is invalid: | can be resized/;

function compareObjects(compared: Compared, planned: readonly WantedObject[]): Comparison {
  const findings: Finding[] = [];
  const failures: string[] = [];
  const live = byKey(compared.live);
  const wanted = byKey(compared.wanted);
  const errors = new Map(compared.refused.map(({ object, reason }) => [keyOf(object), reason]));
  planned.forEach((resource) => {
    const remedy: Remedy = { fix: healFix, heal: { urn: resource.urn, by: "refresh" } };
    // Only the API server knows whether a kind has namespaces.
    const metadata = { namespace: "default", ...resource.metadata };
    const inDefault = keyOf({ ...resource, metadata });
    const found = live.get(keyOf(resource)) ?? live.get(inDefault);
    const applied = wanted.get(keyOf(resource)) ?? wanted.get(inDefault);
    if (applied !== undefined && isUnread(applied, live)) {
      failures.push(`${labelOf(resource)} was not compared: the API server did not answer in time`);
      return;
    }
    if (found === undefined || applied !== undefined) {
      findings.push(...compareObject(found, applied ?? resource, remedy));
      return;
    }
    const error = errors.get(keyOf(resource)) ?? "the API server gave no answer";
    if (invalid.test(error)) {
      const what = `${labelOf(resource)}, a field that cannot change`;
      findings.push({ where: inCluster, what, found: "another value", wanted: error, ...remedy });
      return;
    }
    failures.push(`${labelOf(resource)} was not compared: ${error}`);
  });
  return { findings, failures };
}

function compareSecrets(
  secrets: NonNullable<ClusterParts["secrets"]>,
  planned: readonly WantedSecret[],
): Finding[] {
  return planned.flatMap(({ urn, name, namespace, keys }): Finding[] => {
    const secret = secrets.find((one) => one.name === `${namespace}/${name}`);
    const what = `Secret ${namespace}/${name}`;
    const missing = { where: inCluster, found: "missing", wanted: "present" };
    const remedy: Remedy = { fix: healFix, heal: { urn, by: "refresh" } };
    if (secret === undefined) return [{ ...missing, what, ...remedy }];
    return keys
      .filter((key) => !secret.keys.includes(key))
      .map((key) => ({ ...missing, what: `${what} ${key}`, ...remedy }));
  });
}

const withoutValues = ({ found, wanted }: Finding) =>
  found === "missing" && wanted === "present"
    ? {}
    : { found: "another value", wanted: "the chart's" };

function compareRelease(
  release: LiveRelease | undefined,
  { urn, name, namespace, version, hasSecrets }: WantedRelease,
): Comparison {
  const what = `release ${namespace}/${name}`;
  if (release === undefined) return { findings: [], failures: [`${what} was not compared`] };
  const remedy: Remedy = { fix: healFix, heal: { urn, by: "refresh" } };
  if (release.status !== "deployed") {
    const interrupted = release.status.startsWith("pending-");
    const fix = "pulumi up";
    const finding = { where: inCluster, what, found: release.status, wanted: "deployed" };
    return { findings: [{ ...finding, ...(interrupted ? { fix } : remedy) }], failures: [] };
  }
  const live = byKey(release.live);
  const fix = `helm rollback ${name} ${String(release.revision)} --namespace ${namespace}`;
  const unread = release.wanted.filter((object) => isUnread(object, live));
  const findings = release.wanted
    .filter((object) => !unread.includes(object))
    .flatMap((object) => compareObject(live.get(keyOf(object)), object, { fix }))
    .map((one) => (hasSecrets ? { ...one, ...withoutValues(one) } : one));
  if (version !== undefined && release.version.replace(/^v/, "") !== version.replace(/^v/, "")) {
    const row = { where: inCluster, what: `${what} chart version`, found: release.version };
    findings.unshift({ ...row, wanted: version, ...remedy });
  }
  const errors = [
    ...release.refused.map(({ object, reason }) => `${labelOf(object)}: ${reason}`),
    ...unread.map((object) => `${labelOf(object)}: no answer`),
  ];
  const [error] = errors;
  const count = String(errors.length);
  const failure = `${what}: ${count} objects were not compared, the first: ${error ?? ""}`;
  return { findings, failures: error === undefined ? [] : [failure] };
}

/** Compares the nodes of the cluster with the hosts in the configuration. */
export function compareNodes(
  nodes: readonly ClusterNode[],
  hosts: readonly HostConfig[],
): Finding[] {
  const finding = (name: string, found: string, wanted: string, fix: string): Finding => ({
    where: inCluster,
    what: `node ${name}`,
    found,
    wanted,
    fix,
  });
  const findings = hosts.flatMap(({ name, state }) => {
    const node = nodes.find((one) => one.name === name);
    if (state === "gone") {
      return node === undefined ? [] : [finding(name, "still a node", "gone", "pulumi up")];
    }
    if (node === undefined) {
      return [finding(name, "not a node", "a node", "raise its generation, then pulumi up")];
    }
    if (!node.cordoned) return [];
    return [
      node.maintenance === undefined
        ? finding(name, "cordoned", "schedulable", `kubectl uncordon ${name}`)
        : finding(name, "cordoned by an interrupted change", "schedulable", "pulumi up"),
    ];
  });
  const unlisted = nodes
    .filter(({ name }) => !hosts.some((host) => host.name === name))
    .map(({ name }) =>
      finding(name, "a node", "not in hosts", `add it to hosts, or kubectl delete node ${name}`),
    );
  return [...findings, ...unlisted];
}

export function compareCluster(parts: ClusterParts, wanted: WantedCluster): Comparison {
  const { objects, secrets, releases } = parts;
  const results = [
    ...(objects === undefined ? [] : [compareObjects(objects, wanted.objects)]),
    ...wanted.releases.map((resource) =>
      compareRelease(
        releases.find(({ name }) => name === `${resource.namespace}/${resource.name}`),
        resource,
      ),
    ),
  ];
  return {
    findings: [
      ...results.flatMap(({ findings }) => findings),
      ...(secrets === undefined ? [] : compareSecrets(secrets, wanted.secrets)),
    ],
    failures: [...results.flatMap(({ failures }) => failures), ...parts.failures],
  };
}
