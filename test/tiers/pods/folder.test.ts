import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labEnvironment } from "../../../lab/command";
import { bramble } from "../support/bramble";
import { inTurn } from "../support/order";
import { asSuperuser, diary, inApp } from "./support/diary";
import { asRoot, command, deploy, folder, kubectl, lab, stack } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

function show(text: string): string {
  console.log(text.trimEnd().replaceAll(/^/gm, "      | "));
  return text;
}

const words = ["apps", "migrate", "diary", "--yes", "--from"];
const migrate = async (...more: string[]) => show(await command(...words, ...more));
const sums = "find . -type f -exec md5sum {} + | LC_ALL=C sort";
const pod = () => kubectl("get pods -n apps -l app.kubernetes.io/name=diary -o name");

describe("bramble apps migrate, from a folder", () => {
  inTurn();
  let laptop = "";
  const sh = (text: string) => execFileSync("sh", ["-ec", text], { cwd: laptop }).toString().trim();

  before(async () => {
    laptop = mkdtempSync(join(tmpdir(), "bramble-laptop-"));
    await oneServerIsUp();
    const volumes = { ...diary.volumes, "/films": { size: "1Gi", backup: false } };
    await deploy({ diary: { ...diary, uses: ["postgres"], volumes } });
  });

  after(() => {
    rmSync(laptop, { recursive: true });
  });

  it("continues a copy from a laptop that was killed, and keeps what it replaces", async () => {
    sh(`mkdir -p bin photos/empty 'photos/Île de Ré'; echo new >photos/list
      for n in 1 2 3; do head -c 40000000 /dev/urandom >"photos/Île de Ré/$n.mov"; done`);
    await inApp("diary", "mkdir /data/photos; echo old >/data/photos/list");
    const [before, all] = [await pod(), [join(laptop, "photos"), "--path", "/data/photos"]];
    // This kubectl kills the command when 70 MB have passed.
    const cutting = `#!/bin/sh\nPATH=\${PATH#*:}
      case $* in *--container=files*) { stdbuf -o0 head -c 70000000; kill -9 $PPID; } | kubectl "$@" ;; *) exec kubectl "$@" ;; esac`;
    writeFileSync(join(laptop, "bin/kubectl"), cutting, { mode: 0o755 });
    const PATH = `${laptop}/bin:${(await labEnvironment(lab))["PATH"] ?? ""}`;
    const killed = await bramble(lab, stack, folder(), [...words, ...all], { PATH });
    assert.match(show(killed.stdout + killed.stderr), /120\.0 MB to send/);
    assert.notEqual(killed.code, 0);
    assert.deepEqual([await pod(), await inApp("diary", "cat /data/photos/*")], [before, "old"]);

    assert.match(await migrate(...all), /; [5-7]\d\.\d MB to send/);
    assert.equal(await inApp("diary", `cd /data/photos; ${sums}`), sh(`cd photos; ${sums}`));
    assert.equal(await inApp("diary", "find /data/photos /data/photos/empty ! -user 26"), "");
    assert.equal(await inApp("diary", "cat /data/.before-restore-*/photos/list"), "old");
    await inApp("diary", "rm -r /data/.before-restore-* /data/photos/*/*.mov");
  });

  it("copies a host's private folder into a volume without backups", async () => {
    await asRoot("bramble-4", "umask 077; mkdir -p /mnt/usb/a; echo film >/mnt/usb/a/b.mkv");
    await migrate("bramble-4:/mnt/usb", "--path", "/films");
    assert.equal(await inApp("diary", "ls -A /films; cat /films/a/b.mkv"), "a\nfilm");
  });

  it("takes back what apps restore --to has written, with the database", async () => {
    await asSuperuser("INSERT INTO entries VALUES ('saved')");
    await command("apps", "backup", "diary");
    await command("apps", "restore", "diary", "--to", join(laptop, "download"));
    await asSuperuser("INSERT INTO entries VALUES ('later')");
    await inApp("diary", "echo bad >/data/photos/list; echo later >/data/later");
    await migrate(join(laptop, "download"));
    assert.equal(await inApp("diary", 'psql -qtAc "TABLE entries"'), "saved");
    assert.equal(
      await inApp("diary", "cd /data; ls; cat photos/list .before-restore-*/later"),
      "installation\nphotos\nnew\nlater",
    );
  });
});
