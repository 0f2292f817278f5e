import assert from "node:assert/strict";
import { hostPackages, prepareArgs } from "../../../components/host/requirements";
import { renderCall, renderInstall, shellQuote } from "../../../components/remote/render";
import { scriptBundle, scriptDirectory } from "../../../components/remote/scripts";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { giveLeaseAway, k3sEnvironment, k3sSettings, limit, pod } from "./cluster";
import { asUser, bootLaptop, buildLaptop, home, tryAsUser } from "./laptop";
import { innerLab, pi, server, type Started } from "./parts";

const modules = ["overlay", "br_netfilter", "nf_conntrack", "veth", "vxlan", "loop"];

async function loadedModules(): Promise<string[]> {
  const loaded = (await asUser("cut -d' ' -f1 /proc/modules")).split("\n");
  return modules.filter((name) => loaded.includes(name));
}

const inotifyLimit = "cat /proc/sys/fs/inotify/max_user_instances";

/** What a lab must not change, even while it runs. */
const ownState = () =>
  asUser(`systemctl is-system-running; uname -n; ip -o link; ip route
    systemctl show --property MainPID,ControlGroup dbus NetworkManager systemd-{journald,logind}
    findmnt -rn /sys/fs/cgroup; cut -d' ' -f1 /proc/swaps
    cat /sys/fs/cgroup/{system,user}.slice/{memory,pids}.max
    cat /proc/sys/{vm/overcommit_memory,kernel/panic,net/ipv4/ip_forward}`);

/** What a lab adds to while it runs. Mounts of the user's login come and go. */
const traces = () =>
  asUser(`ls -d /sys/fs/cgroup/*/; findmnt -rn -o TARGET | grep -v ^/run/user
    sudo sh -c 'losetup --all; lsns --noheadings --output NS --type pid --type net'`);

