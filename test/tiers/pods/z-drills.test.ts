import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { down, powerCut, sshKeyPath, wipe } from "../../../lab/hosts";
import { readStackConfig } from "../../../operations/lib/stackFile";
import {
  editStackFile,
  inShortLines,
  type StackEdits,
} from "../../../operations/lib/stackFileEdit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { slowSuite, slow } from "../support/slow";
import { asSuperuser, diary, guestbookPage, inApp, placeOf, read, write } from "./diary";
import {
  asRoot,
  command,
  deploy,
  folder,
  kubectl,
  lab,
  labIsUp,
  pulumi,
  stack,
  up,
  writeApps,
} from "./lab";

const edit = (edits: StackEdits) => editStackFile(stack, edits, folder());
const keys = () =>
  Promise.all(
    ["recoveryKey", "appBackupPassword"].map((name) =>
      pulumi(["stack", "output", name, "--show-secrets"]),
    ),
  );
const preview = () => pulumi(["preview"]);

/** Prints the lines of a drill that are about data. */
function show(output: string): void {
  const lines = output
    .split("\n")
    .filter((line) =>
      /restored( from|$|:)|found the data|moving |^APP |^Duration|All apps/.test(line),
    );
  for (const line of new Set(lines.map((one) => one.replace(/.*(warning: |s\) )/, "").trim())))
    console.log(`      | ${line}`);
}

/** Lets new pods run on one node only. */
async function onlyOn<T>(node: string, work: () => Promise<T>): Promise<T> {
  const others = `--selector 'kubernetes.io/hostname!=${node}'`;
  await kubectl(`cordon ${others}`);
  return work().finally(() => kubectl(`uncordon ${others}`));
}

async function deployDiary(): Promise<void> {
  edit(
    Object.fromEntries(
      mediaAppNames.map((name) => [`media.apps.${name}.enabled`, name === "radarr"]),
    ),
  );
  await onlyOn("bramble-4", () => deploy({ diary }));
}

/** Deletes the files of the diary and restarts it. */
async function loseVolume(): Promise<void> {
  const { node, folder: path } = await placeOf("diary-data");
  assert.match(path, /_apps_diary-data$/);
  await asRoot(node, `find ${path} -mindepth 1 -delete`);
  await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=diary");
}

const awaitDiary = () =>
  kubectl(
    "wait pods --namespace apps --selector app.kubernetes.io/name=diary --for condition=Ready --timeout 300s",
  );

const keepersAnswer = async (mode: "644" | "000") => {
  for (const host of ["bramble-1", "bramble-2"])
    await asRoot(host, `chmod ${mode} /var/lib/bramble-copies/.ssh/authorized_keys`);
};

