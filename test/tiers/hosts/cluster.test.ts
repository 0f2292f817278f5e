import { strict as assert } from "node:assert";
import {
  type BringUp,
  clusterRows,
  clusterUp,
  container,
  podmanHost,
  settledNodes,
  stack,
  whole,
} from "./cluster";
import { asRoot, clusterNames, converge, tryOn } from "./lab";
import {
  onAll,
  bootId,
  commandOf,
  differences,
  fingerprint,
  runningSince,
  webAnswer,
} from "./observe";
import { reportedChanges } from "../support/run";

describe("four hosts become a cluster", () => {
  let first: BringUp;

  before(async () => {
    first = await clusterUp();
  });

  it("brings four hosts to a cluster with three voters", async () => {
    assert.deepEqual(await settledNodes(), whole);
    assert.match(first.log.join("\n"), /ready: bramble-1 bramble-2 bramble-3 bramble-4/);
  });

  it("edits a Pi's boot file on its one line, and reboots that host once and no other", async () => {
    const text = await asRoot("bramble-4", "cat /boot/firmware/cmdline.txt");
    assert.match(text, /^[^\n]* rootwait cgroup_memory=1 cgroup_enable=memory\n$/);
    assert.equal(
      await asRoot("bramble-4", "cat /boot/firmware/cmdline.txt.before-bramble"),
      text.replace(" cgroup_memory=1 cgroup_enable=memory", ""),
    );
    const rebooted = [];
    for (const name of clusterNames) {
      if ((await bootId(name)) !== first.bootIds[name]) rebooted.push(name);
    }
    assert.deepEqual(rebooted, ["bramble-4"]);
    assert.equal(first.log.filter((line) => line.includes("rebooted")).length > 0, true);
  });

  it("leaves a Podman service alone: its published port answered all the while", async () => {
    assert.ok(first.answers.length > 10, `${first.answers.length} answers`);
    assert.deepEqual([...new Set(first.answers)], ["hello\n"]);
    assert.equal(await container(), first.containerBefore);
    assert.equal(webAnswer(podmanHost), "hello\n");
  });

  it("changes nothing when every script runs again: no file, no restart, no reboot", async () => {
    const look = async (name: string) => [
      ...(await fingerprint(name)),
      await runningSince(name),
      await bootId(name),
    ];
    const before = await onAll(look);
    const second = await converge({ stack, hosts: clusterRows(), again: true });
    const after = await onAll(look);
    for (const name of clusterNames) {
      assert.deepEqual(differences(before[name] ?? [], after[name] ?? []), [], name);
    }
    assert.deepEqual(reportedChanges(second), []);
    assert.deepEqual(Object.keys(second.changes), ["update"]);
  });

  it("finds nothing to change in check mode, and changes nothing", async () => {
    const before = await onAll(fingerprint);
    const checks = first.registrations.flatMap(({ name, type }) => {
      if (type !== "command:remote:Command") return [];
      const { create, stdin, host } = commandOf(first.registrations, name);
      return create.includes(" converge ") ? [{ name, create, stdin, host }] : [];
    });
    assert.ok(checks.length >= 20, `${checks.length} commands`);
    await Promise.all(
      clusterNames.map(async (host) => {
        for (const check of checks.filter((row) => row.host === host)) {
          const command = check.create.replace(" converge ", " check ");
          const { code, stdout, stderr } = await tryOn(host, command, check.stdin);
          assert.equal(code, 0, `${check.name}: ${stdout}${stderr}`);
        }
      }),
    );
    const after = await onAll(fingerprint);
    for (const name of clusterNames) {
      assert.deepEqual(differences(before[name] ?? [], after[name] ?? []), [], name);
    }
  });

  it("tells in check mode what another wish would change, and changes nothing", async () => {
    const before = await fingerprint("bramble-1");
    const since = await runningSince("bramble-1");
    const wish = async (resource: string, from: string | RegExp, to: string, input?: string) => {
      const { create, stdin } = commandOf(first.registrations, resource);
      const command = create.replace(" converge ", " check ").replace(from, to);
      const { code, stdout } = await tryOn("bramble-1", command, input ?? stdin);
      assert.equal(code, 10, stdout);
      return stdout;
    };
    assert.match(
      await wish("bramble-1-config", "", "", "node-name: other\n"),
      /^would change: write \/etc\/bramble\/k3s\/config\.yaml$/m,
    );
    const another = "--version v1.99.0+k3s1";
    assert.match(
      await wish("bramble-1-k3s", /--version \S+/, another),
      /^would change: bring k3s/m,
    );
    assert.match(
      await wish("bramble-1-binary", /--version \S+/, another),
      /^would change: stage k3s v1\.99\.0\+k3s1/m,
    );
    assert.deepEqual(differences(before, await fingerprint("bramble-1")), []);
    assert.equal(await runningSince("bramble-1"), since);
  });

  it("never forgets a node that lives", async () => {
    const forget = "sudo -n /usr/local/lib/bramble/k3s-node.sh forget --node bramble-3";
    const { code, stderr } = await tryOn("bramble-1", forget);
    assert.equal(code, 1);
    assert.match(stderr, /bramble-3 is alive and was not forgotten/);
    assert.deepEqual(await settledNodes(), whole);
  });
});
