import type { core, meta, networking, rbac } from "@pulumi/kubernetes/types/input";
import type { Unwrap } from "@pulumi/pulumi";

/** A resource with its inputs from the program. */
export interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  /** Inputs, including decrypted secrets. Must never appear in a message. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Paths of secret inputs, such as `connection.privateKey`. */
  readonly secretInputs: readonly string[];
  /** Outputs that are secret even if no input is. */
  readonly additionalSecretOutputs: readonly string[];
}

export type Texts = Readonly<Record<string, string>>;

/** A Service or a Middleware, as a route names it. */
export interface Reference {
  readonly name?: string | undefined;
  readonly port?: number | undefined;
}

/** The fields of Traefik's objects that rules check. */
interface TraefikSpec {
  readonly routes?: readonly {
    readonly match?: string;
    readonly middlewares?: readonly Reference[];
    readonly services?: readonly Reference[];
  }[];
  readonly weighted?: { readonly services?: readonly Reference[] };
  readonly basicAuth?: { readonly removeHeader?: boolean };
  readonly forwardAuth?: { address?: string; authResponseHeaders?: readonly string[] };
}

export type Container = Unwrap<core.v1.Container>;

export type Peer = Unwrap<networking.v1.NetworkPolicyPeer>;

type PodTemplate = Unwrap<core.v1.PodTemplateSpec>;

type Specs = Unwrap<Omit<core.v1.ServiceSpec, "selector">> &
  Unwrap<networking.v1.IngressSpec> &
  Partial<Unwrap<networking.v1.NetworkPolicySpec>> &
  TraefikSpec;

/** A Kubernetes object of any kind that rules check. */
export interface KubernetesObject {
  readonly kind: string;
  readonly metadata: Unwrap<meta.v1.ObjectMeta> & { readonly name: string };
  readonly spec?: Specs & {
    readonly replicas?: number;
    readonly template?: PodTemplate;
    readonly jobTemplate?: { readonly spec?: { readonly template?: PodTemplate } };
    readonly selector?: Unwrap<meta.v1.LabelSelector>;
    readonly scaleTargetRef?: { readonly name?: string };
  };
  readonly rules?: Unwrap<rbac.v1.PolicyRule>[];
  readonly roleRef?: Unwrap<rbac.v1.RoleRef>;
}

function isObject(inputs: object): inputs is KubernetesObject {
  return "kind" in inputs && "metadata" in inputs;
}

/** The Kubernetes object of a resource; undefined for hosts, Helm releases and components. */
export function objectOf({ type, inputs }: Resource): KubernetesObject | undefined {
  return type.startsWith("kubernetes:") && isObject(inputs) ? inputs : undefined;
}

export function podOf({ spec }: KubernetesObject): PodTemplate | undefined {
  return spec?.template ?? spec?.jobTemplate?.spec?.template;
}

/**
 * Identifier of a resource in messages and exemptions: `media/Deployment/plex`, `Command/pi-1-k3s`.
 */
export function placeOf(resource: Resource): string {
  const { kind, metadata } = objectOf(resource) ?? {};
  const type = kind ?? resource.type.split(":").at(-1) ?? "";
  const namespace = metadata?.namespace === undefined ? "" : `${metadata.namespace}/`;
  return `${namespace}${type}/${metadata?.name ?? resource.name}`;
}

/**
 * The SDK's placeholder for a value that is unknown during a preview.
 *
 * @see https://github.com/pulumi/pulumi/blob/master/sdk/nodejs/runtime/rpc.ts
 */
const unknownText = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** All known strings in a value, with their paths and the names that describe their purpose. */
export function textsIn(value: unknown, path = "", name = ""): Text[] {
  if (typeof value === "string") return value === unknownText ? [] : [{ path, name, text: value }];
  if (typeof value !== "object" || value === null) return [];
  const fields = value as Readonly<Record<string, unknown>>;
  return Object.entries(fields).flatMap(([key, item]) => {
    const isIndex = Array.isArray(value);
    const place = isIndex ? `${path}[${key}]` : [path, key].filter(Boolean).join(".");
    // In `env: [{ name: TOKEN, value: … }]`, the name is in the entry itself.
    const isEntry = key === "value" && typeof fields["name"] === "string";
    return textsIn(item, place, isEntry ? (fields["name"] as string) : isIndex ? name : key);
  });
}

interface Text {
  readonly path: string;
  readonly name: string;
  readonly text: string;
}
