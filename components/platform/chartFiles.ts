import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { chartArchive, type ChartSource, isChartDirectory } from "../../catalogue/charts";
import type { Problem } from "../../config/problems/problems";
import { localPath } from "../../config/rules/localFiles";
import type { Config } from "../../config/schema";
import { ownReleases } from "../../config/sections/releases";
import { wantedCharts } from "./parts";

/** The charts that the stack installs, and that its local `charts.mirror` lacks. */
export function chartFileProblems(config: Config): Problem[] {
  const { mirror } = config.charts;
  if (mirror === undefined || !isChartDirectory(mirror)) return [];
  const path = "charts.mirror";
  const directory = localPath(mirror);
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return [{ path, message: `${mirror} is not a directory on this machine: make it` }];
  }
  return [...wantedCharts(config), ...ownReleases(config)]
    .filter((row) => !existsSync(join(directory, chartArchive(row))))
    .map((row) => ({
      path,
      message: `${mirror} has no ${chartArchive(row)}: where there is a network, \`${pullCommand(row)}\`, and copy it there`,
    }));
}

function pullCommand({ chart, repository, version }: ChartSource): string {
  return repository.startsWith("oci://")
    ? `helm pull ${repository}/${chart} --version ${version}`
    : `helm pull ${chart} --repo ${repository} --version ${version}`;
}
