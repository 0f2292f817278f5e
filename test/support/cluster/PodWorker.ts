import type { Exit } from "./FakeData";
import { InitContainers } from "./InitContainers";
import { appOf, imageOf, isOfJob, isReady, type Pod } from "./pods";
import { isHealthy, runProgram } from "./programs";
import { type FakeServices, Service } from "./Service";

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
  private readonly service: Service | undefined;
  private readonly init: InitContainers | undefined;

  constructor(
    private readonly cluster: FakeServices,
    private readonly pod: Pod,
  ) {
    const role = isOfJob(pod) ? undefined : cluster.roles[appOf(pod)];
    if (role === undefined) return;
    cluster.services.add((this.service = new Service(cluster, pod, role)));
    this.init = new InitContainers(cluster, this.service);
  }

  /** Lets one second pass. */
  sync(): void {
    const { cluster, pod, age } = this;
    if (pod.status.phase === "Succeeded" || pod.status.phase === "Failed") return;
    if (cluster.second < this.startsAt || (age === 0 && !this.create())) return;
    const { readinessProbe, startupProbe } = pod.spec.containers?.[0] ?? {};
    this.age += 1;
    const passes = this.service?.isHealthy ?? isHealthy(pod, age);
    this.report("Running", { running: {} }, !readinessProbe || passes);
    const { periodSeconds = 10, failureThreshold = 3 } = startupProbe ?? {};
    const isKilled = startupProbe && !passes && age >= periodSeconds * failureThreshold;
    const exit = isKilled ? ([137] as const) : this.run(age);
    if (exit) this.end(exit);
    if (age === 0 || exit) cluster.onStep(`${pod.metadata.name} has ${exit ? "ended" : "started"}`);
  }

  /** Lets one second pass for a deleted pod. Returns whether its containers have ended. */
  terminate(): boolean {
    if (this.service?.shutDown() === false) return false;
    if (this.service) this.cluster.services.delete(this.service);
    return true;
  }

  /** After a reboot, the kubelet finds the containers gone, and has forgotten its back-off. */
  reboot(): void {
    if (this.age > 0) this.end([255], "Unknown");
    [this.isInitialised, this.backOff, this.startsAt] = [false, 0, 0];
  }

  private run(age: number): Exit | undefined {
    const { cluster, pod, service } = this;
    if (!service) return runProgram(cluster, pod, age);
    if (!service.role.migrates) return service.run(imageOf(pod), age);
    // The init container has done the work, and this one only sleeps.
    service.works = true;
    return undefined;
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
    const { pod, cluster } = this;
    if (isOfJob(pod) || !pod.spec.initContainers?.length) return true;
    if (this.init) return this.init.sync();
    const ready = this.isInitialised && (this.starts > 0 || cluster.awaitsData?.(pod) !== true);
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
    this.service?.ended();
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