describe("the lab on a laptop with cgroup v2", () => {
  let started: Started;
  const atFirst = { ownState: "", traces: "" };

  /** Runs a script as root on a lab host. `input` is a command of the laptop. */
  function onHost({ name }: { name: string }, script: string, input = "true"): Promise<string> {
    const login = started.logins[name] ?? assert.fail(`${name} has not started`);
    const words = [...login, "bash", "-ec", shellQuote(script)].map(shellQuote);
    // Beside a starting Kubernetes, an emulated sshd may answer late.
    const patient = words.join(" ").replace(/ConnectTimeout=\d+/, "ConnectTimeout=120");
    return asUser(`${input} | sudo ${patient}`);
  }
  const text = (content: string) => `printf %s ${shellQuote(content)}`;
  const kubectl = (words: string, input?: string) => onHost(server, `k3s kubectl ${words}`, input);

  /** For each inotify instance on a host, the name of its process. */
  async function inotifyUsers(host: { name: string }): Promise<string[]> {
    const script = `find /proc/[0-9]*/fd -lname anon_inode:inotify -printf '%h/../comm\\n' | xargs cat`;
    return (await onHost(host, script)).split("\n").sort();
  }

  before(async () => {
    await bootLaptop(await buildLaptop());
    // This service has a network namespace of its own, and would end by itself soon after the boot.
    await asUser("sudo systemctl stop systemd-hostnamed");
    atFirst.ownState = await ownState();
    atFirst.traces = await traces();
  });
  inTurn();

  it("begins with Debian's defaults, and a Node that sudo does not find", async () => {
    assert.equal(await asUser("stat -f -c %T /sys/fs/cgroup"), "cgroup2fs");
    assert.equal(await asUser(inotifyLimit), "128");
    assert.deepEqual(await loadedModules(), []);
    assert.doesNotMatch(await asUser("echo $PATH"), /sbin/);
    assert.match((await tryAsUser("sudo node --version")).stderr, /node: command not found/);
  });

  it("starts hosts for an ordinary user, with the modules and limits that they need", async () => {
    const said = await asUser("node --import tsx test/tiers/laptop/start.ts");
    started = JSON.parse(said.split("\n").at(-1) ?? "") as Started;
    assert.deepEqual(await loadedModules(), modules);
    assert.equal(await asUser(inotifyLimit), "1024");
    const state = `systemctl is-system-running --wait || systemctl --failed
      cat /sys/fs/cgroup/cgroup.controllers`;
    assert.equal(await onHost(server, state), "running\ncpuset cpu io memory pids");
    assert.equal(await onHost(pi, state), "running\ncpuset cpu io pids");
  });

  it("runs a pod on a host that Bramble's script has prepared", async () => {
    const args = prepareArgs("converge", server.name, hostPackages, ["--modules", "vxlan"]);
    await onHost(server, renderInstall("root", server.name), text(scriptBundle()));
    await onHost(
      server,
      renderCall({ script: "prepare.sh", args, timeoutSeconds: 900, user: "root" }, []),
    );
    // The timers for metrics and certificates would take half of the emulator's time.
    await onHost(server, "systemctl stop 'bramble-*'");
    // The stand-in would apply this file again and again, because it allows only a minute for that.
    const roles = "/var/lib/rancher/k3s/server/manifests/stand-in-node.yaml";
    const install = `install /dev/stdin /usr/local/bin/k3s
      ${text(JSON.stringify(k3sSettings))} | install -D /dev/stdin /etc/rancher/k3s/config.yaml
      source ${scriptDirectory}/service.sh
      unit_text server >/etc/systemd/system/k3s.service
      ${text(k3sEnvironment)} >/etc/default/k3s
      install -D /dev/null ${roles}.skip
      systemctl start --no-block k3s
      ${giveLeaseAway}
      timeout 900 systemctl start k3s || { journalctl --unit k3s --lines 40; false; }`;
    await onHost(server, install, `sudo sh -c 'cat ${started.k3s}/k3s*'`);
    await kubectl(`create --validate=false -f ${roles} -f -`, text(JSON.stringify(pod)));
    await kubectl("wait pod/limited --for condition=Ready --timeout 15m");
  });

  it("filters the traffic of its bridge, and lets the pod reach a Service", async () => {
    assert.equal(await onHost(server, "cat /proc/sys/net/bridge/bridge-nf-call-iptables"), "1");
    await eventually(
      () => onHost(server, "iptables -t nat -S KUBE-SERVICES"),
      (rules) => rules.includes("10.43.0.1/32"),
    );
    // This is how the API server answers a request without TLS.
    const ask = "exec limited -- busybox wget -O - http://10.43.0.1:443/ 2>&1 || true";
    assert.match(await kubectl(ask), /400 Bad Request/);
  });

  it("has enough inotify instances for four hosts and 200 containers", async () => {
    const [blank, all] = [await inotifyUsers(pi), await inotifyUsers(server)];
    const ofContainers = all.filter((name) => name === "containerd-shim").length;
    const running = "ls /run/k3s/containerd/io.containerd.runtime.v2.task/k8s.io | wc -l";
    const containers = Number(await onHost(server, running));
    console.log(`inotify instances of a blank host: ${blank.join(" ")}`);
    console.log(`of a server with ${containers} containers, sandboxes included: ${all.join(" ")}`);
    assert.notEqual(ofContainers, 0);
    const needed = 4 * (all.length - ofContainers) + (200 * ofContainers) / containers;
    assert.ok(needed < Number(await asUser(inotifyLimit)), `${needed} instances are needed`);
  });

  it("holds the pod to its memory limit, although the laptop has swap and systemd has reloaded", async () => {
    await asUser("grep zram /proc/swaps; sudo systemctl daemon-reload");
    await onHost(server, "systemctl daemon-reload");
    const take = (bytes: number) => `busybox dd if=/dev/zero of=/dev/null count=1 bs=${bytes}`;
    const within = `${take(limit / 4)} && cd /sys/fs/cgroup && cat memory.max memory.swap.max`;
    assert.equal(await kubectl(`exec limited -- sh -c '${within}'`), `${limit}\n0`);
    assert.equal(await kubectl(`exec limited -- ${take(limit * 2)} || echo $?`), "137");
    assert.match(await asUser("sudo dmesg"), /Memory cgroup out of memory: Killed process/);
  });

  it("leaves the laptop's own systemd, cgroups, network and settings alone", async () => {
    assert.equal(await ownState(), atFirst.ownState);
  });

  it("leaves no process, cgroup, mount, loop device or folder after `lab down`", async () => {
    assert.notEqual(await traces(), atFirst.traces);
    assert.match(await asUser("./bramble lab down"), new RegExp(`${innerLab} is down`));
    // The kernel frees loop devices a moment after their last mount.
    await eventually(traces, (now) => now === atFirst.traces, 60);
    assert.equal(await asUser(`sudo find {/root,${home}}/.cache/bramble/labs -mindepth 1`), "");
    assert.equal(await asUser(`find ${home} -user root`), "");
    assert.equal(await ownState(), atFirst.ownState);
  });

  it("finds the user's Node also under `sudo ./bramble lab`", async () => {
    assert.match(await asUser("sudo ./bramble lab down"), new RegExp(`${innerLab} is down`));
  });
});