// Last of its tier: it takes hosts away.
describe("data that comes back by itself", () => {
  inTurn();
  before(labIsUp);

  it("lets a new app start with an empty volume, and backs up all kinds of data", async () => {
    await deployDiary();
    // Neither could be saved or restored by the app's own role.
    await asSuperuser(`CREATE EXTENSION pageinspect; CREATE ROLE auditor; CREATE TABLE hidden AS SELECT 7 AS number; ALTER TABLE hidden OWNER TO diary;
      ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; GRANT SELECT ON hidden TO auditor; ALTER DATABASE diary SET search_path = public, more`);
    await write("first");
    await guestbookPage("--data", "text=in+every+drill");
    const { installation, ...data } = await read();
    assert.match(installation, /^[\w-]{36}\n26:644$/);
    assert.deepEqual(Object.values(data), ["first", "first", "first", "first"]);
    const said = await command("apps", "backup");
    assert.match(said, /^apps\.diary-data: 2 file\(s\) of \S+ restored and compared$/m);
    assert.match(said, /^postgres-diary: 2 table\(s\) loaded into a scratch database$/m);
    assert.match(said, /^valkey: 1 file/m);
  });

  it("starts an app that has its data without the destination, and lets one wait that has lost it", async () => {
    const before = await read();
    await keepersAnswer("000");
    await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=diary");
    await awaitDiary();
    await loseVolume();
    await eventually(
      () => kubectl("logs --namespace apps deployment/diary --container await-data-0"),
      (log) => /apps\.diary-data waits for its data\. sftp:.*Permission denied/.test(log),
    );
    await keepersAnswer("644");
    await awaitDiary();
    assert.deepEqual(await read(), before);
  });

  slow(
    "says in a preview what a rename leaves behind, and that a volume cannot shrink",
    async () => {
      writeApps({ journal: diary });
      const said = await preview();
      assert.match(said, /The volume diary-data belongs to no app.*`formerly: diary`/);
      assert.match(said, /The database diary belongs to no app/);
      writeApps({ diary: { ...diary, volumes: { "/data": { size: "1Gi" } } } });
      await assert.rejects(
        preview(),
        /bramble:apps\.diary\.volumes\.\/data\.size: 1Gi is less than the 2Gi/,
      );
      writeApps({ diary });
    },
  );

  it("drill: destroy and up bring back every write, under the same keys", async () => {
    await write("unsaved");
    const [before, keysBefore] = [await read(), await keys()];
    show(await pulumi(["destroy", "--yes", "--skip-preview"]));
    show(await up());
    assert.deepEqual(await read(), before);
    assert.match(await guestbookPage(), /in every drill/);
    assert.deepEqual(await keys(), keysBefore);
    assert.match(await command("cluster", "status"), /^apps\/diary-data +\d.* ago$/m);
  });

  it("moves the volumes of a host that is removed, with every write", async () => {
    await write("moved");
    const before = await read();
    assert.equal((await placeOf("diary-data")).node, "bramble-4");
    edit({ "hosts.3": undefined });
    await onlyOn("bramble-2", async () => {
      show(await up());
      // For the next drill, which loses all kinds of data at once.
      for (const node of ["bramble-1", "bramble-3"])
        await asRoot("bramble-1", `/usr/local/lib/bramble/k3s-node.sh evacuate --node ${node}`);
    });
    assert.equal((await placeOf("diary-data")).node, "bramble-2");
    assert.deepEqual(await read(), before);
  });

  it("drill: the apps of a dead host, which kept backups too, run on the others", async () => {
    for (const app of ["diary", "radarr", "valkey"]) await command("apps", "backup", app);
    const saved = await read();
    await write("lost");
    await powerCut(lab, "bramble-2");
    // The library has no backup, nor have the apps that are turned off.
    const unsaved = [
      "storage",
      ...mediaAppNames.filter((name) => name !== "radarr").map((name) => `configs-${name}`),
    ];
    edit({
      "hosts.1.state": "gone",
      "hosts.1.discardVolumes": inShortLines([
        ...unsaved.map((name) => `media/media-${name}`),
        ...(await leftBehind()),
      ]),
    });
    const said = await up();
    show(said);
    for (const name of ["apps.diary-data\\)", "postgres-diary\\)", "radarr", "valkey"]) {
      assert.match(said, new RegExp(`${name}: restored from the backup of \\S+, \\d+ min old`));
    }
    assert.deepEqual(await read(), saved);
    assert.equal(
      await asSuperuser(
        "SELECT number, current_setting('search_path'), extname FROM hidden, pg_extension WHERE extname <> 'plpgsql'",
      ),
      "7|public, more|pageinspect",
    );
    assert.match(await guestbookPage(), /in every drill/);
    const count = (host: string) =>
      asRoot(host, "ls /var/lib/bramble-copies/store/app-configs/local/snapshots | wc -l");
    const history = await count("bramble-1");
    await eventually(
      () => count("bramble-3"),
      (found) => found === history,
    );
  });

  it("drill: --everything on blank hosts, while backups fall due", async () => {
    const { hostKey } = await wipe(lab, "bramble-4");
    await asRoot("bramble-4", "install -d -o pi /copies");
    edit({
      "hosts.1": undefined,
      "k3s.snapshots.offHost": inShortLines({
        ssh: { host: "10.77.0.14", user: "pi", path: "/copies", hostKey },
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
    const snapshots = async () =>
      (await asRoot("bramble-4", "ls /copies/app-configs/local/snapshots")).split("\n");
    const backups = await snapshots();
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

  slow("keeps the data of an app that names its former name", async () => {
    const before = await read();
    await deploy({ journal: { ...diary, formerly: "diary" } });
    assert.deepEqual(await read("journal"), before);
  });

  slow("starts an app afresh when it is told to, and can take that back", async () => {
    const before = await read("journal");
    await command("apps", "restore", "journal", "--empty", "--yes");
    const { installation, volume, database } = await read("journal");
    assert.deepEqual([volume, database], ["", ""]);
    assert.notEqual(installation, before.installation);
    show(await command("apps", "restore", "journal", "--yes"));
    assert.deepEqual(await read("journal"), before);
  });

  slow(
    "restores an archive of a volume of format 1, also after the keys were rotated",
    async () => {
      const name = "local.volume.bramble-2.apps.diary-data.20260102T030000Z.age";
      // As k3s-volumes.sh of commit 2ccd8a2 made it.
      const archive = await asRoot(
        "bramble-1",
        `cd "$(mktemp -d)"; chmod 777 .; echo archived >entries
      tar -C . --numeric-owner --xattrs --sparse -cf - . | age --encrypt --recipients-file /etc/bramble/snapshots/recipient | base64 -w 0`,
      );
      await asRoot("bramble-4", `echo ${archive} | base64 -d >/copies/${name}`);
      const before = await keys();
      await command(
        "secrets",
        "rotate",
        "recoveryKey",
        "appBackupPassword",
        "--yes",
        "--reason",
        "a test",
      );
      assert.equal(new Set([...before, ...(await keys())]).size, 4);
      assert.match(
        await command("apps", "restore", "journal", "--copy", name, "--yes"),
        /2026-01-02T03:00:00Z +restored/,
      );
      assert.equal(await inApp("journal", "cat /data/entries"), "archived");
      await command("apps", "restore", "journal", "--yes");
      assert.match(await inApp("journal", "cat /data/entries"), /everything$/);
    },
  );
});

slowSuite("data on a host that is rebuilt, and in a PostgreSQL with a replica", () => {
  const postgres = "--namespace postgres clusters.postgresql.cnpg.io/postgres";
  const awaitStatus = (field: string, value: string) =>
    kubectl(`wait ${postgres} --for 'jsonpath={.status.${field}}=${value}' --timeout 300s`).catch(
      async (error: unknown) => {
        for (const question of [
          "get --namespace postgres clusters.postgresql.cnpg.io,pods,jobs,pvc --output wide",
          "logs --namespace postgres --selector cnpg.io/cluster --all-containers --tail 20",
          "logs --namespace cnpg-system --selector app.kubernetes.io/name=cloudnative-pg --tail 40",
        ])
          console.log(await kubectl(question).catch(String));
        throw error;
      },
    );

  inTurn();
  before(async () => {
    await labIsUp();
    // The drills above leave two hosts.
    if (readStackConfig(stack, folder()).hosts.length < 4) await down(lab).then(labIsUp);
    await deployDiary();
    await write("saved");
    for (const app of ["diary", "guestbook"]) await command("apps", "backup", app);
  });

  it("fails an unchanged `up` while an app cannot get its data", async () => {
    await keepersAnswer("000");
    await loseVolume();
    await assert.rejects(up(), /error: .*diary waits for its data: sftp:.*Permission denied/);
    await keepersAnswer("644");
    await up();
    assert.equal(await inApp("diary", "cat /data/entries"), "saved");
  });

  it("moves the volumes of a live host before it is rebuilt, with every write", async () => {
    await write("rebuilt");
    const before = await read();
    show(await command("cluster", "drill", "rebuild", "bramble-4", "--yes"));
    assert.notEqual((await placeOf("diary-data")).node, "bramble-4");
    assert.deepEqual(await read(), before);
  });

  it("takes the replica's data, not the backup, when the primary's host is dead", async () => {
    edit({ "services.postgres.instances": 2 });
    await onlyOn("bramble-4", () => up().then(() => awaitStatus("readyInstances", "2")));
    await kubectl(
      `patch ${postgres} --subresource status --type merge --patch '{"status":{"targetPrimary":"postgres-2"}}'`,
    );
    await awaitStatus("currentPrimary", "postgres-2");
    const streams = () =>
      asSuperuser("SELECT replay_lsn = pg_current_wal_lsn() FROM pg_stat_replication");
    await eventually(streams, (isEqual) => isEqual === "t");
    await write("replicated");
    await eventually(streams, (isEqual) => isEqual === "t");
    const before = await read();
    await powerCut(lab, "bramble-4");
    edit({ "hosts.3.state": "gone" });
    assert.doesNotMatch(await up(), /restored from/);
    assert.deepEqual(await read(), before);
    await awaitStatus("readyInstances", "2");
  });

  it("has every write after destroy and up, with the rows of a dead and of a rebuilt host", async () => {
    await write("destroyed");
    const before = await read();
    await pulumi(["destroy", "--yes", "--skip-preview"]);
    edit({ "hosts.0.generation": 2 });
    show(await up());
    assert.deepEqual(await read(), before);
    await awaitStatus("readyInstances", "2");
  });
});

/** The claims of apps that earlier tests had. */
async function leftBehind(): Promise<string[]> {
  const claims = await eventually(() =>
    kubectl(
      `get pv --output 'jsonpath={range .items[*]}{.spec.claimRef.namespace}/{.spec.claimRef.name} {end}'`,
    ),
  );
  return claims.split(" ").filter((name) => name.startsWith("apps/") && name !== "apps/diary-data");
}
