import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { zipped } from "../../support/zip";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { dataFolder, k3sAnswers, startServer } from "./k3s";

const settings = "/etc/bramble/snapshots";

const store = "/var/lib/bramble-copies/store";

/** A server that keeps its copies on itself, through Debian's sshd. */
function keeper(host: Host): void {
  startServer(host);
  host.sh(`mkdir -p ${settings} /run/sshd
    for key in ${settings}/ssh-key /root/recovery /run/host-key; do
      ssh-keygen -qt ed25519 -N '' -C '' -f $key
    done
    cp /root/recovery.pub ${settings}/recipient
    /usr/sbin/sshd -h /run/host-key -o ListenAddress=127.0.0.1
    printf '%s\\n' cluster=home retention=2 kind=ssh host=127.0.0.1 port=22 user=bramble-copies \\
      path=${store} "hostKey=$(cat /run/host-key.pub)" >${settings}/destination`);
  succeeded(host.script("copies.sh", ["converge"], host.read(`${settings}/ssh-key.pub`).trim()));
}

describe("copies.sh, k3s-snapshot.sh, offhost.sh and k3s-restore.sh", () => {
  it(
    "copies a snapshot, fetches it with the recovery key, and tells why a reset to it fails",
    onHost((host) => {
      keeper(host);
      succeeded(host.script("k3s-snapshot.sh", ["export"]));
      const name = host.sh(`ls ${store}`).trim();
      const restore = (verb: string, copy: string) =>
        host.script(
          "k3s-restore.sh",
          [verb, "--name", copy, "--from", "off-host", "--id", "1"],
          host.read("/root/recovery"),
        );
      assert.equal(restore("fetch", "missing").code, 1);
      assert.equal(
        host.try("grep -rls 'PRIVATE KEY' /run /tmp /var/lib/bramble").stdout,
        "/run/host-key\n",
      );
      succeeded(restore("fetch", name));
      host.sh(
        `cmp ${dataFolder}/server/db/snapshots/* /var/lib/bramble/restore/incoming/*/bramble-*`,
      );

      succeeded(restore("stop", name));
      k3sAnswers(host, '"server --cluster-reset"*) echo Killed; exit 137 ;;');
      assert.match(restore("reset", name).stderr, /k3s could not reset to home\.etcd/);
    }),
  );

  for (const commit of ["2ccd8a2", "3d67fa1"]) {
    it(
      `fetches a copy that the scripts of commit ${commit} have made`,
      onHost((host) => {
        keeper(host);
        const pack = ["archive", "--format=tar.gz", commit, "components/*/scripts/*"];
        host.write(
          "/root/old.txt",
          execFileSync("git", pack, { cwd: projectDirectory }).toString("base64"),
        );
        host.sh(`cd /root; base64 -d old.txt | tar -xz --strip-components 3
          echo token >${dataFolder}/server/token; bash /root/k3s-snapshot.sh export`);
        const fetch = [
          "fetch",
          "--name",
          host.sh(`ls ${store}`).trim(),
          "--from",
          "off-host",
          "--id",
          "1",
        ];
        succeeded(host.script("k3s-restore.sh", fetch, host.read("/root/recovery")));
        host.sh(
          `cmp ${dataFolder}/server/db/snapshots/* /var/lib/bramble/restore/incoming/*/bramble-*`,
        );
      }),
    );
  }

  it(
    "lists and fetches a copy on a host that is no longer the destination, and names a silent one",
    onHost((host) => {
      keeper(host);
      succeeded(host.script("k3s-snapshot.sh", ["export"]));
      const name = host.sh(`ls ${store}`).trim();
      const row = (port: number) =>
        `127.0.0.1 ${port} bramble-copies ${store} $(cut -d ' ' -f 1,2 /run/host-key.pub)`;
      host.sh(`install -d -o bramble-copies /elsewhere; cp -p ${settings}/ssh-key ${settings}/hosts-key
        printf '%s\\n' path=/elsewhere "hosts=${row(23)},${row(22)}" >>${settings}/destination`);
      const listed = succeeded(host.script("k3s-snapshot.sh", ["list", "--off-host", "yes"]));
      assert.deepEqual(listed.match(/^(silent|off-host) \S+/gm), [
        "silent 127.0.0.1",
        `off-host ${name}`,
      ]);
      const fetch = ["fetch", "--name", name, "--from", "off-host", "--id", "1"];
      succeeded(host.script("k3s-restore.sh", fetch, host.read("/root/recovery")));
    }),
  );

  it(
    "says that the keeper refuses its key; a keeper that is removed keeps the copies",
    onHost((host) => {
      keeper(host);
      succeeded(host.script("k3s-snapshot.sh", ["export"]));
      succeeded(host.script("copies.sh", ["remove"]));
      assert.equal(host.try("id bramble-copies").code, 1);
      assert.match(host.sh(`ls ${store}`), /\.age\n$/);
      const { code, stderr } = host.script("k3s-snapshot.sh", ["export"]);
      assert.equal(code, 1);
      assert.match(stderr, /^bramble: pi-1: .*Permission denied/m);
    }),
  );
});

