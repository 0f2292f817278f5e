import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { labEnvironment } from "../../../../lab/command";
import { inside } from "../../../../lab/hosts";
import { eventually } from "../../support/eventually";
import { hostsOf } from "../../support/hosts";
import { folder, lab, pulumi } from "./lab";

/** Ctrl+C and `kill -9`. */
export const interruptions = ["SIGINT", "SIGKILL"] as const;

/**
 * Runs `pulumi up` and interrupts it, then unlocks the stack if the CLI could not.
 *
 * @param seen for each sign of the right moment: arguments of kubectl, and the rest of a pipeline.
 */
export async function interruptUp(signal: (typeof interruptions)[number], ...seen: string[]) {
  const argv = inside(lab, ["pulumi", "up", "--yes", "--non-interactive"]);
  const env = { ...(await labEnvironment(lab)), PULUMI_SKIP_CHECKPOINTS: undefined };
  // In a process group of its own, all of which gets a Ctrl+C.
  const child = spawn(argv[0] ?? "", argv.slice(1), { cwd: folder(), env, detached: true });
  let said = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (more: string) => (said += more));
  const ended = once(child, "exit");
  const condition = seen.map((one) => `k3s kubectl 2>/dev/null ${one}`).join(" && ");
  // Looking takes a core, which the preview needs.
  const isSeen = eventually(() => said.includes("Updating ("))
    .then(() => hostsOf(lab).when("bramble-1", condition))
    .then(() => true);
  assert.ok(await Promise.race([isSeen, ended.then(() => false)]), `it ended too soon:\n${said}`);
  process.kill(-(child.pid ?? NaN), signal);
  await ended;
  assert.notEqual(child.exitCode, 0, said);
  if (signal === "SIGKILL") await pulumi(["cancel", "--yes"]);
}
