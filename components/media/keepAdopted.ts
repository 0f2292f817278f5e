import type { ResourceTransformation } from "@pulumi/pulumi";
import type { MediaConfig } from "../../config/schema";

type Fields = Readonly<Record<string, unknown>>;

/** The fields of a Kubernetes object that all have; undefined on other resources. */
interface Props extends Fields {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name: string; readonly namespace?: string; labels?: Fields };
}

/** Specifications that do nothing, for objects that would act on all pods of the namespace. */
const idle: Readonly<Record<string, Fields>> = {
  NetworkPolicy: { podSelector: { matchLabels: { "bramble.dev/adopted": "never" } } },
  // The API would store an empty list as none, and every preview would show that as a change.
  LimitRange: { limits: [{ type: "Container" }] },
  ResourceQuota: { hard: {} },
};

/**
 * Leaves adopted objects as they are: the program asks only for their names and labels, and
 * server-side apply keeps everything else, so no pod restarts. As long as there are any, no new
 * policy acts on their pods, and they stay when the stack is removed.
 */
export function keepAdopted({ adopted }: MediaConfig): ResourceTransformation[] {
  if (Object.keys(adopted).length === 0) return [];
  return [
    ({ props, opts }) => {
      const { apiVersion, kind = "", metadata } = props as Props;
      const retained = { ...opts, retainOnDelete: true };
      if (kind === "Secret") return { props, opts: retained };
      if (!adopted[metadata?.name ?? ""]?.some((one) => one === kind)) {
        const spec = idle[kind];
        return spec && { props: { ...props, spec }, opts };
      }
      const { name, namespace, labels } = metadata ?? {};
      // Pod Security depends on the labels of a namespace.
      if (kind === "Namespace") {
        return { props: { apiVersion, kind, metadata: { name } }, opts: retained };
      }
      // This label tells what Bramble has created.
      const { "app.kubernetes.io/managed-by": _, ...rest } = labels ?? {};
      return {
        props: { apiVersion, kind, metadata: { name, namespace, labels: rest } },
        // To change a label later, the provider would take over all fields and remove those not named.
        opts: { ...opts, ignoreChanges: ["metadata.labels"] },
      };
    },
  ];
}
