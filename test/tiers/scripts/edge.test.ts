import assert from "node:assert/strict";
import { preflightArgs } from "../../../components/host/requirements";
import { renderProxyVariables, withLogin } from "../../../components/host/proxy";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster } from "../../support/program";
import { renderCall, withSudoPassword } from "../../../components/remote/render";
import { canary } from "../../support/canaries";
import { succeeded } from "../support/finish";
import { suite } from "./debian";
import { type Host, onHost } from "./host";
import { background, dataFolder, server, startServer, until } from "./k3s";

describe("a command with a sudo password", () => {
  const password = canary("sudoPassword");
  const args = ["converge", "--path", "/etc/secret", "--mode", "0600"];
  const call = renderCall({ script: "file.sh", args, timeoutSeconds: 60, user: "pi" }, []);

  for (const sudo of suite === "trixie" ? ["sudo", "sudo-rs"] : ["sudo"]) {
    it(
      `gives its script all its input and never the password, whether ${sudo} asks or not`,
      onHost((host) => {
        host.sh("useradd pi; chpasswd", `pi:${password}\n`);
        host.sh(`ln -s /usr/bin/${sudo} /usr/local/bin/sudo`);
        host.write("/home/command", withSudoPassword(call, { name: "pi-1", user: "pi" }));
        const run = (input: string) => host.try("runuser -u pi -- sh /home/command", input);
        for (const rule of ["PASSWD", "NOPASSWD"]) {
          host.write("/etc/sudoers.d/pi", `pi ALL=(ALL) ${rule}: ALL\n`, "440");
          succeeded(run(`${password}\n\n${rule}\n\nlast`));
          assert.equal(host.read("/etc/secret"), `\n${rule}\n\nlast`);
        }
        host.write("/etc/sudoers.d/pi", "pi ALL=(ALL) ALL\n", "440");
        const { code, stderr } = run(`wrong\n${password}\n\ntext`);
        assert.deepEqual(
          { code, stderr },
          {
            code: 1,
            stderr:
              "bramble: pi-1: sudo refuses the password of pi: correct the secret sudoPassword\n",
          },
        );
      }),
    );
  }
});

describe("preflight.sh on an edge host", () => {
  const problems = (host: Host, row: object, flannelInterface?: string) => {
    const needs = {
      role: "agent",
      k3sVersion: "v1.35.1+k3s1",
      kubeletArgs: [],
      embeddedRegistry: false,
    } as const;
    const args = preflightArgs(
      { name: "pi-1", address: "192.0.2.11", ...row },
      { ...needs, flannelInterface },
    );
    return host.script("preflight.sh", args, "ours").stderr;
  };

  it(
    "refuses an address or interface that the host does not have",
    onHost((host) => {
      assert.match(
        problems(host, { address: "192.0.2.99" }),
        /192\.0\.2\.99 is on none of its interfaces \(it has 192\.0\.2\.11 on eth0\)/,
      );
      assert.match(problems(host, {}, "eth1"), /flannel-iface eth1 is no interface here/);
      assert.equal(problems(host, {}, "eth0"), "");
    }),
  );

  it(
    "refuses a data disk that is not mounted, unfit, or gone after a reboot",
    onHost((host) => {
      const disk = { dataDisk: "/mnt/ssd" };
      host.sh("mkdir /mnt/ssd");
      assert.match(problems(host, disk), /nothing is mounted at \/mnt\/ssd/);
      host.sh("mount -t tmpfs -o noexec,size=8G tmpfs /mnt/ssd");
      assert.match(
        problems(host, disk),
        /file system tmpfs.*\n.*noexec.*\n.*not be mounted after a reboot/,
      );
    }),
  );

  it(
    "lets no node move to another site with its volumes",
    onHost((host) => {
      host.write("/var/lib/bramble/cluster-id", "ours\n");
      host.write("/etc/rancher/k3s/config.yaml", "node-name: pi-1\n");
      assert.match(problems(host, { site: "forest" }), /cannot move to another site in place/);
      host.write(
        "/etc/rancher/k3s/config.yaml.d/20-registration.yaml",
        "node-label: [bramble.dev/site=wood]\n",
      );
      assert.equal(problems(host, { site: "forest" }), "");
    }),
  );
});

