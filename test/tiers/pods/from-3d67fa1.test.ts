import assert from "node:assert/strict";
import { outputOf } from "../../../components/shared/run";
import { inTurn } from "../support/order";
import { asRoot, command, askGuestbook, gatePassword, kubectl, onlyMedia, up } from "./support/lab";
import { guestbookPage } from "./support/diary";
import { deployRelease, holders, keys, useThisCheckout } from "./support/release";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const release = "3d67fa1";

const inRadarr = (script: string) =>
  kubectl(`exec --namespace media deployment/radarr -- sh -c '${script}'`);
const visits = (page: string) => Number(/counts visit (\d+)/.exec(page)?.[1]);
async function update(): Promise<string> {
  await useThisCheckout();
  return up();
}

async function exportSnapshot(host: string, scripts: string): Promise<string> {
  const said = await asRoot(host, `bash ${scripts}/k3s-snapshot.sh export --fresh yes`);
  return / as (\S+)/.exec(said)?.[1] ?? assert.fail(said);
}

async function snapshotOfFormat1(): Promise<string> {
  const pack = "git archive --format tar.gz 2ccd8a2 'components/*/scripts/*' | base64 -w 0";
  const archive = await outputOf("sh", ["-c", pack], { cwd: projectDirectory });
  await asRoot(
    "bramble-1",
    `mkdir /root/format-1; base64 -d <<<${archive} | tar -xzC /root/format-1 --strip-components 3`,
  );
  return exportSnapshot("bramble-1", "/root/format-1");
}

describe(`an update from commit ${release}`, () => {
  let earlier: { holders: string[]; keys: unknown[]; visits: number };
  let password: string;
  let snapshots: string[];

  inTurn();
  before(async () => {
    await deployRelease(release, onlyMedia("radarr"));
    password = await gatePassword();
    const page = await guestbookPage("--data", "text=before+the+update");
    await inRadarr("echo films >/config/precious");
    for (const [namespace, job] of [
      ["postgres", "backup-guestbook"],
      ["media", "backup-radarr"],
    ]) {
      await kubectl(`create job --namespace ${namespace} --from cronjob/${job} released`);
      await kubectl(
        `wait --namespace ${namespace} job/released --for condition=Complete --timeout 300s`,
      );
    }
    snapshots = [
      await exportSnapshot("bramble-1", "/usr/local/lib/bramble"),
      await snapshotOfFormat1(),
    ];
    earlier = { holders: await holders(), keys: await keys(), visits: visits(page) };
  });

  it("replaces nothing that holds data or a key", async () => {
    await update();
    for (const kind of [
      "PrivateKey",
      "RandomPassword",
      "PersistentVolume",
      "Database",
      "Command",
    ]) {
      assert.ok(
        earlier.holders.some((line) => line.includes(`${kind} `)),
        kind,
      );
    }
    const now = await holders();
    assert.deepEqual(
      earlier.holders.filter((line) => !now.includes(line)),
      [],
    );
    assert.deepEqual(await keys(), earlier.keys);
  });

  it("keeps what is in the database, in Valkey and on a volume", async () => {
    const page = await guestbookPage();
    assert.match(page, /before the update/);
    assert.ok(visits(page) > earlier.visits, page);
    assert.equal(await inRadarr("cat /config/precious"), "films");
  });

  it("restores the backups of that release, and opens the snapshots of both earlier ones", async () => {
    await askGuestbook(password, "--data", "text=after+the+backup");
    await inRadarr("echo spoilt >/config/precious");
    for (const app of ["guestbook", "radarr"]) await command("apps", "restore", app, "--yes");
    const page = await guestbookPage();
    assert.match(page, /before the update/);
    assert.doesNotMatch(page, /after the backup/);
    assert.equal(await inRadarr("cat /config/precious"), "films");
    for (const name of snapshots)
      assert.match(await command("cluster", "restore", name, "--dry-run"), /is good: taken /);
  });

  it("replaces its own recovery file, and nothing of another key or stack", async () => {
    const inStore = (script: string) =>
      asRoot("bramble-2", `cd /var/lib/bramble-copies/store; ${script}`);
    await command("cluster", "backup", "--host", "bramble-1");
    assert.match(await inStore("cat local.recovery"), /^bramble-recovery format=3 /);
    await inStore(
      "sed -i 1s/owner=.*/owner=00000000/ local.recovery; touch local.etcd.bramble-1.00000000.{1900..1999}0101T000000Z.age",
    );
    const foreign = () => inStore("sha256sum local.recovery *.00000000.*");
    const before = await foreign();
    assert.match(
      await command("cluster", "backup", "--host", "bramble-1"),
      /the recovery file is local\.\w{8}\.recovery/,
    );
    assert.equal(await foreign(), before);
    await inStore("rm *.00000000.*");
  });

  it("leaves nothing to do for the next run", async () => {
    await up("--expect-no-changes");
  });
});
