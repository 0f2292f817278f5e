import { appType } from "../../components/app/App";
import { appsSubject } from "../../components/gitops/renderApplication";
import type { Registration } from "../lib/program/inProcess";
import { isFields } from "../lib/program/values";
import { type GitObject, gitObject, markedBy } from "./objects";
import { appsNamespace } from "../../catalogue/network";

/** Pulumi keeps claims because they hold data, and EndpointSlices because Argo CD ignores them. */
export const isKeptByPulumi = (type: string): boolean =>
  /:(PersistentVolumeClaim(Patch)?|EndpointSlice)$/.test(type);

/**
 * The sync wave of an object, which gives Argo CD the order in which Pulumi deploys an app. A
 * canary comes before the route that sends it requests. The route with its gate comes before the
 * app that the gate protects. The Job of `before` runs ahead of the Deployment of its version.
 */
function waveOf(kind: string, isCanary: boolean): number {
  if (kind === "Job") return isCanary ? 1 : 4;
  if (kind === "Deployment" || kind === "CronJob") return isCanary ? 2 : 5;
  if (["Ingress", "IngressRoute", "TraefikService"].includes(kind)) return 3;
  return kind === "HorizontalPodAutoscaler" ? 6 : 0;
}

const annotationsByKind: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // A PreSync hook would run the Job before its files and its network policy exist.
  Job: {
    "argocd.argoproj.io/hook": "Sync",
    "argocd.argoproj.io/hook-delete-policy": "BeforeHookCreation",
  },
  // `kubectl apply` copies the object into an annotation, which is too small for a large ConfigMap.
  ConfigMap: { "argocd.argoproj.io/sync-options": "Replace=true" },
};

function objectOf(registration: Registration, isCanary: boolean): GitObject {
  const kind = String(registration.shown["kind"]);
  const object = gitObject(registration, appsNamespace, appsSubject, {
    ...annotationsByKind[kind],
    "argocd.argoproj.io/sync-wave": String(waveOf(kind, isCanary)),
  });
  const { spec } = object;
  if (!registration.ignoreChanges.includes("spec.replicas") || !isFields(spec)) return object;
  // Leave `replicas` out, or Argo CD would undo what the autoscaler does.
  const { replicas: _replicas, ...scaled } = spec;
  return { ...object, spec: scaled };
}

/**
 * Returns the objects of the user's apps that Argo CD takes over, by app.
 *
 * @param registrations resources of a program in which Pulumi deploys the apps.
 */
export function appObjects(registrations: readonly Registration[]): Map<string, GitObject[]> {
  const components = new Map(
    registrations.filter(({ type }) => type === appType).map((one) => [one.urn, one]),
  );
  const byApp = new Map<string, GitObject[]>();
  for (const registration of markedBy(appsSubject, registrations)) {
    const parent = components.get(registration.parent ?? "");
    if (parent === undefined || isKeptByPulumi(registration.type)) continue;
    const { name } = components.get(parent.parent ?? "") ?? parent;
    byApp.set(name, [...(byApp.get(name) ?? []), objectOf(registration, name !== parent.name)]);
  }
  return byApp;
}
