// Ends the backup jobs whose pods do not start, as when a NAS cannot be mounted. Such a Job raises no
// alert and keeps its CronJob from starting another. One that runs ends itself; see watchdog.sh.
import type { Api } from "../../cluster/client.ts";
import { endOf, isOfBackups, podOf } from "./jobs.ts";
import { type Job, pathOf, statusesOf } from "../../cluster/kinds.ts";
import type { Seen } from "./round.ts";

/** In milliseconds. It is long enough to pull an image on a slow line. */
const patience = 2 * 3600_000;

/** Returns the function that makes such Jobs fail. */
export function unstartedEnder(api: Api) {
  let idleSince = new Map<string | undefined, number>();
  return async ({ jobs, pods, now }: Pick<Seen, "jobs" | "pods" | "now">): Promise<void> => {
    const running = pods.filter((pod) => statusesOf(pod).some(({ state }) => state.running));
    const isIdle = (job: Job) => isOfBackups(job) && !endOf(job) && !podOf(job, running);
    const idle = jobs.filter(isIdle).map(({ metadata }) => metadata);
    idleSince = new Map(idle.map(({ uid }) => [uid, idleSince.get(uid) ?? now]));
    for (const { namespace, name, uid } of idle) {
      if (now - (idleSince.get(uid) ?? now) < patience) continue;
      idleSince.delete(uid);
      await api(pathOf("jobs", namespace, name), "PATCH", { spec: { activeDeadlineSeconds: 1 } });
    }
  };
}
