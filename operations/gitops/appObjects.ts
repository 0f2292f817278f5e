import { appType } from "../../components/app/App";
import { appsSubject } from "../../components/gitops/renderApplication";
import type { Registration } from "../lib/program/inProcess";
import { isFields } from "../lib/program/values";
import { type GitObject, gitObject, markedBy } from "./objects";
import { appsNamespace } from "../../catalogue/network";

/** Claims hold data. Argo CD ignores EndpointSlices. */
export const isKeptByPulumi = (type: string): boolean =>
  /:(PersistentVolumeClaim(Patch)?|EndpointSlice)$/.test(type);

/**
 * The order in which Pulumi deploys an app: a canary before the route that sends it requests, the
 * route with its gate before an app that relies on it, and each `before` ahead of its version.
 */
function waveOf(kind: string, isCanary: boolean): number {
  if (kind === "Job") return isCanary ? 1 : 4;
  if (kind === "Deployment" || kind === "CronJob") return isCanary ? 2 : 5;
  if (["Ingress", "IngressRoute", "TraefikService"].includes(kind)) return 3;
  return kind === "HorizontalPodAutoscaler" ? 6 : 0;
}

const annotationsByKind: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  // Not PreSync, which would run it before its files and its network policy are there.
  Job: {
    "argocd.argoproj.io/hook": "Sync",
    "argocd.argoproj.io/hook-delete-policy": "BeforeHookCreation",
  },
  // `kubectl apply` keeps a copy in an annotation, which holds less than a ConfigMap.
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
  // Argo CD would undo what the autoscaler does.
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
