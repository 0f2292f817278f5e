/** The recommended labels of an object that Pulumi makes. */
export function labelsOf(name: string, component?: string, partOf?: string, version?: string) {
  return {
    "app.kubernetes.io/name": name,
    ...(component !== undefined && { "app.kubernetes.io/component": component }),
    ...(partOf !== undefined && { "app.kubernetes.io/part-of": partOf }),
    ...(version !== undefined && { "app.kubernetes.io/version": version }),
    "app.kubernetes.io/managed-by": "pulumi",
  };
}
