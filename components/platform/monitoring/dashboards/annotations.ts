/** A mark on the time axis of every dashboard. */
export interface Annotation {
  readonly title: string;
  /** PromQL; a positive value marks the time. */
  readonly expression: string;
  /** Text of the mark, with labels such as `{{node}}`. */
  readonly text: string;
  readonly color: "blue" | "orange";
}

const workloads = "kube_(deployment|statefulset|daemonset)";

/**
 * Marks for changes. They come from the cluster's state, so they cover Pulumi, Argo CD and kubectl
 * alike. `bramble log` shows who made a change.
 */
export const annotations: readonly Annotation[] = [
  {
    title: "Changed apps",
    expression: `max by (namespace, workload) (label_join(changes({__name__=~"${workloads}_metadata_generation"}[$__rate_interval]) > 0 or time() - {__name__=~"${workloads}_created"} < $__interval_ms / 1000, "workload", "", "deployment", "statefulset", "daemonset"))`,
    text: "{{namespace}}/{{workload}} changed",
    color: "blue",
  },
  {
    title: "Hosts off or drained",
    expression:
      'max by (node) (max_over_time(kube_node_spec_unschedulable[$__rate_interval]) or max_over_time(kube_node_status_condition{condition="Ready",status!="true"}[$__rate_interval])) > 0',
    text: "{{node}} off or drained",
    color: "orange",
  },
];
