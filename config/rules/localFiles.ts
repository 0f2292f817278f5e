import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Config } from "../schema";
import { type Problem, problem, type Problems } from "../problems/problems";
import { contextsIn, kubeconfigMistakes } from "../secrets/values";
import { isChartDirectory } from "../../catalogue/charts";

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

const statAt = (path: string) => statSync(localPath(path), { throwIfNoEntry: false });

function* airGapProblems({
  k3s: { airGapDirectory: directory, checksums },
}: Pick<Config, "k3s">): Problems {
  if (directory === undefined) return;
  const path = "k3s.airGapDirectory";
  const present = airGapArchitectures(directory);
  if (statAt(directory)?.isDirectory() !== true) {
    yield problem(path, `${directory} is not a directory on this machine: make it`);
  } else if (present.length === 0) {
    const fix = "copy `k3s` (amd64) or `k3s-arm64` of the release there";
    yield problem(path, `${directory} holds no k3s: ${fix}`);
  }
  for (const name of present.filter((one) => checksums[one] === undefined)) {
    const { binary, sums } = releaseParts[name];
    if (existsSync(join(localPath(directory), sums))) continue;
    const fix = `copy it there, or pin k3s.checksums.${name}`;
    yield problem(path, `${directory} has ${binary} without ${sums}: ${fix}`);
  }
}

/** Checks that a file exists, and then checks its text. */
function fileProblems(path: string, file: string, check: (text: string) => readonly string[]) {
  const mistakes = statAt(file)?.isFile()
    ? check(readFileSync(localPath(file), "utf8"))
    : ["is not a file on this machine"];
  return mistakes.map((what) => problem(path, `${file} ${what}`));
}

function* caFileProblems({ k3s }: Pick<Config, "k3s">): Problems {
  for (const [registry, { tls }] of Object.entries(k3s.registries.configs)) {
    if (tls.caFile === undefined) continue;
    yield* fileProblems(`k3s.registries.configs.${registry}.tls.caFile`, tls.caFile, (text) =>
      text.includes("-----BEGIN CERTIFICATE-----") ? [] : ["holds no certificate in PEM form"],
    );
  }
}

export function kubeconfigFileProblems({ cluster }: Config): Problem[] {
  const { source, kubeconfigPath, context } = cluster;
  if (source !== "existing" || kubeconfigPath === undefined) return [];
  const found = fileProblems("cluster.kubeconfigPath", kubeconfigPath, (text) =>
    kubeconfigMistakes(text, context),
  );
  if (found.length > 0 || context !== undefined) return found;
  const names = contextsIn(readFileSync(localPath(kubeconfigPath), "utf8"));
  return [
    {
      path: "cluster.context",
      message: `is not set, so each run would go to whichever cluster kubectl uses then: name one of ${names.join(", ")}`,
      choices: names.map((value) => ({
        effect: `deploy to ${value}`,
        keys: ["cluster", "context"],
        value,
      })),
    },
  ];
}

/**
 * The files and folders on this machine that the settings name, as they are written there. The
 * recovery file has them, or `up` says that it lacks them. A kubeconfig is left out: it belongs to an
 * existing cluster, which has no recovery file.
 */
export function namedFiles({ k3s, charts: { mirror } }: Config): string[] {
  return [
    ...Object.values(k3s.registries.configs).map(({ tls }) => tls.caFile),
    mirror !== undefined && isChartDirectory(mirror) ? mirror : undefined,
    k3s.airGapDirectory,
  ].filter((path) => path !== undefined);
}

export function localFileProblems(config: Pick<Config, "cluster" | "k3s">): Problem[] {
  if (config.cluster.source === "existing") return [];
  return [...airGapProblems(config), ...caFileProblems(config)];
}
