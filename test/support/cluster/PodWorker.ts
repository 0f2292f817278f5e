import type { Exit, FakeData } from "./FakeData";
import { isOfJob, isReady, type Pod } from "./pods";
import { isHealthy, runProgram } from "./programs";

const isTypo = (image = "") => image.endsWith("typo");

/** The kubelet's work on one pod: init containers, probes, and restarts with their back-off. */
export class PodWorker {
  /** For how many seconds the pod has been ready. */
  readySeconds = 0;
  private age = 0;
  private starts = 0;
  private backOff = 0;
  private startsAt = 0;
  private isInitialised = false;
  private lastState: object = {};

  constructor(
    private readonly cluster: FakeData,
    private readonly pod: Pod,
  ) {}

  /** Lets one second pass. */
  sync(): void {
    const { cluster, pod, age } = this;
    if (pod.status.phase === "Succeeded" || pod.status.phase === "Failed") return;
    if (cluster.second < this.startsAt || (age === 0 && !this.create())) return;
    const { readinessProbe, startupProbe } = pod.spec.containers?.[0] ?? {};
    this.age += 1;
    this.report("Running", { running: {} }, !readinessProbe || isHealthy(pod, age));
    const { periodSeconds = 10, failureThreshold = 3 } = startupProbe ?? {};
    const isKilled =
      startupProbe && !isHealthy(pod, age) && age >= periodSeconds * failureThreshold;
    const exit = isKilled ? ([137] as const) : runProgram(cluster, pod, age);
    if (exit) this.end(exit);
    if (age === 0 || exit) cluster.onStep(`${pod.metadata.name} has ${exit ? "ended" : "started"}`);
  }

  /** After a reboot, the kubelet finds the containers gone, and has forgotten its back-off. */
  reboot(): void {
    if (this.age > 0) this.end([255], "Unknown");
    [this.isInitialised, this.backOff, this.startsAt] = [false, 0, 0];
  }

  /** Returns whether the containers can start now. */
  private create(): boolean {
    const secret = this.missingSecret();
    if (this.pod.spec.containers?.some(({ image }) => isTypo(image))) {
      this.report("Pending", { terminated: { exitCode: 0 } });
    } else if (!this.initialise()) {
      this.report("Pending", { waiting: { reason: "PodInitializing" } });
    } else if (secret) {
      const message = `couldn't find key ${secret.key ?? ""} in Secret`;
      this.report("Pending", { waiting: { reason: "CreateContainerConfigError", message } });
    } else {
      this.starts += 1;
      return true;
    }
    return false;
  }

  /** An app's init containers take a second together. Those of a Job are part of its program. */
  private initialise(): boolean {
    const { pod, isInitialised: ready } = this;
    if (isOfJob(pod) || !pod.spec.initContainers?.length) return true;
    const state = ready
      ? { terminated: { exitCode: 0, reason: "Completed" } }
      : { running: { startedAt: this.cluster.time } };
    const initContainerStatuses = pod.spec.initContainers.map(({ name }) => ({
      name,
      ready,
      state,
    }));
    pod.status = { ...pod.status, initContainerStatuses };
    this.isInitialised = true;
    return ready;
  }

  private missingSecret() {
    const { metadata, spec } = this.pod;
    return (spec.containers ?? [])
      .flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []))
      .find(
        ({ name = "", key = "" }) =>
          metadata.namespace === "apps" &&
          this.cluster.get("secrets", "apps", name)?.data?.[key] === undefined,
      );
  }

  private end([exitCode, message = ""]: Exit, reason = exitCode ? "Error" : "Completed"): void {
    const { now, time: finishedAt } = this.cluster;
    const startedAt = new Date(now - this.age * 1000).toISOString();
    const state = { terminated: { exitCode, reason, message, startedAt, finishedAt } };
    this.age = 0;
    if (isOfJob(this.pod)) {
      this.report(exitCode ? "Failed" : "Succeeded", state);
      return;
    }
    this.lastState = state;
    this.startsAt = this.cluster.second + this.backOff;
    this.backOff = Math.min(300, this.backOff * 2 || 10);
    this.report("Running", { waiting: { reason: "CrashLoopBackOff" } });
  }

  private report(phase: string, state: object, ready = false): void {
    const { cluster, pod, lastState } = this;
    const restartCount = Math.max(0, this.starts - 1);
    const containerStatuses = (pod.spec.containers ?? []).map(({ name, image = "" }) =>
      isTypo(image)
        ? { name, state: { waiting: { reason: "ErrImagePull", message: `${image}: not found` } } }
        : { name, ready, restartCount, state, lastState },
    );
    // A real pod needs five seconds for its first probe, which the fake saves.
    const lastTransitionTime =
      ready === isReady(pod)
        ? (pod.status.conditions?.[0]?.lastTransitionTime ?? pod.status.startTime)
        : new Date(cluster.now + 5000).toISOString();
    const conditions = [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime }];
    this.readySeconds = ready ? this.readySeconds + 1 : 0;
    pod.status = { ...pod.status, phase, containerStatuses, ...(!isOfJob(pod) && { conditions }) };
  }
}
