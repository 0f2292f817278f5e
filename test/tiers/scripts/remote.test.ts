import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { renderCall, renderInstall, renderTransient } from "../../../components/remote/render";
import { scriptBundle, scriptDirectory } from "../../../components/remote/scripts";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { background, until } from "./k3s";

const secret = "c4nary-token";

describe("file.sh and lib.sh", () => {
  const fullDisk = (host: Host, folder: string) =>
    host.sh(
      `mount -t tmpfs -o size=8k tmpfs ${folder}; echo old >${folder}/file; head -c 4096 /dev/zero >${folder}/fill`,
    );

  it(
    "write a file for root alone",
    onHost((host) => {
      succeeded(
        host.script("file.sh", ["converge", "--path", "/etc/a b/token", "--mode", "0600"], secret),
      );
      assert.equal(host.sh("cd '/etc/a b'; stat -c '%a %U' token; cat *"), `600 root\n${secret}`);
    }),
  );

  it(
    "let a second run write a file that the first has not finished",
    onHost((host) => {
      const write = `${scriptDirectory}/file.sh converge --path /mnt/file --mode 0600`;
      host.standIn(
        "sync",
        `mkdir /run/begun 2>/dev/null || exit 0
         echo >/run/go; ${until("[ -s /run/code ] || pgrep -x flock")}`,
      );
      host.sh(background(`${until("[ -e /run/go ]")}; echo second | ${write}; echo $? >/run/code`));
      succeeded(host.try(write, "first\n"));
      host.sh(until("[ -s /run/code ]"));
      assert.equal(host.sh("cat /run/code /mnt/file*"), "0\nsecond\n");
    }),
  );

  it(
    "name the other writer, and not the disk, when they have waited in vain",
    onHost((host) => {
      host.standIn("flock", 'exec /usr/bin/flock "${@/#300/0.1}"');
      const write = `${scriptDirectory}/file.sh converge --path /mnt/file --mode 0600`;
      const { code, stderr } = host.try(`/usr/bin/flock /mnt ${write}`, "text");
      assert.equal(code, 1);
      assert.match(stderr, /^waiting: another run .*\nbramble: .*another run still writes.*\n$/);
    }),
  );

  it(
    "take a sent file only whole, and confirm it by its first line",
    onHost((host) => {
      const text = `head\n${secret}\n`;
      const file = (option: string, value: string, input: string) =>
        host.script(
          "file.sh",
          ["converge", "--path", "/etc/sent", "--mode", "0600", option, value],
          input,
        );
      const sum = createHash("sha256").update(text).digest("hex");
      assert.match(file("--sent", "yes", "head").stderr, /^bramble: .*has not arrived.*\n$/);
      succeeded(file("--sha256", sum, text));
      assert.match(file("--sha256", sum, "head\nc4").stderr, /^bramble: .*only in part.*\n$/);
      succeeded(file("--sent", "yes", "head"));
      assert.equal(file("--sent", "yes", "other").code, 1);
      assert.equal(host.sh("stat -c %a /etc/sent; cat /etc/sent"), `600\n${text}`);
    }),
  );

  it(
    "keep the old file on a full disk, and no copy of the new one",
    onHost((host) => {
      fullDisk(host, "/mnt");
      const { code, stderr } = host.script(
        "file.sh",
        ["converge", "--path", "/mnt/file", "--mode", "0600"],
        secret,
      );
      assert.equal(code, 1);
      assert.match(
        stderr,
        /No space left on device\nbramble: pi-1: \/mnt\/file cannot be written.*\n$/,
      );
      assert.equal(host.sh("cat /mnt/file; ls -A /mnt; ls -A /tmp"), "old\nfile\nfill\n");
    }),
  );

  for (const full of ["/mnt", "/tmp"]) {
    it(
      `install no empty file when ${full} is full and the caller is a condition`,
      onHost((host) => {
        host.write("/mnt/file", "old\n");
        fullDisk(host, full);
        const { code, stdout } = host.try(
          `cd ${scriptDirectory}; . ./lib.sh; . ./upkeep.sh; keep_text /mnt/file new || true; echo late`,
        );
        assert.equal(host.read("/mnt/file"), "old\n");
        assert.deepEqual({ code, stdout: stdout.includes("late") }, { code: 1, stdout: false });
      }),
    );
  }
});

