import type { apps, autoscaling, batch, core, policy } from "@pulumi/kubernetes/types/input";
import type { Input } from "@pulumi/pulumi";
import { establishedZone } from "../../config/values/timeZones";
import { waitSeconds } from "../cluster/rollout/startup";
import { appMetadata, awaited, selectorLabels } from "./renderMetadata";
import { probes, renderServer, renderTask, template } from "./renderPod";
import type { AppSpec, Scale } from "./spec";

/** Whether several replicas may run. */
export function isReplicated({ replicas = 1 }: AppSpec): boolean {
  return typeof replicas !== "number" || replicas > 1;
}

/** Spreads the replicas across nodes if possible, and moves pods off a lost node soon. */
function placement(app: AppSpec): Partial<core.v1.PodSpec> {
  const { exclusive } = app;
  return {
    topologySpreadConstraints: isReplicated(app)
      ? [
          {
            maxSkew: 1,
            topologyKey: "kubernetes.io/hostname",
            whenUnsatisfiable: "ScheduleAnyway",
            labelSelector: { matchLabels: selectorLabels(app) },
            // Otherwise the pods of the previous version would count as well.
            matchLabelKeys: ["pod-template-hash"],
          },
        ]
      : undefined,
    tolerations:
      app.pod?.tolerations ??
      ["not-ready", "unreachable"].map((state) => ({
        key: `node.kubernetes.io/${state}`,
        operator: "Exists",
        effect: "NoExecute",
        // An exclusive app waits longer: a node that is only cut off still runs the app, and two
        // processes would damage its files.
        tolerationSeconds: exclusive ? 300 : 30,
      })),
  };
}

export function renderDeployment(app: AppSpec, secretChecksum?: Input<string>) {
  const { replicas = 1, exclusive, ports = [], startMinutes } = app;
  // Keep serving until all nodes have removed the pod from the Service.
  const lifecycle =
    exclusive || ports.length === 0 ? undefined : { preStop: { sleep: { seconds: 5 } } };
  return {
    apiVersion: "apps/v1" as const,
    kind: "Deployment" as const,
    metadata: awaited(app),
    spec: {
      replicas: typeof replicas === "number" ? replicas : replicas.min,
      revisionHistoryLimit: 3,
      // After ten minutes by default, Argo CD and the provider would take the rollout for failed.
      ...(startMinutes !== undefined && {
        progressDeadlineSeconds: waitSeconds(startMinutes * 60),
      }),
      // Without a probe, a pod is ready at once, even if it crashes a second later.
      minReadySeconds: probes(app).readinessProbe === undefined ? 10 : undefined,
      strategy: exclusive
        ? { type: "Recreate" }
        : { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
      selector: { matchLabels: selectorLabels(app) },
      template: template(app, secretChecksum, {
        ...placement(app),
        containers: app.containers ? [...app.containers] : [{ ...renderServer(app), lifecycle }],
      }),
    },
  } satisfies apps.v1.Deployment;
}

/** Runs an app once. If Pulumi waits for it and it fails, the next `pulumi up` runs it again. */
export function renderJob(app: AppSpec, secretChecksum?: Input<string>) {
  const metadata = awaited(app);
  const retried = app.awaitReady !== false && { "pulumi.com/replaceUnready": "true" };
  return {
    apiVersion: "batch/v1" as const,
    kind: "Job" as const,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...retried } },
    spec: {
      backoffLimit: 2,
      template: template(app, secretChecksum, {
        restartPolicy: "Never",
        containers: [renderTask(app)],
      }),
    },
  } satisfies batch.v1.Job;
}

/** Runs an app at the given times. */
export function renderCronJob(app: AppSpec, schedule: string, secretChecksum?: Input<string>) {
  return {
    apiVersion: "batch/v1" as const,
    kind: "CronJob" as const,
    metadata: appMetadata(app),
    spec: {
      schedule,
      timeZone: app.timeZone && establishedZone(app.timeZone),
      concurrencyPolicy: "Forbid",
      startingDeadlineSeconds: 600,
      // Two, so that a scheduled run does not delete the Job of `bramble apps restart`.
      successfulJobsHistoryLimit: 2,
      failedJobsHistoryLimit: 2,
      jobTemplate: { spec: renderJob(app, secretChecksum).spec },
    },
  } satisfies batch.v1.CronJob;
}

/** Keeps the average CPU use of the replicas at the given percentage. */
export function renderAutoscaler(app: AppSpec, { min, max, cpu }: Scale) {
  return {
    apiVersion: "autoscaling/v2" as const,
    kind: "HorizontalPodAutoscaler" as const,
    metadata: awaited(app),
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: app.name },
      minReplicas: min,
      maxReplicas: max,
      metrics: [
        {
          type: "Resource",
          resource: { name: "cpu", target: { type: "Utilization", averageUtilization: cpu } },
        },
      ],
    },
  } satisfies autoscaling.v2.HorizontalPodAutoscaler;
}

/** Lets a drain evict one replica at a time. It never blocks: a single replica may go as well. */
export function renderDisruptionBudget(app: AppSpec) {
  return {
    apiVersion: "policy/v1" as const,
    kind: "PodDisruptionBudget" as const,
    metadata: appMetadata(app),
    spec: {
      maxUnavailable: 1,
      // The component excludes the Jobs of `bramble apps dev`. The budget cannot count a Job's
      // pods, and would block every eviction.
      selector: {
        matchLabels: { ...selectorLabels(app), "app.kubernetes.io/component": app.component },
      },
      unhealthyPodEvictionPolicy: "AlwaysAllow",
    },
  } satisfies policy.v1.PodDisruptionBudget;
}
