import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { prepareKernel } from "../../lab/kernel";
import { withFolder } from "../support/folders";
import { withVariables } from "../support/variables";

const inotify = "proc/sys/fs/inotify";

/** Runs with a folder in place of a laptop's kernel, and with a script as modprobe. */
const withKernel = (modprobe: string, work: (root: string) => Promise<void>) =>
  withFolder((root) => {
    for (const path of [inotify, "sys/module/overlay"])
      mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, "proc/modules"), "");
    writeFileSync(join(root, inotify, "max_user_instances"), "128\n");
    writeFileSync(join(root, inotify, "max_user_watches"), "999999\n");
    writeFileSync(join(root, "modprobe"), `#!/bin/sh\n${modprobe}`, { mode: 0o755 });
    return withVariables({ PATH: `${root}:/usr/bin:/bin` }, () => work(root));
  });

async function prepare(root: string): Promise<string> {
  const lines: string[] = [];
  await prepareKernel((line) => lines.push(line), root);
  return lines.join("\n");
}

describe("the kernel under a lab", () => {
  it("gets the missing modules and higher limits, once", () =>
    withKernel('cd "${0%/*}/sys/module" && shift && mkdir "$@"', async (root) => {
      assert.match(
        await prepare(root),
        /^loaded .*: br_netfilter .*\nraised \S+ from 128 to 1024 .*$/,
      );
      const limit = (name: string) => Number(readFileSync(join(root, inotify, name), "utf8"));
      assert.deepEqual(["max_user_instances", "max_user_watches"].map(limit), [1024, 999999]);
      assert.equal(await prepare(root), "");
    }));

  it("names the commands for what the lab cannot change", () =>
    withKernel("echo not permitted >&2; exit 1", async (root) => {
      rmSync(join(root, inotify, "max_user_instances"));
      const said = await prepare(root);
      assert.match(said, /^warning: .*not permitted.*modprobe --all br_netfilter/m);
      assert.match(said, /^warning: .*sysctl fs\.inotify\.max_user_instances=1024$/m);
    }));
});
