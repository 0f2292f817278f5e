// Decides which release of k3s a cluster runs.
import { RunError } from "@pulumi/pulumi";
import { k3sDefaults } from "../../catalogue/k3s";
import { problemLine } from "../../config/problems/problems";
import { type K3sConfig, rotationProblems, signatureProblems } from "../../config/sections/k3s";
import { outside } from "../engine/outside";
import { recordedVersion } from "./recordedVersion";

/** The settings of k3s, with the release to run. */
export interface K3sRelease extends K3sConfig {
  readonly version: string;
  /** The owner has named no release, so no host may change the one that it runs. */
  readonly keepsVersion: boolean;
}

/**
 * Without `k3s.version`, a cluster keeps the release that Pulumi has recorded for its hosts, and a
 * new cluster gets the default. If the state cannot be read, or is not that of the hosts, k3s.sh
 * refuses to change their release.
 *
 * @throws RunError if the recorded release is too old for one of the settings.
 */
export function withRelease(k3s: K3sConfig, hosts: readonly { name: string }[]): K3sRelease {
  if (k3s.version !== undefined) return { ...k3s, version: k3s.version, keepsVersion: false };
  const version = recordedVersion(outside()?.past?.resources ?? [], hosts) ?? k3sDefaults.version;
  const kept = { ...k3s, version, keepsVersion: true };
  const problems = [...signatureProblems(kept), ...rotationProblems(kept)];
  if (problems.length > 0) throw new RunError(problems.map(problemLine).join("\n"));
  return kept;
}
