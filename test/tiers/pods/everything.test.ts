import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sshKeyPath, up as bootHosts, wipe } from "../../../lab/hosts";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { guestbookPage, read, write } from "./support/diary";
import { asRoot, command, edit, folder, kubectl, lab, labIsUp, pulumi, stack } from "./support/lab";
import { deployDiary, show } from "./support/drills";

describe("a cluster whose hosts are all lost", () => {
  before(labIsUp);

  it("drill: --everything on blank hosts, while backups fall due", async () => {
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
    await deployDiary();
    await guestbookPage("--data", "text=in+every+drill");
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
    const snapshots = async () =>
      (await asRoot("vault", "ls /copies/app-configs/local/snapshots")).split("\n");
    const backups = await snapshots();
    const authority = () =>
      asRoot("bramble-1", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt");
    const before = await authority();
    const hosts = readStackConfig(stack, folder()).hosts.map(({ name }) => name);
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
    assert.ok(
      (await kubectl(
        "get cronjob --namespace apps backup-diary-data --output 'jsonpath={.status.lastScheduleTime}'",
      )) > lostAt,
    );
    const now = await snapshots();
    assert.deepEqual(
      backups.filter((id) => !now.includes(id)),
      [],
    );
  });
});
