import { problem, type Problem, valueAt } from "../problems/problems";
import type { Config } from "../schema";
import { cronIn } from "../values/schedules";
import { presentZone } from "../values/timeZones";

/**
 * Hands `cluster.timeZone` to the sections whose components see nothing else of the configuration.
 * It overrides `media.timeZone`: `init` once wrote that key unasked, so it does not show that
 * somebody wants the media apps in a zone of their own.
 */
export function withTimeZone(config: Config): Config {
  const { cluster, media, k3s } = config;
  const { timeZone } = cluster;
  const schedule = cronIn(k3s.snapshots.schedule, timeZone);
  return {
    ...config,
    media: { ...media, timeZone: timeZone ?? media.timeZone },
    k3s: { ...k3s, snapshots: { ...k3s.snapshots, schedule } },
  };
}

/** Schedules get the present name. `TZ` keeps the written one, since a change restarts every app. */
function oldNameWarnings({ cluster, media }: Config): Problem[] {
  const { timeZone } = media;
  const present = presentZone(timeZone);
  if (present === timeZone || (cluster.timeZone === undefined && !media.enabled)) return [];
  const message = `${timeZone} is an old name, and an app whose image lacks it runs in UTC: write ${present}, which restarts the apps`;
  return [problem(cluster.timeZone === undefined ? "media.timeZone" : "cluster.timeZone", message)];
}

/** @param input the sections as they were written, without defaults. */
export function timeZoneWarnings(input: unknown, config: Config): Problem[] {
  const { timeZone } = config.cluster;
  const old = oldNameWarnings(config);
  const own = valueAt(input, ["media", "timeZone"]);
  if (timeZone === undefined || typeof own !== "string" || own === timeZone) return old;
  const message = `${own} is ignored, because cluster.timeZone is ${timeZone}: remove this key`;
  return [...old, problem("media.timeZone", message)];
}
