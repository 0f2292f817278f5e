import { spawnSync } from "node:child_process";
import { log, RunError } from "@pulumi/pulumi";
import { oldestPulumi, updatePulumi } from "../../catalogue/pulumi";
import { versionQuestion } from "./sdk";

/**
 * Refuses an engine that is too old. It need not be the `pulumi` on PATH. Another process asks it,
 * because the SDK answers only with a promise, and resources would not wait for that.
 *
 * @param address where the engine listens.
 * @throws RunError with one line.
 */
export function requireEngineVersion(address: string): void {
  const { args, env } = versionQuestion(address, `>=${oldestPulumi}`);
  const { status, stdout, error } = spawnSync(process.execPath, args, {
    env: { ...process.env, NODE_OPTIONS: "", ...env },
    encoding: "utf8",
    timeout: 120_000,
  });
  if (status === 0) return;
  const answer = error?.message ?? stdout.trim();
  // A CLI before 3.217 does not know the question.
  const [refusal, version = ""] = /( \S+) does not satisfy|does not support/.exec(answer) ?? [];
  if (refusal !== undefined) {
    throw new RunError(`the Pulumi CLI${version} is too old: ${updatePulumi}; no changes made`);
  }
  void log.warn(`cannot check that the Pulumi CLI is ${oldestPulumi} or newer: ${answer}`);
}
