import { groupOf } from "../../catalogue/kinds";
import { markerType } from "../../components/gitops/DeliveredByPulumi";
import { mediaSubject, type Subject } from "../../components/gitops/renderApplication";
import { compare } from "../lib/compare";
import type { Registration } from "../lib/program/inProcess";
import { type Fields, fieldsOf, isMasked, pathsWhere, withSortedKeys } from "../lib/program/values";

export interface GitObject extends Fields {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Fields & {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
}

const managedBy = "app.kubernetes.io/managed-by";
/** Pod annotation that the Argo CD Application sets instead. */
const secretsChecksum = "checksum/secrets";

/** Argo CD annotations by kind. */
const annotationsByKind: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  PersistentVolumeClaim: {
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    // Otherwise the claim of an app that is turned off would keep the Application out of sync.
    "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  },
  // The pod template of a Job is immutable, so the Job is recreated after each sync.
  Job: {
    "argocd.argoproj.io/hook": "PostSync",
    "argocd.argoproj.io/hook-delete-policy": "BeforeHookCreation",
  },
};

/** Removes the annotation that is computed from secrets, in pod templates at any depth. */
function withoutChecksums(value: unknown): unknown {
  const replacer = (key: string, item: unknown) => (key === secretsChecksum ? undefined : item);
  return JSON.parse(JSON.stringify(value, replacer));
}

/**
 * Converts a resource to its manifest in Git: without Pulumi's annotations, and without anything
 * computed from secrets.
 *
 * @param added annotations for Argo CD.
 * @throws Error if Argo CD may not manage it, or its manifest cannot be written.
 */
export function gitObject(
  { name, shown }: Registration,
  namespace: string,
  { kinds }: Subject,
  added: Readonly<Record<string, string>> = {},
): GitObject {
  const { apiVersion, kind, metadata, ...rest } = withoutChecksums(shown) as Fields & {
    apiVersion: string;
    kind: string;
    metadata: Fields & { name: string; namespace?: string };
  };
  const what = `${kind} ${name}`;
  if (!kinds.some((row) => row.group === groupOf(apiVersion) && row.kind === kind)) {
    throw new Error(
      `${what} (${apiVersion}) may not be delivered: keep it with Pulumi, or add its kind to catalogue/kinds.ts`,
    );
  }
  if (metadata.namespace !== namespace) {
    throw new Error(
      `${what} is outside of namespace ${namespace}, the only one Argo CD delivers to: keep it with Pulumi`,
    );
  }
  const ours = Object.entries(fieldsOf(metadata["annotations"])).filter(
    ([key]) => !key.startsWith("pulumi.com/"),
  );
  const object: GitObject = {
    apiVersion,
    kind,
    metadata: {
      name: metadata.name,
      namespace,
      labels: withSortedKeys({ ...fieldsOf(metadata["labels"]), [managedBy]: "argocd" }) as never,
      annotations: withSortedKeys({ ...Object.fromEntries(ours), ...added }) as never,
    },
    ...(withSortedKeys(rest) as Fields),
  };
  const [first] = pathsWhere(isMasked, object, what);
  if (first !== undefined) {
    throw new Error(`${first} exists in the state alone, so it cannot stand in Git`);
  }
  return object;
}

/**
 * Returns the resources of a component that can be handed over to Argo CD: those that are
 * `deletedWith` its `DeliveredByPulumi` marker.
 */
export function markedBy({ owner }: Subject, registrations: readonly Registration[]) {
  const marker = registrations.find(({ urn }) => urn.includes(`:${owner}$${markerType}::`));
  return registrations.filter(
    ({ deletedWith, custom }) => custom && marker && deletedWith === marker.urn,
  );
}

/**
 * Returns the objects of the media stack that Argo CD takes over.
 *
 * @param registrations resources of a program in which Pulumi deploys the workloads.
 */
export function gitObjects(registrations: readonly Registration[], namespace: string): GitObject[] {
  return markedBy(mediaSubject, registrations)
    .map((one) =>
      gitObject(one, namespace, mediaSubject, annotationsByKind[String(one.shown["kind"])]),
    )
    .sort((left, right) => compare(keyOf(left), keyOf(right)));
}

/** Returns a key that is unique within a namespace. */
function keyOf({ kind, metadata }: GitObject): string {
  return `${metadata.name}/${kind}`;
}