describe("data-disk.sh", () => {
  const unit = "/run/stand-in/units/var-lib-rancher-k3s.mount";
  const onDisk = "/mnt/ssd/bramble-k3s";

  /** A disk, and what systemd does with the mount unit. */
  function withDisk(host: Host, size = "1G") {
    host.sh(`mkdir /mnt/ssd; mount -t tmpfs -o size=${size} tmpfs /mnt/ssd`);
    host.write(`${unit}.start`, `mount --bind ${onDisk} ${dataFolder}`);
    host.write(`${unit}.stop`, `umount ${dataFolder}`);
  }

  function withServer(host: Host) {
    startServer(host);
    host.write(
      "/run/stand-in/units/k3s.service.stop",
      "pkill -x etcd; while pgrep -x etcd >/dev/null; do sleep 0.05; done",
    );
    host.sh(
      `etcdctl put word kept; install -D -o 7 -m 640 /etc/hostname ${dataFolder}/storage/pvc-1/file`,
    );
  }

  const dataOf = (host: Host) =>
    host.sh(`etcdctl get word --print-value-only; stat -c %u:%a ${dataFolder}/storage/pvc-1/file`);

  it(
    "gets the data of a server that runs, after a snapshot, and gives it back",
    onHost((host) => {
      withServer(host);
      withDisk(host);
      host.write("/etc/bramble/k3s/data-disk", "/mnt/ssd");
      assert.match(
        succeeded(server(host)),
        /volumes as they were before the move are in \/var\/lib\/rancher\/k3s\.unused-/,
      );
      assert.equal(dataOf(host), "kept\n7:640\n");
      assert.match(host.sh(`ls ${onDisk}/server/db/snapshots`), /^bramble-before-change/);
      assert.equal(succeeded(server(host, "check")), "unchanged\n");

      host.sh("rm /etc/bramble/k3s/data-disk");
      succeeded(server(host));
      assert.equal(dataOf(host), "kept\n7:640\n");
      assert.equal(
        host.sh(
          `ls -A ${onDisk}; ls /etc/systemd/system/*.mount /etc/systemd/system/k3s*/bramble-disk.conf 2>/dev/null || true`,
        ),
        "",
      );
    }),
  );

  it(
    "is refused before k3s stops if it is too small",
    onHost((host) => {
      withServer(host);
      withDisk(host, "8M");
      host.write("/etc/bramble/k3s/data-disk", "/mnt/ssd");
      host.calls();
      assert.match(server(host).stderr, /\/mnt\/ssd has 8 MB free; no changes made/);
      assert.doesNotMatch(host.calls().join("\n"), /systemctl (stop|restart)/);
    }),
  );

  it(
    "gives a host with a new SD card its volumes, but not its old etcd",
    onHost((host) => {
      withDisk(host);
      host.write(`${onDisk}/server/db/etcd/member/wal`, "old");
      host.write(`${onDisk}/storage/pvc-1/file`, "every write");
      succeeded(
        host.script("prepare.sh", ["converge", "--name", "pi-1", "--data-disk", "/mnt/ssd"]),
      );
      assert.equal(host.read(`${dataFolder}/storage/pvc-1/file`), "every write");
      assert.equal(succeeded(host.script("k3s.sh", ["standing"])), "fresh\n");
      assert.equal(host.sh(`cat ${onDisk}/server.unused-*/db/etcd/member/wal`), "old");

      host.sh(`umount ${dataFolder} /mnt/ssd`);
      for (const [script, ...args] of [
        ["k3s.sh", "standing"],
        ["k3s-restore.sh", "state"],
        ["k3s-teardown.sh", "teardown", "--another-cluster", "yes"],
        ["k3s-install.sh", "converge", "--version", "v1"],
      ] as const)
        assert.match(
          host.script(script, args).stderr,
          /bramble-k3s, which is not there; no changes made/,
          script,
        );
    }),
  );
});

