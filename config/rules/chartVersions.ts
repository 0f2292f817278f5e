// The rules for a `version` of the platform's charts that is older than Bramble's values need.
import { problem, type Problem, when } from "../problems/problems";
import type { Config } from "../schema";
import { usedServices } from "../derived";

/** Whether a version is given, and older than `oldest`. */
const isOlderChart = (version: string | undefined, oldest: string): boolean =>
  version !== undefined &&
  version.replace(/^v/, "").localeCompare(oldest, "en", { numeric: true }) < 0;

const fix = (oldest: string) => `remove the key, or set ${oldest} or newer`;

export function* chartVersionProblems(config: Config): Iterable<Problem> {
  const { apps, releases, platform, services } = config;
  const rows = [...Object.values(apps), ...Object.values(releases)];
  const hasGatedPaths = rows.some(({ gatedPaths }) => gatedPaths !== undefined);
  const { enabled, version } = platform.traefik;
  // Chart 41.5.0 is the first with Traefik 3.7.13.
  if (enabled && hasGatedPaths && isOlderChart(version, "41.5.0"))
    yield problem(
      "platform.traefik.version",
      `the Traefik of chart ${String(version)} lets a malformed request pass \`gatedPaths\`: ${fix("41.5.0")}`,
    );
  if (usedServices(config).includes("valkey") && isOlderChart(services.valkey.version, "1.0.0"))
    yield problem(
      "services.valkey.version",
      `chart ${String(services.valkey.version)} would start Valkey without its volume: ${fix("1.0.0")}`,
    );
}

export function chartVersionWarnings({ platform: { monitoring } }: Config): Problem[] {
  return when(
    monitoring.enabled && isOlderChart(monitoring.version, "97.0.0"),
    "platform.monitoring.version",
    `with chart ${String(monitoring.version)}, Prometheus may send its token unencrypted: ${fix("97.0.0")}`,
  );
}
