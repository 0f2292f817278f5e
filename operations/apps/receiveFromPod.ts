import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { environmentOf } from "../../components/shared/run";

/**
 * Runs a command in a pod, and writes its output to a file or unpacks it into a folder. As in
 * `wholeOutput`, a random marker at the end shows that the output was not cut off.
 */
export async function receive(
  exec: readonly string[],
  command: readonly string[],
  target: string,
  isFolder: boolean,
) {
  const marker = randomUUID();
  const shell = ["sh", "-c", '"$@" && printf %s "$0" && cat >/dev/null', marker];
  await mkdir(isFolder ? target : dirname(target), { recursive: true });
  const kubectl = spawn("kubectl", [...exec, "--", ...shell, ...command], {
    env: environmentOf("kubectl"),
  });
  const errors = text(kubectl.stderr);
  kubectl.stdin.on("error", () => undefined);
  const seen = { isWhole: false };
  async function* untilMarker() {
    let held = Buffer.alloc(0);
    for await (const chunk of kubectl.stdout) {
      const all = Buffer.concat([held, chunk as Buffer]);
      held = all.subarray(-marker.length);
      seen.isWhole = held.toString() === marker;
      yield all.subarray(0, all.length - held.length);
      if (seen.isWhole) return;
    }
  }
  try {
    await once(kubectl, "spawn");
    if (isFolder) await unpack(untilMarker(), target);
    else await pipeline(untilMarker(), createWriteStream(target));
    if (!seen.isWhole) throw new Error("the connection broke off");
  } catch (error) {
    kubectl.kill();
    const reason = (await errors)
      .split("\n")
      .findLast((line) => line && !line.startsWith("command terminated"));
    throw new Error(
      `the download failed: ${[(error as Error).message, reason].filter(Boolean).join("; ")}`,
      { cause: error },
    );
  } finally {
    kubectl.stdin.end();
  }
}

/** Ignores write errors: tar may exit at the end of the archive, before the end marker has come. */
async function unpack(archive: AsyncIterable<Buffer>, folder: string): Promise<void> {
  const options = ["-x", "-f", "-", "--no-same-owner", "--no-same-permissions", "-C", folder];
  const tar = spawn("tar", options, {
    env: environmentOf("tar"),
    stdio: ["pipe", "ignore", "pipe"],
  });
  await once(tar, "spawn");
  const [errors, closed] = [text(tar.stderr), once(tar, "close")];
  tar.stdin.on("error", () => undefined);
  for await (const chunk of archive) {
    if (tar.exitCode) break;
    await new Promise((done) => tar.stdin.write(chunk, done));
  }
  tar.stdin.end();
  await closed;
  if (tar.exitCode !== 0) throw new Error((await errors).split("\n")[0]);
}