describe("k3s.sh on a host with two interfaces", () => {
  const file = "/etc/rancher/k3s/config.yaml.d/15-interface.yaml";

  it(
    "names the interface of the node's address only where flannel would take another",
    onHost((host) => {
      startServer(host);
      const configure = (text: string) => {
        host.write("/etc/bramble/k3s/config.yaml", `node-name: pi-1\n${text}`);
        succeeded(server(host));
      };
      configure("node-ip: 192.0.2.11\n");
      assert.ok(!host.exists(file));
      host.sh("ip address add 198.51.100.11/24 dev switch");
      configure("node-ip: 198.51.100.11\n");
      assert.equal(host.read(file), 'flannel-iface: "switch"\n');
      configure("node-ip: 198.51.100.11\nflannel-iface: eth0\n");
      assert.ok(!host.exists(file));
    }),
  );
});

describe("ports.sh and firewall.sh", () => {
  const rules = (...peers: string[]) =>
    ["10.42.0.0/16 pods", "any tcp 6443", ...peers.map((one) => `${one} tcp 22,10250`), ""].join(
      "\n",
    );
  const ports = (host: Host, verb: string, input = "") =>
    host.script(
      "ports.sh",
      [verb, "--address", "192.0.2.11", "--listen", "tcp:10250 udp:8472"],
      input,
    );
  const added = (host: Host) => host.sh("ufw show added | tail -n +2");

  /** The host is its own peer, at a second address, where it answers as one that waits to join. */
  function withPeer(host: Host) {
    host.sh("ip address add 192.0.2.12/24 dev eth0");
    host.standIn(
      "systemd-run",
      `[[ $* != *perl* ]] || { ${background("exec 9>&-; perl /run/bramble-ports.pl 192.0.2.12 tcp:10250 tcp:2380 udp:8472")} }`,
    );
    succeeded(ports(host, "converge", rules()));
  }

  it(
    "open ufw only while it is on, and take back all but the owner's rules",
    onHost((host) => {
      host.sh("touch /etc/systemd/system/k3s-agent.service; ufw allow 6443/tcp comment mine");
      const before = added(host);
      assert.equal(succeeded(ports(host, "converge", rules("192.0.2.11"))), "unchanged\n");
      host.sh("ufw --force enable");
      assert.equal(ports(host, "check", rules("192.0.2.11")).code, 10);
      succeeded(ports(host, "converge", rules("192.0.2.11")));
      assert.match(
        added(host),
        /^ufw allow from 192\.0\.2\.11 to any port 22,10250 proto tcp comment 'bramble'$/m,
      );
      assert.equal(succeeded(ports(host, "check", rules("192.0.2.11"))), "unchanged\n");
      succeeded(host.script("k3s-teardown.sh", ["teardown", "--another-cluster", "yes"]));
      assert.equal(added(host), before);
    }),
  );

  it(
    "keep ufw open for a range whose host bits are corrected",
    onHost((host) => {
      host.sh("touch /etc/systemd/system/k3s-agent.service; ufw --force enable");
      succeeded(ports(host, "converge", rules().replace("10.42.0.0", "10.42.0.1")));
      succeeded(ports(host, "converge", rules()));
      assert.match(added(host), /^ufw allow from 10\.42\.0\.0\/16 comment 'bramble'$/m);
      assert.equal(succeeded(ports(host, "check", rules())), "unchanged\n");
    }),
  );

  it(
    "keep the rules for a host that leaves until its k3s is gone, also in a ufw that is not loaded",
    onHost((host) => {
      host.sh(`touch /etc/systemd/system/k3s-agent.service; sed -i s/ENABLED=no/ENABLED=yes/ /etc/ufw/ufw.conf
        ip address add 192.0.2.12/24 dev eth0
        mkdir /run/sshd; /usr/sbin/sshd -p 10250; ${until("[ -s /run/sshd.pid ]")}`);
      succeeded(ports(host, "converge", rules("192.0.2.12")));
      host.standIn("systemd-run");
      succeeded(ports(host, "converge", rules()));
      assert.match(added(host), /192\.0\.2\.12/);
      assert.match(host.calls().join("\n"), /systemd-run .*ports\.sh tidy/);
      host.sh(`kill "$(cat /run/sshd.pid)"; ${until("[ ! -e /run/sshd.pid ]")}`);
      succeeded(ports(host, "tidy"));
      assert.doesNotMatch(added(host), /192\.0\.2\.12/);
      assert.match(added(host), /6443/);
    }),
  );

  it(
    "name each blocked port of a host that joins, but stop no run for one that is off",
    onHost((host) => {
      withPeer(host);
      const trials = ["tcp 10250 kubelet", "tcp 2380 etcd", "udp 8472 pod traffic"]
        .map((one) => `pi-2 192.0.2.12 ${one}\n`)
        .join("");
      assert.equal(succeeded(ports(host, "try", trials)), "note: tried 3 ports\n");
      host.sh(
        "iptables -A INPUT -p tcp --dport 2380 -j REJECT; iptables -A INPUT -p udp -j REJECT",
      );
      const { code, stderr } = ports(host, "try", trials);
      assert.equal(code, 1);
      assert.deepEqual(stderr.match(/\w+ port .* is blocked/g), [
        "TCP port 2380 (etcd) of pi-2 is blocked",
        "UDP port 8472 (pod traffic) of pi-2 is blocked",
      ]);
      host.sh("pkill k3s-ports");
      assert.match(
        succeeded(ports(host, "try", trials)),
        /^note: k3s is off on pi-2, or TCP port 10250/,
      );
    }),
  );

  it(
    "do not call a port blocked if k3s has taken it over between two knocks",
    onHost((host) => {
      // Only the first connection gets the answer of a host that waits to join.
      host.write(
        "/run/peer.pl",
        `use IO::Socket::INET; my $port = IO::Socket::INET->new(LocalAddr => "192.0.2.12:10250", Listen => 4);
        while (my $peer = $port->accept) { print $peer "bramble\\n" unless $knocks++; close $peer }`,
      );
      host.sh(`ip address add 192.0.2.12/24 dev eth0; ${background("perl /run/peer.pl")}
        ${until("ss -Hltn | grep -q 10250")}`);
      const trials = "pi-2 192.0.2.12 tcp 10250 kubelet\npi-2 192.0.2.12 udp 8472 pod traffic\n";
      assert.equal(succeeded(ports(host, "try", trials)), "note: tried 2 ports\n");
    }),
  );
});

