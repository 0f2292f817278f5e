import type { ResourceTransformation } from "@pulumi/pulumi";
import type { MediaConfig } from "../../config/schema";

type Fields = Readonly<Record<string, unknown>>;

/** Fields that all Kubernetes objects have; undefined on other resources. */
interface Props extends Fields {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name: string; readonly namespace?: string; labels?: Fields };
}

/** Specs without effect, for the kinds that would otherwise act on the adopted pods too. */
const inertSpecs: Readonly<Record<string, Fields>> = {
  NetworkPolicy: { podSelector: { matchLabels: { "bramble.dev/adopted": "never" } } },
  // One empty limit, because the API drops an empty list, and every preview would show that as a
  // change.
  LimitRange: { limits: [{ type: "Container" }] },
  ResourceQuota: { hard: {} },
};

/**
 * Leaves adopted objects as they are. The program declares only their names and labels, and
 * server-side apply keeps all other fields, so no pod restarts. While any object is adopted,
 * network policies, limits and quotas have no effect, and the Secrets and an adopted namespace stay
 * when the stack is removed.
 */
export function keepAdopted({ adopted }: MediaConfig): ResourceTransformation[] {
  if (Object.keys(adopted).length === 0) return [];
  return [
    ({ props, opts }) => {
      const { apiVersion, kind = "", metadata } = props as Props;
      const retained = { ...opts, retainOnDelete: true };
      if (kind === "Secret") return { props, opts: retained };
      if (!adopted[metadata?.name ?? ""]?.some((adoptedKind) => adoptedKind === kind)) {
        const spec = inertSpecs[kind];
        return spec && { props: { ...props, spec }, opts };
      }
      const { name, namespace, labels } = metadata ?? {};
      // Declare no labels for a namespace: they set its Pod Security level.
      if (kind === "Namespace") {
        return { props: { apiVersion, kind, metadata: { name } }, opts: retained };
      }
      // This label marks only the objects that Bramble has created.
      const { "app.kubernetes.io/managed-by": _, ...rest } = labels ?? {};
      return {
        props: { apiVersion, kind, metadata: { name, namespace, labels: rest } },
        // To change a label later, the provider would take over all fields and remove those that
        // the program does not declare.
        opts: { ...opts, ignoreChanges: ["metadata.labels"] },
      };
    },
  ];
}
