import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sshKeyPath, up as bootHosts, wipe } from "../../../lab/hosts";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { guestbookPage, read, write } from "./support/diary";
import { diaryIsBackedUp, fillDiary, show } from "./support/drills";
import { asRoot, command, edit, folder, kubectl, lab, pulumi, up } from "./support/lab";

describe("the data of apps, when all hosts are lost", () => {
  // The keepers have older backups, and are lost too.
  before(async () => {
    await diaryIsBackedUp();
    await fillDiary();
  });

  it("comes back with `--everything` on blank hosts, while backups fall due", async () => {
    const [vault] = await bootHosts(lab, [{ name: "vault", address: "10.77.0.20" }]);
    await asRoot("vault", "install -d -o pi /copies");
    edit({
      "k3s.snapshots.offHost": inShortLines({
        ssh: { host: vault?.address, user: "pi", path: "/copies", hostKey: vault?.hostKey },
      }),
    });
    await pulumi(
      ["config", "set", "--secret", "snapshotSshKey"],
      readFileSync(sshKeyPath(lab), "utf8"),
    );
    await up();
    await write("everything");
    for (const app of ["diary", "guestbook", "radarr", "valkey"])
      await command("apps", "backup", app);
    const saved = await read();
    // The restored cluster catches up on these as soon as it runs.
    const everyMinute = `--patch '{"spec":{"schedule":"* * * * *"}}'`;
    await kubectl(`patch cronjob --namespace apps backup-diary-data ${everyMinute}`);
    await kubectl(`patch cronjob --namespace postgres backup-diary ${everyMinute}`);
    await command("cluster", "backup");
    const key = join(folder(), "recovery-key.txt");
    writeFileSync(key, await command("secrets", "show", "recoveryKey"), { mode: 0o600 });
    // A backup that is being written has a longer name, which it loses.
    const snapshots = async (): Promise<string[]> =>
      (await asRoot("vault", "ls /copies/app-configs/local/snapshots")).match(/^\w{64}$/gm) ??
      assert.fail("the vault has no backup");
    const backups = await snapshots();
    const authority = () =>
      asRoot("bramble-1", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt");
    const before = await authority();
    const hosts = ["bramble-1", "bramble-4"];
    await Promise.all(hosts.map((name) => wipe(lab, name)));
    const lostAt = new Date().toISOString();
    await command("hosts", "trust", "--yes", "--replace", ...hosts);
    const said = await command(
      "cluster",
      "restore",
      "--everything",
      "--yes",
      "--recovery-key",
      key,
    );
    show(said);
    assert.deepEqual(await read(), saved);
    assert.equal(await authority(), before);
    assert.match(await guestbookPage(), /in every drill/);
    assert.match(said, /^diary +volume diary-data +\S+Z +restored/m);
    const lastDue =
      "get cronjob -n apps backup-diary-data -o 'jsonpath={.status.lastScheduleTime}'";
    assert.ok((await kubectl(lastDue)) > lostAt);
    const now = await snapshots();
    assert.deepEqual(
      backups.filter((id) => !now.includes(id)),
      [],
    );
  });
});
