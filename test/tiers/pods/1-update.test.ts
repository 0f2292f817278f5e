import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { down } from "../../../lab/hosts";
import { labUp } from "../../../lab/lab";
import { outputOf } from "../../../operations/lib/run";
import { projectDirectory } from "../../../operations/lib/stackFile";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import {
  asRoot,
  command,
  askGuestbook,
  gatePassword,
  kubectl,
  lab,
  labCommand,
  labOptions,
  pulumi,
} from "./lab";
import { guestbookPage } from "./diary";

const release = "3d67fa1";

/** Unpacks the release's program. It runs with the packages of this checkout. */
async function releasedProgram(): Promise<string> {
  const folder = join(labFolder(lab), "release");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  await outputOf("git", ["archive", `--output=${folder}.tar`, release], { cwd: projectDirectory });
  await outputOf("tar", ["-xf", `${folder}.tar`, "-C", folder]);
  symlinkSync(join(projectDirectory, "node_modules"), join(folder, "node_modules"));
  return join(folder, "index.ts");
}

const precious =
  /^(random|tls):|:(Namespace|PersistentVolumeClaim|Secret|Release|Cluster|Database|DatabaseRole)(Patch)?$/;

/** All that holds data or a key, or whose deletion would wipe a host, with what a replacement changes. */
async function holders(): Promise<string[]> {
  const { deployment } = JSON.parse(await pulumi(["stack", "export"])) as {
    deployment: { resources: { urn: string; type: string; id?: string; created: string }[] };
  };
  const kept = deployment.resources.filter(
    ({ type, urn }) => precious.test(type) || urn.endsWith("-teardown"),
  );
  const kinds = "namespaces,persistentvolumes,persistentvolumeclaims,clusters.postgresql.cnpg.io";
  const objects = await kubectl(
    `get ${kinds} -A --output 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{"\\n"}{end}'`,
  );
  return [
    ...kept.map(({ type, id = "", created }) => `${type} ${id} ${created}`),
    ...objects.split("\n"),
  ];
}

async function keys(): Promise<unknown[]> {
  const outputs = JSON.parse(
    await pulumi(["stack", "output", "--json", "--show-secrets"]),
  ) as Record<string, unknown>;
  return ["recoveryKey", "appBackupPassword", "ingressPassword", "mediaPassword"].map(
    (name) => outputs[name] ?? assert.fail(name),
  );
}

const inRadarr = (script: string) =>
  kubectl(`exec --namespace media deployment/radarr -- sh -c '${script}'`);
const visits = (page: string) => Number(/counts visit (\d+)/.exec(page)?.[1]);
const update = async () => succeeded(await labCommand("up", "--k3s", labOptions.k3s));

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
    await down(lab);
    assert.equal(await labUp(labOptions, await releasedProgram()), 0);
    password = await gatePassword();
    const page = await askGuestbook(password, "--data", "text=before+the+update");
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
    assert.match(
      await update(),
      /4 nodes Ready, 3 voting etcd members, 8 media apps running\.\nChanged: /,
    );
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
    const page = await askGuestbook(password);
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

  it("leaves nothing to do for the next `lab up`", async () => {
    assert.match(await update(), /^Nothing changed\.$/m);
  });
});
