import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { ownReleases } from "./releases";
import type { Config } from "./schema";
import type { Problem } from "./problems";
import { kubeconfigMistakes } from "./secretValues";
import { chartArchive, type ChartSource, isChartDirectory } from "../catalogue/charts";
import { wantedCharts } from "../components/platform/parts";

/** Expands `~` in a local path to the home directory. */
export function localPath(path: string): string {
  return path.replace(/^~(?=\/|$)/, homedir());
}

/** Files of a k3s release for each architecture: the binary and its checksums. */
const releaseParts = {
  amd64: { binary: "k3s", sums: "sha256sum-amd64.txt" },
  arm64: { binary: "k3s-arm64", sums: "sha256sum-arm64.txt" },
} as const;

type Architecture = keyof typeof releaseParts;

const architectures = Object.keys(releaseParts) as Architecture[];

/** The architectures for which an air-gap directory contains k3s. */
export function airGapArchitectures(directory: string): Architecture[] {
  return architectures.filter((name) =>
    existsSync(join(localPath(directory), releaseParts[name].binary)),
  );
}

function airGapProblems({ k3s }: Config): Problem[] {
  const { airGapDirectory, checksums } = k3s;
  if (airGapDirectory === undefined) return [];
  const path = "k3s.airGapDirectory";
  const directory = localPath(airGapDirectory);
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return [{ path, message: `${airGapDirectory} is not a directory on this machine: make it` }];
  }
  const present = airGapArchitectures(directory);
  if (present.length === 0) {
    const fix = "copy `k3s` (amd64) or `k3s-arm64` of the release there";
    return [{ path, message: `${airGapDirectory} holds no k3s: ${fix}` }];
  }
  return present
    .filter((name) => checksums[name] === undefined)
    .filter((name) => !existsSync(join(directory, releaseParts[name].sums)))
    .map((name) => ({
      path,
      message: `${airGapDirectory} has ${releaseParts[name].binary} without ${releaseParts[name].sums}: copy it there, or pin k3s.checksums.${name}`,
    }));
}

function caFileProblems({ k3s }: Config): Problem[] {
  return Object.entries(k3s.registries.configs).flatMap(([registry, { tls }]) => {
    if (tls.caFile === undefined) return [];
    const path = `k3s.registries.configs.${registry}.tls.caFile`;
    const file = localPath(tls.caFile);
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) {
      return [{ path, message: `${tls.caFile} is not a file on this machine` }];
    }
    return readFileSync(file, "utf8").includes("-----BEGIN CERTIFICATE-----")
      ? []
      : [{ path, message: `${tls.caFile} holds no certificate in PEM form` }];
  });
}

/** Problems with the kubeconfig file of an existing cluster. */
export function kubeconfigFileProblems({ cluster }: Config): Problem[] {
  const { source, kubeconfigPath, context } = cluster;
  if (source !== "existing" || kubeconfigPath === undefined) return [];
  const path = "cluster.kubeconfigPath";
  const file = localPath(kubeconfigPath);
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) {
    return [{ path, message: `${kubeconfigPath} is not a file on this machine` }];
  }
  return kubeconfigMistakes(readFileSync(file, "utf8"), context).map((what) => ({
    path,
    message: `${kubeconfigPath} ${what}`,
  }));
}

/** Problems with local files that the configuration refers to. */
export function localFileProblems(config: Config): Problem[] {
  if (config.cluster.source === "existing") return chartFileProblems(config);
  return [...airGapProblems(config), ...caFileProblems(config), ...chartFileProblems(config)];
}

/** Charts that are missing from a local chart directory. */
function chartFileProblems(config: Config): Problem[] {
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
