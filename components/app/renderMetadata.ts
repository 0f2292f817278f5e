import type { AppSpec, Texts } from "./spec";

/** Labels that select an app's pods. A Deployment's selector is immutable, so they never change. */
export function selectorLabels({ name, partOf }: Pick<AppSpec, "name" | "partOf">) {
  return { "app.kubernetes.io/name": name, "app.kubernetes.io/part-of": partOf };
}

/** The version in an image reference, as a label value: its tag, or the start of its digest. */
function versionOf(image: string): string {
  const [name = "", digest = ""] = image.split("@sha256:");
  const tag = /:([^:/]+)$/.exec(name)?.[1] ?? digest.slice(0, 12);
  return tag.slice(0, 63).replace(/[^A-Za-z0-9]+$/, "");
}

export function podLabels(app: AppSpec) {
  return {
    ...selectorLabels(app),
    "app.kubernetes.io/component": app.component,
    "app.kubernetes.io/version": versionOf(app.image),
  };
}

/** Metadata that all objects of an app share. */
export function appMetadata(app: AppSpec, more: Texts = {}) {
  const { name, namespace, description, annotations } = app;
  return {
    name,
    namespace,
    labels: { ...podLabels(app), "app.kubernetes.io/managed-by": "pulumi" },
    annotations: { description, ...annotations, ...more },
  };
}

/** Annotation of an app's Secret: JSON that names the stack file's secret for each key. */
export const sourcesNote = "bramble.dev/sources";

/** Annotation that stops Pulumi from waiting until an object is ready. */
export const unawaited = { "pulumi.com/skipAwait": "true" };

/**
 * Like {@link unawaited}, for an object with pods. By default, a deleted object stays until its
 * pods are gone. Pulumi does not wait for that here, so it would fail to create the replacement.
 */
const unawaitedPods = { ...unawaited, "pulumi.com/deletionPropagationPolicy": "background" };

/** Metadata of an object that Pulumi waits for, unless the app has `awaitReady: false`. */
export function awaited(app: AppSpec) {
  const metadata = appMetadata(app);
  const annotations = { ...metadata.annotations, ...(app.awaitReady === false && unawaitedPods) };
  return { ...metadata, annotations };
}

/**
 * Turns an empty list into `undefined`. Kubernetes drops empty lists, so they would show as a
 * change on every update.
 */
export function listed<T>(items: readonly T[]): T[] | undefined {
  return items.length === 0 ? undefined : [...items];
}
