import { isDeepStrictEqual } from "node:util";
import { type Api, list, read } from "../cluster/api";
import { patience } from "../cluster/rollout/pods";
import { cutOffWarning, isCutOff } from "../cluster/rollout/sites";
import { extended, waitSeconds } from "../cluster/rollout/startup";
import type { Wait } from "../cluster/waiting";
import { appLabel } from "./renderAppsDelivery";
import type { Metadata } from "../cluster/objects";

interface Condition {
  readonly type: string;
  readonly status?: string;
  readonly message?: string;
}

interface Source {
  readonly source?: { readonly kustomize?: unknown };
}

/** What Bramble reads of an Application. */
export interface LiveApplication {
  readonly metadata: Metadata & { readonly labels: Readonly<Record<string, string>> };
  readonly spec: Source & {
    readonly syncPolicy?: { readonly automated?: { readonly enabled?: boolean } };
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly sync?: { readonly status?: string; readonly comparedTo?: Source };
    readonly health?: { readonly status?: string };
    readonly operationState?: { readonly phase?: string; readonly message?: string };
  };
}

interface LiveSet {
  readonly spec: { readonly template: { readonly spec: Source } };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** The apps that an ApplicationSet should deliver. */
export interface DeliveredApps {
  readonly api: Api;
  /** Argo CD's namespace. */
  readonly namespace: string;
  readonly set: string;
  /** By app: the host that it is bound to, whether it runs on a schedule, and its time to start. */
  readonly apps: ReadonlyMap<
    string,
    { node: string | undefined; isScheduled: boolean; startMinutes?: number }
  >;
  /** The apps with `enabled: false`. */
  readonly disabled?: readonly string[];
  /** Called on every poll, so the same line may come more than once. */
  readonly warn: (line: string) => void;
  /** Why an app waits for its data. */
  readonly dataWaits: (app: string) => Promise<readonly Wait[]>;
}

export const isPaused = ({ spec: { syncPolicy } }: Pick<LiveApplication, "spec">): boolean =>
  syncPolicy?.automated === undefined || syncPolicy.automated.enabled === false;

/** Why an app does not yet run with the current manifests and secrets; undefined if it does. */
function troubleOf({ status = {} }: LiveApplication, set: LiveSet, isScheduled: boolean) {
  const { conditions = [], sync, health, operationState: { phase, message = "" } = {} } = status;
  const error = conditions.find(({ type }) => type.endsWith("Error"));
  const { kustomize } = set.spec.template.spec.source ?? {};
  if (!isDeepStrictEqual(sync?.comparedTo?.source?.kustomize, kustomize) || !sync?.status)
    return { line: "Argo CD has not looked at it yet", patience: patience.slow };
  if (error) return { line: error.message ?? error.type, patience: patience.settling };
  if (sync.status !== "Synced" || phase === "Running")
    return { line: `it is not synced: ${message}`, patience: patience.slow };
  // A CronJob counts as degraded when its last run has failed.
  if (health?.status === "Healthy" || isScheduled) return undefined;
  return { line: `it is ${health?.status ?? "unknown"}`, patience: patience.slow };
}

/** The reasons to keep waiting for Argo CD; empty when it has delivered all apps. */
export async function undelivered(delivered: DeliveredApps): Promise<Wait[]> {
  const { api, namespace, apps, warn, dataWaits } = delivered;
  const base = `/apis/argoproj.io/v1alpha1/namespaces/${namespace}`;
  const set = await read<LiveSet>(api, `${base}/applicationsets/${delivered.set}`);
  const { status, message } =
    set?.status?.conditions?.find(({ type }) => type === "ResourcesUpToDate") ?? {};
  if (set === undefined || status !== "True") {
    const why = message ?? "does its ApplicationSet controller run?";
    return [{ line: `Argo CD has not read your apps from Git: ${why}`, patience: patience.away }];
  }
  const applications = await list<LiveApplication>(
    api,
    `${base}/applications?labelSelector=${appLabel}`,
  );
  for (const app of delivered.disabled ?? []) {
    if (
      applications.some(
        ({ metadata }) => metadata.labels[appLabel] === app && !("deletionTimestamp" in metadata),
      )
    )
      warn(
        `${app} is disabled, and runs until Git says so: run bramble gitops render --apps, then commit and push`,
      );
  }
  const waits: Wait[] = [];
  for (const [app, { node, isScheduled, startMinutes = 0 }] of apps) {
    const live = applications.find(({ metadata }) => metadata.labels[appLabel] === app);
    const trouble = live && troubleOf(live, set, isScheduled);
    if (live === undefined) {
      warn(`${app} is not in Git yet: run bramble gitops render --apps, then commit and push`);
    } else if (isPaused(live)) {
      warn(`Argo CD is paused for ${app}: resume it with bramble gitops handover --apps`);
    } else if (trouble && (await isCutOff(api, node))) {
      warn(cutOffWarning(app, node));
    } else if (trouble) {
      const line = `Argo CD has not delivered ${app}: ${trouble.line}; see bramble apps debug ${app}`;
      const ofApp = [{ ...trouble, line }, ...(await dataWaits(app))];
      waits.push(...extended(ofApp, waitSeconds(startMinutes * 60)));
    }
  }
  return waits;
}
