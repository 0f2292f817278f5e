import { strict as assert } from "node:assert";
import { sshKeyPath } from "../../../lab/hosts";
import { chosenK3s } from "../../../lab/k3s";
import type { ProgramResult } from "../support/run";
import {
  clusterUp,
  asRoot,
  operator,
  recoveryKeyFile,
  secretsOf,
  servers,
  type Stack,
  vault,
  vaultLab,
} from "./restoreLab";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { first, lastRun, members, newestCopy, note, noted, second, third } from "./snapshots";

/** Whether k3s runs on each server, and would after a power cut. */
async function units(): Promise<string[]> {
  const ask = "systemctl is-active k3s; systemctl is-enabled k3s";
  return Promise.all(servers.map((name) => asRoot(name, ask)));
}

/** An unzipped copy of a server's snapshot, changed by a Perl substitution, with a digest that fits again. */
async function changedSnapshot(on: string, name: string, change: string): Promise<string> {
  const copy = `changed-${on}-${String(Date.now())}`;
  await asRoot(
    on,
    `cd /var/lib/rancher/k3s/server/db/snapshots
     bash -c 'source /usr/local/lib/bramble/lib.sh; source /usr/local/lib/bramble/snapshots.sh; content_of ${name}' >.whole
     head -c -32 .whole | perl -0777 -pe '${change}' >.changed
     ! cmp -s -n "$(stat -c %s .changed)" .whole .changed
     openssl dgst -sha256 -binary .changed | cat .changed - >${copy}
     rm .whole .changed`,
  );
  return copy;
}

const sampler = `while :; do cat /proc/[0-9]*/cmdline 2>/dev/null; sleep 0.05; done >/run/sampled`;

