import { type Problem, when } from "../problems/problems";
import type { Config, MediaConfig } from "../schema";
import { cronIn } from "../values/schedules";
import { defaultTimeZone, presentZone } from "../values/timeZones";

/** Hands `cluster.timeZone` to the sections whose components see nothing else of the configuration. */
export function withTimeZone(config: Config): Config {
  const { cluster, k3s } = config;
  const { timeZone = defaultTimeZone } = cluster;
  const media: MediaConfig = { ...config.media, timeZone };
  const schedule = cronIn(k3s.snapshots.schedule, timeZone);
  return { ...config, media, k3s: { ...k3s, snapshots: { ...k3s.snapshots, schedule } } };
}

/** Schedules get the present name. `TZ` keeps the written one, since a change restarts every app. */
export function timeZoneWarnings({ cluster: { timeZone = defaultTimeZone } }: Config): Problem[] {
  const present = presentZone(timeZone);
  return when(
    present !== timeZone,
    "cluster.timeZone",
    `${timeZone} is an old name, and an app whose image lacks it runs in UTC: write ${present}, which restarts the apps`,
  );
}
