import type { Exit } from "./FakeData";
import type { Pod } from "./pods";
import type { FakeServices, Service } from "./Service";

type Container = NonNullable<Pod["spec"]["initContainers"]>[number];

/** Runs the init containers of an app with a role in turn, and restarts one that fails. */
export class InitContainers {
  private finished = 0;
  private current = { age: 0, failures: 0, startsAt: 0, lastState: {} };

  constructor(
    private readonly cluster: FakeServices,
    private readonly service: Service,
  ) {}

  /** Lets one second pass. Returns whether all had succeeded before it. */
  sync(): boolean {
    const { cluster, current } = this;
    const container = this.service.pod.spec.initContainers?.[this.finished];
    if (container === undefined) return true;
    if (cluster.second < current.startsAt) return false;
    const [exitCode, message] = this.run(container) ?? [];
    const startedAt = new Date(cluster.now - current.age * 1000).toISOString();
    current.age += 1;
    if (exitCode === undefined) this.report({ running: { startedAt } }, current.failures);
    else if (exitCode === 0) {
      this.finished += 1;
      this.current = { age: 0, failures: 0, startsAt: 0, lastState: {} };
      this.report({ waiting: { reason: "PodInitializing" } }, 0);
    } else {
      const backOff = current.failures && Math.min(300, 5 * 2 ** current.failures);
      const finishedAt = cluster.time;
      this.current = {
        age: 0,
        failures: current.failures + 1,
        startsAt: cluster.second + backOff,
        lastState: { terminated: { exitCode, message, reason: "Error", startedAt, finishedAt } },
      };
      this.report({ waiting: { reason: "CrashLoopBackOff" } }, current.failures);
    }
    return false;
  }

  /** The import writes two kinds that take time: a one-off service, and a wait for `host:port`. */
  private run({ name = "", image = "", command = [] }: Container): Exit | undefined {
    const { cluster, service } = this;
    if (service.role.migrates && name.startsWith("run-"))
      return service.run(image, this.current.age);
    const hosts = command.flatMap((word) => /^([\w-]+):\d+$/.exec(word)?.[1] ?? []);
    return hosts.every((host) => service.peer(cluster.aliases.get(host) ?? host)) ? [0] : undefined;
  }

  private report(state: object, restartCount: number): void {
    const [{ pod }, { lastState }] = [this.service, this.current];
    const initContainerStatuses = pod.spec.initContainers?.map(({ name }, index) => {
      if (index === this.finished) return { name, ready: false, restartCount, state, lastState };
      return index < this.finished
        ? { name, ready: true, state: { terminated: { exitCode: 0, reason: "Completed" } } }
        : { name, ready: false, state: { waiting: { reason: "PodInitializing" } } };
    });
    pod.status = { ...pod.status, initContainerStatuses };
  }
}