describe("snapshots.sh", () => {
  const folder = `${dataFolder}/server/db/snapshots`;
  const save = (host: Host) => succeeded(host.script("k3s-snapshot.sh", ["save"])).trim();

  it(
    "tells whole snapshots from damaged ones, packed or not, and copies no damaged one",
    onHost((host) => {
      keeper(host);
      const name = save(host);
      const content = Buffer.from(host.sh(`base64 ${folder}/${name}`), "base64");
      host.sh(
        `cd ${folder}; base64 -d >packed.zip; head -c -100 packed.zip >cut.zip; cp ${name} rotten
        printf rot | dd of=rotten bs=1 seek=5000 conv=notrunc; touch -d tomorrow rotten`,
        zipped(content).toString("base64"),
      );
      const rows = succeeded(host.script("k3s-snapshot.sh", ["list"]))
        .trim()
        .split("\n");
      assert.deepEqual(rows.map((row) => row.replace(/^local (\S+) .* /, "$1 ")).sort(), [
        `${name} good`,
        "cut.zip DAMAGED",
        "packed.zip good",
        "rotten DAMAGED",
      ]);
      assert.match(host.script("k3s-snapshot.sh", ["export"]).stderr, /rotten is damaged/);
      assert.equal(host.sh(`ls ${store}`), "");
    }),
  );

  it(
    "refuses a snapshot whose token is not here, and names no old one when k3s saves none",
    onHost((host) => {
      startServer(host);
      host.sh("etcdctl put /bootstrap/$(printf former | sha256sum | head -c 12) certificates");
      const args = ["fetch", "--name", save(host), "--from", "local"];
      assert.match(host.script("k3s-restore.sh", args).stderr, /former server token that is not/);
      host.write("/var/lib/bramble/kept/snapshots/token", "K10abc::server:former\n");
      succeeded(host.script("k3s-restore.sh", args));

      k3sAnswers(host, `etcd-snapshot*) echo 'level=fatal msg="no space left"'; exit 1 ;;`);
      const { code, stdout, stderr } = host.script("k3s-snapshot.sh", ["save"]);
      assert.deepEqual({ code, stdout }, { code: 1, stdout: "" });
      assert.match(stderr, /could not save a snapshot: .*no space left/);
    }),
  );
});

describe("found-volumes.sh", () => {
  it(
    "lists the folders with data, and puts aside those that the cluster does not use",
    onHost((host) => {
      const folder = (name: string) => `${dataFolder}/storage/pvc-${name}`;
      host.write(`${folder("1_apps_notes")}/data`, "new");
      host.write(`${folder("2_apps_notes")}/data`, "old");
      host.sh(`mkdir ${folder("3_apps_empty")}`);
      const list = () =>
        succeeded(host.script("found-volumes.sh", ["list", "--namespaces", "apps"]));
      assert.deepEqual(list().match(/pvc-.*/g), ["pvc-1_apps_notes", "pvc-2_apps_notes"]);
      const input = `${list()}used pi-1 ${folder("1_apps_notes")}`;
      succeeded(host.script("found-volumes.sh", ["retire"], input));
      assert.deepEqual(list().match(/pvc-.*/g), ["pvc-1_apps_notes"]);
      assert.equal(host.sh(`cat ${folder("2_apps_notes")}.unused-*/data`), "old");
    }),
  );
});
