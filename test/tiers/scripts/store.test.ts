import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { storeStatus } from "../../../components/backup/keeperRoom";
import { parseFacts } from "../../../operations/lib/inspect/facts";
import { scripts } from "../backups/bench";
import { installJobPrograms, jobsPrefix } from "../backups/programs";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { converge, makeKeeper, mountAsAtBoot, startSshd, store } from "./store";

const [ssd, other] = ["/mnt/ssd", "/mnt/other"];

const sftp = (host: Host, commands: string) => host.try("sftp -b - keeper", commands);

const tree = (host: Host, folder = store) =>
  host.sh(`cd ${folder}; find . -printf '%p %u %m\\n' -type f -exec md5sum {} + | sort`);

const status = (host: Host) =>
  storeStatus.parse(JSON.parse(succeeded(host.script("copies.sh", ["status"]))));

/** A keeper with some backups, and two disks of 20 MB that only root may enter. */
const onKeeper = (disk: string | undefined, test: (host: Host, before: string) => unknown) =>
  onHost(async (host) => {
    host.sh(`for disk in ${ssd} ${other}; do
      mkdir -p /srv$disk $disk; mount -t tmpfs -o size=20m,mode=700 tmpfs /srv$disk; mount --bind /srv$disk $disk
    done`);
    makeKeeper(host, disk);
    startSshd(host);
    host.sh(`cd ${store}; mkdir -m 700 app-configs; mkdir -p app-configs/old/locks
      head -c 3M /dev/urandom >app-configs/old/pack; echo odd >'-a \\n b'; chown -R bramble-copies .`);
    await test(host, tree(host));
  });

const unplug = (host: Host) => host.sh(`umount ${store} ${ssd}`);

const plugIn = (host: Host, at = ssd) => host.sh(`mount --bind /srv${ssd} ${at}`);

const flashCard = (host: Host) =>
  host.sh(`umount ${store}; userdel -f bramble-copies; useradd --system takes-its-id
    rm -r /var/lib/bramble-copies; find /etc/systemd -name 'var-lib-bramble*' -delete`);

/** Gives the host the scripts and the restic of the backup jobs, and returns a way to run a job. */
async function jobsOn(host: Host) {
  await installJobPrograms();
  const root = `/proc/${host.pid}/root`;
  cpSync(scripts, `${root}/job/scripts`, { recursive: true });
  for (const name of ["restic", "busybox"])
    cpSync(`${jobsPrefix}/bin/${name}`, `${root}/usr/local/bin/${name}`, { dereference: true });
  host.sh(`cd /job; mkdir -p tools /backup/config; /usr/local/bin/busybox --install -s tools
    echo correct >password; : >former; echo precious >/backup/config/note`);
  // The step before restic leaves these for a volume that has files.
  host.sh("mkdir /backup/databases; touch /backup/excluded");
  return (action: string) =>
    host.try(`PATH=/job/tools:$PATH ACTION=${action} CLUSTER=home STACK=home KIND=volume TAG=notes COPY=latest \\
      RESERVE_PERCENT=10 RESULT_FILE=/job/result RESTIC_PASSWORD_FILE=/job/password \\
      RESTIC_REPOSITORY=sftp:keeper:${store}/app-configs/home setsid sh /job/scripts/restic.sh >/job/log 2>&1 &
      code=0; wait $! || code=$?; kill -9 -$! || true; cat /job/log >&2; exit $code`);
}