describe("k3s-install.sh and prepare.sh with a proxy", () => {
  it(
    "download through it with its login, and forget it when the setting goes",
    onHost((host) => {
      const { config } = parseConfig(ownCluster);
      assert.ok(config);
      const login = "me:p@ss'$(word)";
      host.write(
        "/etc/bramble/proxy.env",
        renderProxyVariables(config, withLogin("http://127.0.0.1:3128", login)),
      );
      const proxy = `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalAddr => "127.0.0.1:3128", Listen => 1);
        while ($c = $s->accept) { open F, ">>/run/asked"; while (<$c>) { last if /^\\r$/; print F } close F; print $c "HTTP/1.0 404 No\\r\\n\\r\\n"; close $c }'`;
      host.sh(`${background(proxy)} ${until("ss -Hltn | grep -q 3128")}`);
      host.script("k3s-install.sh", [
        "converge",
        "--version",
        "v1",
        "--url",
        "http://releases.test",
      ]);
      const asked = host.read("/run/asked");
      assert.match(asked, /^GET http:\/\/releases\.test\/v1\//);
      assert.ok(
        asked.includes(`Proxy-Authorization: Basic ${Buffer.from(login).toString("base64")}`),
        asked,
      );
      succeeded(host.script("prepare.sh", ["converge", "--name", "pi-1"]));
      assert.ok(!host.exists("/etc/bramble/proxy.env"));
    }),
  );
});