describe("the lock of a host", () => {
  /** A script that has the lock and no SSH session, with another process in its group. */
  function holder(host: Host): void {
    host.write(
      "/run/holder",
      `sleep 600 & echo $! >/run/next
       exec 9>>/run/bramble/lock; flock 9; echo "$$ $$ 192.0.2.9 earlier" >/run/bramble/lock
       until [ -e /run/end ]; do sleep 0.05 9>&-; done`,
    );
    host.sh(`mkdir /run/bramble; ${background("setsid bash /run/holder")}
      ${until("[ -s /run/bramble/lock ]")}`);
  }
  const isGroupAlive = (host: Host) => host.try("kill -0 $(cat /run/next)").code === 0;

  it(
    "ends what a dead run has left",
    onHost((host) => {
      holder(host);
      assert.match(host.script("k3s-teardown.sh", ["mark"]).stderr, /ending what a dead run/);
      assert.ok(!isGroupAlive(host));
    }),
  );

  it(
    "kills nothing when the holder ends by itself while its session is looked for",
    onHost((host) => {
      holder(host);
      host.standIn(
        "awk",
        `read -r pid _ </run/bramble/lock
         [[ $2 != /proc/$pid/status ]] || { touch /run/end; ${until("[ ! -e /proc/$pid/fd/9 ]")}; }
         exec /usr/bin/awk "$@"`,
      );
      assert.equal(host.script("k3s-teardown.sh", ["mark"]).stderr, "");
      assert.ok(isGroupAlive(host));
    }),
  );
});

describe("sudoers.sh and bundle.sh", () => {
  const asPi = (host: Host, command: string, input = "") => {
    host.write("/home/command", command);
    return host.try("runuser -u pi -- sh /home/command", input);
  };
  const sudoers = (host: Host, ...args: string[]) =>
    asPi(host, renderCall({ script: "sudoers.sh", args, timeoutSeconds: 60, user: "pi" }, []));
  const limited = (test: (host: Host) => void) =>
    onHost((host) => {
      host.sh("useradd pi; echo 'pi ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/010_pi");
      succeeded(sudoers(host, "converge", "--user", "pi"));
      test(host);
    });

  it(
    "leave the user nothing but Bramble's scripts, until that is removed",
    limited((host) => {
      assert.match(asPi(host, "sudo -n id -un").stderr, /a password is required/);
      assert.equal(succeeded(sudoers(host, "probe")), "root\n");
      succeeded(sudoers(host, "remove"));
      assert.equal(succeeded(asPi(host, "sudo -n id -un")), "root\n");
    }),
  );

  it(
    "take back rules with which the user could run nothing",
    onHost((host) => {
      host.sh("useradd pi; echo 'pi ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zzz");
      const { stderr } = host.script("sudoers.sh", ["converge", "--user", "pi"]);
      assert.match(stderr, /pi could run no script by the new rules/);
      assert.ok(!host.exists("/etc/sudoers.d/zz-bramble"));
    }),
  );

  it(
    "install scripts for such a user, and pass on the code and words of one that runs",
    limited((host) => {
      host.standIn("logger");
      const own = { "own.sh": "#!/bin/sh\nid -un; exit 10\n" };
      succeeded(asPi(host, renderInstall("pi", "pi-1"), scriptBundle(own)));
      assert.equal(host.read(`${scriptDirectory}/own.sh`), own["own.sh"]);
      const ran = asPi(host, renderTransient("pi", "own.sh", []), scriptBundle(own));
      assert.deepEqual(ran, { code: 10, stdout: "root\n", stderr: "" });
      assert.match(host.calls().join("\n"), /pi: installs scripts.*\n.*pi: runs own.sh/);
      assert.equal(host.sh("ls -A /dev/shm"), "");
    }),
  );
});
