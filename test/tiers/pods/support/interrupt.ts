import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { labEnvironment } from "../../../../lab/command";
import { inside } from "../../../../lab/hosts";
import { eventually } from "../../support/eventually";
import { hostsOf } from "../../support/hosts";
import { folder, lab, pulumi } from "./lab";

/**
 * Runs `pulumi up` and interrupts it, then unlocks the stack if the CLI could not.
 *
 * @param seen for each sign of the right moment: arguments of kubectl, and the rest of a pipeline.
 */
export async function interruptUp(signal: "SIGINT" | "SIGKILL", ...seen: string[]) {
  const argv = inside(lab, ["pulumi", "up", "--yes", "--non-interactive"]);
  const env = await labEnvironment(lab);
  // In a process group of its own, all of which gets a Ctrl+C.
  const child = spawn(argv[0] ?? "", argv.slice(1), { cwd: folder(), env, detached: true });
  let said = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (more: string) => (said += more));
  const ended = once(child, "exit");
  const condition = seen.map((one) => `k3s kubectl 2>/dev/null ${one}`).join(" && ");
  // Looking takes a core, which the preview needs.
  const isSeen = eventually(() => said.includes("Updating (")).then(() =>
    hostsOf(lab).when("bramble-1", condition),
  );
  const missed = await Promise.race([
    isSeen.then(() => undefined, String),
    ended.then(() => "it ended too soon"),
  ]);
  // Also if the moment was missed: the run must not go on into the next test.
  if (child.exitCode === null) process.kill(-(child.pid ?? NaN), missed ? "SIGKILL" : signal);
  await ended;
  if (missed || signal === "SIGKILL") await pulumi(["cancel", "--yes"]);
  assert.equal(missed, undefined, `${missed ?? ""}\n${said}`);
  assert.notEqual(child.exitCode, 0, said);
}
