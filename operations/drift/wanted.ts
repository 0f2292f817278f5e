import { scriptDirectory, scriptNames, scriptsDigest } from "../../components/remote/scripts";
import { runCheck, secretCheck } from "../lib/inspect/inspect";
import type { Registration } from "../lib/program/inProcess";
import { type Fields, fieldsOf, isFields, isMasked, isUnknown } from "../lib/program/values";

/** One check of a host, derived from a resource of the program. */
export interface HostCheck {
  /** SSH address of the host. */
  readonly address: string;
  /** The SSH port, if the program sets one. Hosts behind one router differ only in their ports. */
  readonly port?: number | undefined;
  /** Name of the resource that manages it. */
  readonly name: string;
  /** URN of the resource that fixes it; undefined if none can. */
  readonly urn?: string;
  /** The check line; see inspect.sh. */
  readonly check: string;
  /** Whether it checks the cluster and not the host it runs on. */
  readonly ofCluster?: boolean;
}

interface CommandInputs {
  readonly connection?: { readonly host?: string; readonly port?: number };
  readonly create?: string;
  readonly delete?: string;
  readonly stdin?: string;
}

/** Whether a command reads the cluster ID, which is also stored on the host. */
function readsClusterId({ dependsOn }: Registration): boolean {
  const types = dependsOn.map((urn) => urn.split("::")[2]?.split("$").at(-1));
  return (
    types.includes("random:index/randomUuid:RandomUuid") &&
    !types.some((type) => type?.includes("randomPassword"))
  );
}

/** Returns the check line for a command; undefined if the command does not converge anything. */
function checkOf(registration: Registration, { create = "", stdin = "" }: CommandInputs) {
  if (create.includes(scriptsDigest())) return `scripts ${scriptNames.join(" ")}\n`;
  const start = create.indexOf(`${scriptDirectory}/`);
  const command = create.slice(start + scriptDirectory.length + 1);
  const [script, verb] = command.split(" ", 2);
  if (start === -1 || verb !== "converge") return undefined;
  const checking = command.replace(" converge", " check");
  const isSecret = isUnknown(stdin) || registration.secretInputs.includes("stdin");
  if (!isSecret) return runCheck(checking, stdin);
  if (readsClusterId(registration)) return runCheck(checking);
  return script === "file.sh" ? secretCheck(checking) : "secret input";
}

/**
 * Derives the host checks from the program: every command that converges something also has a check
 * mode.
 *
 * @returns the checks, and the names of resources that cannot be compared.
 */
export function hostChecks(registrations: readonly Registration[]): {
  readonly checks: readonly HostCheck[];
  readonly uncompared: readonly string[];
} {
  const checks: HostCheck[] = [];
  const uncompared: string[] = [];
  for (const registration of registrations) {
    if (registration.type !== "command:remote:Command") continue;
    const inputs = registration.inputs as CommandInputs;
    const check = checkOf(registration, inputs);
    if (check === undefined) continue;
    const { name, urn } = registration;
    if (check === "secret input") {
      uncompared.push(name);
      continue;
    }
    checks.push({
      address: inputs.connection?.host ?? "",
      port: inputs.connection?.port,
      name,
      // Pulumi runs a command again by replacing it, which would also run its `delete`.
      urn: inputs.delete === undefined ? urn : undefined,
      check,
      ofCluster: inputs.create?.includes("/k3s-labels.sh "),
    });
  }
  return { checks, uncompared };
}

/** A check for a pending reboot requested by prepare.sh, which has no resource of its own. */
export function rebootCheck(address: string, host: string): HostCheck {
  return { address, name: `${host}-reboot`, check: runCheck("reboot.sh check") };
}

/** An object of the program, without fields that only the Pulumi state knows. */
export interface WantedObject {
  readonly urn: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly body: Readonly<Record<string, unknown>>;
}

/** A Secret of the program, with its known keys. */
export interface WantedSecret {
  readonly urn: string;
  readonly name: string;
  readonly namespace: string;
  readonly keys: readonly string[];
}

export interface WantedRelease {
  readonly urn: string;
  readonly name: string;
  readonly namespace: string;
  /** The chart's version. Unset if the release asks for the newest one. */
  readonly version?: string | undefined;
  /** The release has secret values, which its chart may have put into any object. */
  readonly hasSecrets?: true;
}

export interface WantedCluster {
  readonly objects: readonly WantedObject[];
  readonly secrets: readonly WantedSecret[];
  readonly releases: readonly WantedRelease[];
}