describe("store.sh and store-move.sh", () => {
  it(
    "moves the store when dataDisk is added, changed and removed, and keeps its path",
    onKeeper(undefined, (host, before) => {
      for (const disk of [ssd, other, undefined]) {
        const check = converge(disk).replace("converge", "check");
        assert.equal(host.try(check).code, 10);
        host.sh(converge(disk));
        assert.equal(tree(host), before);
        assert.equal(
          host.sh(`find /var/lib/bramble-copies ${ssd} ${other} -xdev -name pack`),
          `${disk ? `${disk}/bramble-copies` : store}/app-configs/old/pack\n`,
        );
        succeeded(sftp(host, `put /root/key.pub ${store}/new\nrm ${store}/new`));
        assert.equal(host.sh(`${check}; ${converge(disk)}`), "unchanged\nunchanged\n");
        assert.equal(status(host).disk, disk ?? "");
        if (disk)
          host.sh("systemd-analyze verify --man=no /etc/systemd/system/var-lib-bramble*.mount");
      }
    }),
  );

  it(
    "lets jobs restore after the move, measure the data disk, and fail without it",
    onKeeper(undefined, async (host) => {
      const job = await jobsOn(host);
      succeeded(job("save"));
      host.sh(`${converge(ssd)}; head -c 15500K /dev/zero >${ssd}/film`);
      assert.match(job("save").stderr, /less than 10 % free/);
      unplug(host);
      assert.match(job("save").stderr, /it cannot be read: .*permission denied/);
      host.sh("find /backup/config -mindepth 1 -delete");
      const { code, stderr } = job("fill");
      assert.equal(code, 1);
      assert.match(stderr, /it cannot be read/);
      assert.equal(host.sh(`find ${store} ${ssd} -mindepth 1`), "");
      plugIn(host);
      mountAsAtBoot(host);
      succeeded(job("fill"));
      assert.equal(host.read("/backup/config/note"), "precious\n");
    }),
  );

  it(
    "lets no snapshot cause an eviction, and tells lists and the doctor of a missing disk",
    onKeeper(ssd, (host) => {
      host.sh(`mkdir -p /etc/bramble/snapshots; cd /etc/bramble/snapshots; cp /root/key ssh-key
        key=$(cut -d ' ' -f 1,2 /root/key.pub)
        printf '%s\\n' cluster=home kind=ssh host=127.0.0.1 port=22 user=bramble-copies path=${store} \\
          "hostKey=$key" "hosts=127.0.0.1 22 bramble-copies ${store} $key" >destination`);
      const put = (size: string) =>
        host.try(`cd /usr/local/lib/bramble; source lib.sh; source offhost.sh
          truncate -s ${size} /tmp/file; offhost_open; offhost_store /tmp/file snapshot`);
      assert.match(put("16500K").stderr, /would evict its pods/);
      succeeded(put("15M"));
      unplug(host);
      assert.match(put("1K").stderr, /cannot list.*dataDisk, first check that it is mounted/);
      const listed = host.script("k3s-snapshot.sh", ["list", "--off-host", "yes"]);
      assert.match(listed.stdout, /^silent 127.0.0.1$/m);
      const facts = succeeded(host.operate("lib/inspect/inspect.sh", ["--system", "yes"]));
      assert.equal(parseFacts(facts)?.store?.isReadable, false);
    }),
  );

  it(
    "waits for a session that writes, and moves what it has written",
    onKeeper(undefined, (host) => {
      const said = host.sh(`cd /tmp; touch said
        { echo 'put /root/key ${store}/part'; until grep -q waiting said; do sleep 0.1; done
          echo 'rename ${store}/part ${store}/whole'; } | sftp -b - keeper >/dev/null &
        until [ -e ${store}/part ]; do sleep 0.1; done
        ${converge(ssd)} >said 2>&1; wait $!; cat said`);
      assert.match(said, /waiting: a job uses the backups/);
      host.sh(`cd ${ssd}/bramble-copies; cmp whole /root/key; test ! -e part`);
    }),
  );

  it(
    "leaves a store that does not fit in use, and moves it once it does",
    onKeeper(undefined, (host, before) => {
      host.sh(`head -c 15M /dev/zero >${ssd}/film`);
      assert.match(host.sh(converge(ssd)), /^postponed: .*take 3 MB.*free 2 MB there/m);
      assert.equal(host.sh(`ls ${ssd}`), "film\n");
      succeeded(sftp(host, `get ${store}/app-configs/old/pack /tmp`));
      host.sh(`rm ${ssd}/film; ${converge(ssd)}`);
      assert.equal(tree(host, `${ssd}/bramble-copies`), before);
    }),
  );

  it(
    "replaces what is damaged in an unfinished copy, also with Ubuntu's coreutils",
    onKeeper(undefined, (host, before) => {
      host.sh(`cp -a ${store} ${ssd}/bramble-copies.incoming; cd ${ssd}/*.incoming/app-configs/old
        head -c 3M /dev/zero >pack; touch -r ${store}/app-configs/old/pack pack pruned; cd /
        find /usr/lib/cargo/bin/coreutils -mindepth 1 -exec ln -s -t /usr/local/bin {} +
        ${converge(ssd)}`);
      host.sh("rm /usr/local/bin/*");
      assert.equal(tree(host, `${ssd}/bramble-copies`), before);
    }),
  );

  it(
    "makes no new store after a destroy while the disk is away, and finds the disk elsewhere",
    onKeeper(ssd, (host, before) => {
      succeeded(host.script("copies.sh", ["remove"]));
      assert.ok(host.exists(`${store}/app-configs/old/pack`));
      unplug(host);
      for (const disk of [ssd, other, undefined])
        assert.match(host.try(converge(disk)).stderr, /mount (the|that) disk/);
      assert.equal(host.sh(`find ${store} ${ssd} ${other} -mindepth 1`), "");
      plugIn(host, other);
      host.sh(converge(other));
      // Now the disk has two mount points, and must not be moved onto itself.
      plugIn(host);
      host.sh(converge(ssd));
      assert.equal(tree(host), before);
    }),
  );

  it(
    "starts anew once the user has said that the disk is lost",
    onKeeper(ssd, (host) => {
      unplug(host);
      const [, fix = ""] = /'sudo (.*)'/.exec(host.try(converge()).stderr) ?? [];
      host.sh(`${fix}; ${converge()}`);
      succeeded(sftp(host, `mkdir ${store}/app-configs`));
    }),
  );

  it(
    "takes up the disk's store on a new SD card",
    onKeeper(ssd, (host, before) => {
      flashCard(host);
      host.sh(converge(ssd));
      assert.equal(tree(host), before);
      succeeded(sftp(host, `get ${store}/app-configs/old/pack /tmp`));
    }),
  );

  it(
    "keeps both repositories if the new card has got one before its dataDisk",
    onKeeper(ssd, (host) => {
      flashCard(host);
      host.sh(converge());
      host.write(`${store}/app-configs/old/config`, "newer");
      assert.match(host.sh(converge(ssd)), /the disk had another app-configs\/old/);
      assert.equal(host.sh(`ls ${store}/app-configs/old; cat ${store}/-a*`), "config\nodd\n");
      assert.equal(host.sh(`ls ${ssd}/*.unused-*/app-configs/old`), "locks\npack\n");
    }),
  );

  it(
    "leaves a store that the user has linked elsewhere",
    onKeeper(undefined, (host, before) => {
      host.sh(`mv ${store} /srv/own; ln -s /srv/own ${store}`);
      assert.match(host.sh(converge(ssd)), /a link of your own/);
      assert.equal(tree(host, "/srv/own"), before);
      assert.ok(status(host).isReadable);
    }),
  );
});
