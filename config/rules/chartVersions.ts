// The rules for a `version` of the platform's charts that is older than Bramble's values need.
import { z } from "zod";
import { problem, type Problem, when } from "../problems/problems";
import type { Config } from "../schema";
import { usedServices } from "../derived";

/** Whether a version is given, and older than `oldest`. */
const isOlderChart = (version: string | undefined, oldest: string): boolean =>
  version !== undefined &&
  version.replace(/^v/, "").localeCompare(oldest, "en", { numeric: true }) < 0;

const fix = (oldest: string) => `remove the key, or set ${oldest} or newer`;

const hasGatedPaths = ({ apps, releases }: Config): boolean =>
  [...Object.values(apps), ...Object.values(releases)].some((row) => row.gatedPaths !== undefined);

const pinnedImage = z.object({ image: z.object({ tag: z.string() }) });

/** The values that version 1 of Valkey's chart has renamed. It fails on them in the middle of a run. */
const valkeyRenames = { dataStorage: "persistence", valkeyConfig: "extraConfig", env: "extraEnv" };

export function* chartVersionProblems(config: Config): Iterable<Problem> {
  const { platform, services } = config;
  const { enabled, version } = platform.traefik;
  // Chart 41.5.0 is the first with Traefik 3.7.13.
  if (enabled && hasGatedPaths(config) && isOlderChart(version, "41.5.0"))
    yield problem(
      "platform.traefik.version",
      `the Traefik of chart ${String(version)} lets a malformed request pass \`gatedPaths\`: ${fix("41.5.0")}`,
    );
  if (platform.monitoring.enabled && isOlderChart(platform.monitoring.version, "97.0.0"))
    yield problem(
      "platform.monitoring.version",
      `with chart ${String(platform.monitoring.version)}, Prometheus may send its token unencrypted: ${fix("97.0.0")}`,
    );
  if (!usedServices(config).includes("valkey")) return;
  for (const [former, key] of Object.entries(valkeyRenames))
    if (former in (services.valkey.values ?? {}))
      yield problem(
        `services.valkey.values.${former}`,
        `the chart calls this \`${key}\`: rename it, and compare its form with the chart's UPGRADE.md`,
      );
  const tag = pinnedImage.safeParse(services.valkey.values).data?.image.tag;
  if (/^([78]|9\.0)\b/.test(tag ?? ""))
    yield problem(
      "services.valkey.values.image.tag",
      `Valkey ${String(tag)} cannot keep an app out of other databases: ${fix("9.1")}`,
    );
  if (isOlderChart(services.valkey.version, "1.0.0"))
    yield problem(
      "services.valkey.version",
      `chart ${String(services.valkey.version)} would start Valkey without its volume: ${fix("1.0.0")}`,
    );
}

/** An image that the owner pins has the same flaw as that of an older chart. */
export function chartVersionWarnings(config: Config): Problem[] {
  const { enabled, values } = config.platform.traefik;
  const tag = pinnedImage.safeParse(values).data?.image.tag;
  return when(
    enabled && hasGatedPaths(config) && isOlderChart(tag, "3.7.13"),
    "platform.traefik.values.image.tag",
    `Traefik ${String(tag)} lets a malformed request pass \`gatedPaths\`: ${fix("v3.7.13")}`,
  );
}