/** Returns a value without secrets and without unknown outputs of other resources. */
function knownPart(value: unknown): unknown {
  if (isMasked(value)) return undefined;
  if (Array.isArray(value)) {
    const items = value.map(knownPart);
    return items.includes(undefined) ? undefined : items;
  }
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, knownPart(item)] as const);
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined));
}

/** Returns the Secret keys that an object's pods read, as `NAMESPACE/NAME` and key. */
function keysRead(value: unknown, namespace: string): (readonly [secret: string, key: string])[] {
  if (Array.isArray(value)) return value.flatMap((item) => keysRead(item, namespace));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([field, item]) => {
    if (field !== "secretKeyRef") return keysRead(item, namespace);
    const { name, key, optional } = item as { name: string; key: string; optional?: boolean };
    return optional === true ? [] : [[`${namespace}/${name}`, key] as const];
  });
}

/** Returns an object without the field at a path. */
function without(fields: Fields, [key = "", ...rest]: readonly string[]): Fields {
  const { [key]: value, ...others } = fields;
  return rest.length > 0 && isFields(value) ? { ...others, [key]: without(value, rest) } : others;
}

export const releaseType = "kubernetes:helm.sh/v3:Release";

/**
 * Whether the plan knows the name and namespace of a resource. If the name is unset, Pulumi
 * generates one during `up`.
 */
function isNamed({ type, shown }: Registration): boolean {
  const names = type === releaseType ? shown : shown["metadata"];
  if (!isFields(names) || knownPart(names["name"]) === undefined) return false;
  return names["namespace"] === undefined || knownPart(names["namespace"]) !== undefined;
}

/** The Kubernetes resources that {@link wantedCluster} leaves out, each with the reason. */
export function unnamedObjects(registrations: readonly Registration[]): string[] {
  return registrations.flatMap((one) => {
    if (!one.type.startsWith("kubernetes:")) return [];
    const label = `${one.type.split(":").at(-1) ?? ""} ${one.name}`;
    if (one.custom)
      return isNamed(one) ? [] : [`${label}: set its name and namespace in your code`];
    const hasChildren = registrations.some(({ parent }) => parent === one.urn);
    return hasChildren ? [] : [`${label}: only its provider knows its objects`];
  });
}

export function wantedCluster(registrations: readonly Registration[]): WantedCluster {
  const objects: WantedObject[] = [];
  const secrets: WantedSecret[] = [];
  const releases: WantedRelease[] = [];
  for (const registration of registrations.filter(isNamed)) {
    const { urn, type, custom, inputs, shown, ignoreChanges, secretInputs } = registration;
    if (!custom || !type.startsWith("kubernetes:")) continue;
    if (type === releaseType) {
      const {
        name,
        namespace = "default",
        version,
      } = inputs as Partial<WantedRelease> & { name: string };
      releases.push({
        urn,
        name,
        namespace,
        version,
        ...(secretInputs.length > 0 && { hasSecrets: true }),
      });
      continue;
    }
    // Only the encrypted keyring knows the name under which a renamed stack files its backups.
    const isOfBackups = urn.includes(":AppBackups$kubernetes:core/v1:ConfigMap::");
    const body = [...ignoreChanges, ...(isOfBackups ? ["data.stack"] : [])].reduce<Fields>(
      (fields, path) => without(fields, path.split(".")),
      knownPart(shown) as Fields,
    ) as WantedObject["body"] & Omit<WantedObject, "urn" | "body">;
    const { apiVersion, kind, metadata } = body;
    if (kind === "Secret") {
      const keys = Object.keys({ ...fieldsOf(inputs["data"]), ...fieldsOf(inputs["stringData"]) });
      const { name, namespace = "default" } = metadata;
      secrets.push({ urn, name, namespace, keys });
    } else {
      objects.push({ urn, apiVersion, kind, metadata, body });
    }
  }
  // In a preview, the keys of a Secret are often unknown. The keys that pods read are known.
  const read = objects.flatMap(({ body, metadata }) =>
    keysRead(body, metadata.namespace ?? "default"),
  );
  const withRead = secrets.map((secret) => {
    const path = `${secret.namespace}/${secret.name}`;
    const more = read.flatMap(([name, key]) => (name === path ? [key] : []));
    return { ...secret, keys: [...new Set([...secret.keys, ...more])].sort() };
  });
  return { objects, secrets: withRead, releases };
}