describe("snapshots leave the hosts and bring a cluster back", () => {
  let wanted: Stack;
  let up: ProgramResult;
  let key: string;

  inTurn();
  before(async () => {
    ({ wanted, up } = await clusterUp());
    key = recoveryKeyFile(up);
  });

  it("has a timer on each server, one after the other, and changes nothing the second time", async () => {
    for (const [turn, name] of servers.entries()) {
      const unit = await asRoot(
        name,
        "systemctl cat bramble-snapshot.service bramble-snapshot.timer",
      );
      assert.match(unit, new RegExp(`ExecStartPre=/bin/sleep ${String(turn * 600)}$`, "m"));
      assert.equal(
        (await asRoot(name, "systemctl is-active bramble-snapshot.timer")).trim(),
        "active",
      );
      const check = `/usr/local/lib/bramble/k3s-snapshot.sh check --schedule '*-*-* 00/6:30:00' --delay ${String(turn * 600)}`;
      assert.equal(await asRoot(name, check), "unchanged\n");
    }
  });

  it("copies a fresh snapshot of every server, reads it back, and tells when", async () => {
    await asRoot(first, note("before"));
    await asRoot(first, `systemd-run --quiet --unit=sampler /bin/sh -c '${sampler}'`);
    const said = succeeded(await operator("backup"));
    for (const name of servers) {
      assert.match(said, new RegExp(`^${name}: copied .* \\(\\d+ bytes, read back\\)$`, "m"));
    }
    assert.equal(lastRun("backup").outcome, "succeeded");
    const metric = await asRoot(first, "cat /var/lib/bramble/metrics/bramble-snapshot.prom");
    const at = /^bramble_snapshot_last_success_timestamp_seconds\{destination="ssh"\} (\d+)$/m.exec(
      metric,
    );
    assert.ok(Math.abs(Number(at?.[1]) - Date.now() / 1000) < 600, metric);
    assert.match(await asRoot(first, "cat /var/lib/bramble/snapshot-status"), /"result":"ok"/);
  });

  it("leaves no token where it must not be: arguments, logs, or in clear at the destination", async () => {
    await asRoot(first, "systemctl stop sampler");
    const processes = await asRoot(first, "tr '\\0' '\\n' </run/sampled | sort -u");
    const journal = await asRoot(first, "journalctl --no-pager --output cat");
    const copies = await asRoot(vault, "cat /home/copies/store/* | base64 -w 0");
    const stored = Buffer.from(copies, "base64").toString("latin1");
    for (const secret of secretsOf(wanted, up)) {
      assert.ok(secret.length > 8);
      for (const [where, text] of Object.entries({ processes, journal, stored })) {
        assert.ok(!text.includes(secret), `${where} holds a secret`);
      }
    }
    assert.match(stored, /^age-encryption\.org/);
  });

  it("keeps as many copies as asked, of each server its own", async () => {
    const copy = await newestCopy(first);
    const older = ["2021", "2022", "2023"].map((year) =>
      copy.replace(/\.20\d\d(?=\d{4}T)/, `.${year}`),
    );
    const copying = `cd /home/copies/store; for name in ${older.join(" ")}; do cp -p ${copy} $name; done`;
    await asRoot(vault, copying);
    succeeded(await operator("backup", "--host", first));
    const names = await asRoot(vault, "ls /home/copies/store");
    assert.equal(names.split("\n").filter((name) => name.includes(`.${first}.`)).length, 3, names);
    assert.equal(names.split("\n").filter((name) => name.includes(`.${second}.`)).length, 1, names);
  });

  it("tells the steps and changes nothing in a dry run", async () => {
    const name = await newestCopy(second);
    const dry = succeeded(await operator("restore", name, "--dry-run", "--recovery-key", key));
    assert.match(dry, /is good: taken /);
    assert.match(dry, /stop k3s on bramble-1, bramble-2, bramble-3/);
    assert.match(dry, /Nothing was changed/);
    assert.equal(await noted(first), "before");
    assert.equal(await asRoot(first, "ls /var/lib/bramble/restore 2>/dev/null || true"), "");
  });

  it("opens with no other key than the recovery key", async () => {
    const name = await newestCopy(second);
    const wrong = ["--recovery-key", sshKeyPath(vaultLab)];
    const { code, stderr } = await operator("restore", name, "--yes", ...wrong);
    assert.equal(code, 1);
    assert.match(stderr, /^bramble-\d: home\.etcd\S+ does not open with this recovery key/);
    assert.equal(await noted(first), "before");
  });

  it("restores the whole cluster from a copy", async () => {
    const name = await newestCopy(second);
    await asRoot(first, note("after"));
    const said = succeeded(await operator("restore", name, "--yes", "--recovery-key", key));
    for (const server of servers) assert.equal(await noted(server), "before", said);
    assert.deepEqual(await members(first), [...servers]);
    const run = lastRun("restore");
    assert.equal(run.outcome, "succeeded");
    assert.equal(run.measured["voters"], 3);
    assert.deepEqual(
      run.phases.map(({ name: phase }) => phase),
      [
        ...["snapshot-now", "stop", "reset", `start ${first}`, "passwords", "volumes"],
        ...[`join ${second}`, `join ${third}`, "health", "finish"],
      ],
    );
    assert.match(await asRoot(second, "ls /var/lib/bramble/kept"), /^db-/m);
    const held = await asRoot(first, "journalctl --unit bramble-waiting-nodes --output cat");
    assert.match(held, new RegExp(`^Started .* ${second} ${third}\\b[^]*^Stopped `, "m"));
  });

  it("brings the cluster back as it was when k3s fails to reset", async () => {
    await asRoot(first, note("present"));
    const name = (await asRoot(second, "/usr/local/lib/bramble/k3s-snapshot.sh save")).trim();
    // k3s alone notices: what it keeps in there no longer decrypts.
    const sealed = "s{/bootstrap/\\w{12}.{40}\\K[\\w+/]{8}}{AAAAAAAA}gs";
    const damaged = await changedSnapshot(second, name, sealed);
    const configuration = "cd /etc/rancher/k3s && sha256sum *-token config.yaml.d/*";
    const before = await asRoot(second, configuration);
    const { code, stderr } = await operator("restore", damaged, "--yes");
    assert.equal(code, 1);
    // k3s finds the data under its token's key, so it passes on the error of Go's cipher.
    const cause = (await chosenK3s()).real ? "message authentication failed" : "different token";
    assert.match(stderr, new RegExp(`bramble-2: k3s could not reset to changed-.*${cause}`));
    assert.match(stderr, /^the cluster is as it was before the restore$/m);
    assert.deepEqual(
      await units(),
      servers.map(() => "active\nenabled\n"),
    );
    assert.equal(await asRoot(second, configuration), before);
    for (const server of servers) assert.equal(await noted(server), "present");
    assert.deepEqual(await members(second), [...servers]);
    await asRoot(first, note("before"));
  });
});
