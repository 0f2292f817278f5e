import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { boot, down, onHost, powerCut, sshCommand, up, wipe } from "../../../lab/hosts";
import { buildStandin, type Standin } from "../../../lab/standin";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";

const lab = "bramble-standin-test";
const address = (name: string) => `10.77.0.1${name.slice(-1)}`;
const specs = ["bramble-1", "bramble-2", "bramble-3"].map((name) => ({
  name,
  address: address(name),
}));
const token = "standin-test-token";

/** Puts `content` on a host by stdin, as root. */
function put(name: string, path: string, content: string | Buffer, mode: string): void {
  const script = `install -D -m ${mode} /dev/stdin ${path}`;
  const [file = "", ...args] = sshCommand(lab, name, `sudo ${script}`);
  execFileSync(file, args, { input: content });
}

function install(built: Standin, name: string, role: "server" | "agent", config: string): void {
  const unit = role === "agent" ? "k3s-agent" : "k3s";
  put(name, "/usr/local/bin/k3s", readFileSync(join(built.directory, "k3s")), "755");
  const start = `ExecStart=/usr/local/bin/k3s ${role}`;
  const service = `[Service]\nType=notify\nKillMode=process\nTimeoutStartSec=0\nRestart=always\nRestartSec=5s\n${start}\n`;
  const wanted = "[Install]\nWantedBy=multi-user.target\n";
  put(name, `/etc/systemd/system/${unit}.service`, service + wanted, "644");
  put(name, "/etc/rancher/k3s/config.yaml", `node-ip: ${address(name)}\n${config}`, "600");
}

async function start(name: string, unit: string): Promise<void> {
  await onHost(
    lab,
    name,
    `sudo systemctl daemon-reload && sudo systemctl enable --now ${unit} || { sudo journalctl -u ${unit} | grep -E 'level=(error|fatal)' >&2; false; }`,
  );
}

async function kubectl(command: string, name = "bramble-1"): Promise<string> {
  return await onHost(lab, name, `sudo k3s kubectl ${command}`);
}

/** Ready nodes, those with a voting etcd member marked by `*`. */
async function ready(): Promise<string[]> {
  const nodes = JSON.parse(await kubectl("get nodes -o json")) as {
    items: { metadata: { name: string }; status: { conditions: Record<string, string>[] } }[];
  };
  return nodes.items.flatMap(({ metadata, status }) => {
    const is = (type: string) =>
      status.conditions.some((c) => c.type === type && c.status === "True");
    return is("Ready") ? [metadata.name + (is("EtcdIsVoter") ? "*" : "")] : [];
  });
}

/** With its time: the stand-in caches the API server's certificate, so a new file can have the old content. */
function cachedCertificate(): Promise<string> {
  const file = "/var/lib/rancher/k3s/server/tls/dynamic-cert.json";
  return onHost(lab, "bramble-1", `sudo sha256sum ${file} && sudo stat --format %y ${file}`);
}

describe("k3s stand-in on lab hosts", function () {
  this.timeout(900_000);
  let built: Standin;
  const joining = `server: https://10.77.0.11:6443\ntoken: ${token}\n`;

  inTurn();
  before(async () => {
    built = await buildStandin();
    await down(lab);
    await up(lab, specs);
  });

  after(() => down(lab));

  it("is laid out as a release's air-gap directory and does not claim to be k3s", () => {
    const binary = readFileSync(join(built.directory, "k3s"));
    const line = readFileSync(join(built.directory, "sha256sum-amd64.txt"), "utf8");
    assert.equal(line, `${createHash("sha256").update(binary).digest("hex")}  k3s\n`);
    const said = execFileSync(join(built.directory, "k3s"), ["--version"], { encoding: "utf8" });
    assert.match(said, /stand-in v1\.\d+\.\d+\+k3s0 \(upstream Kubernetes v1\.\d+\.\d+, not k3s\)/);
  });

  it("refuses for good the data of a first start that a wrong flag has ended", async () => {
    const config = `cluster-init: true\ntoken: ${token}\n`;
    const serve = () => onHost(lab, "bramble-1", "sudo timeout 60 k3s server 2>&1 || true");
    install(built, "bramble-1", "server", `${config}kube-apiserver-arg: [request-timout=90s]\n`);
    assert.match(
      await serve(),
      /level=error msg="Shutdown request .*unknown flag: --request-timout/,
    );
    install(built, "bramble-1", "server", config);
    assert.match(await serve(), /level=fatal .*no bootstrap data found in datastore/);
    await onHost(lab, "bramble-1", "sudo rm -r /var/lib/rancher/k3s/server/db/etcd");
  });

  it("joins servers as voters and agents as nodes, and refuses a wrong token", async () => {
    install(built, "bramble-1", "server", `cluster-init: true\ntoken: ${token}\n`);
    await start("bramble-1", "k3s");
    install(built, "bramble-2", "server", joining.replace(token, "wrong"));
    const refused = await onHost(lab, "bramble-2", "sudo k3s server 2>&1 || echo exit $?");
    assert.match(refused, /token is not valid: .*401 Unauthorized/);
    assert.match(refused, /exit 1\n$/);
    install(built, "bramble-2", "server", joining);
    await start("bramble-2", "k3s");
    install(built, "bramble-3", "agent", joining);
    await start("bramble-3", "k3s-agent");
    await eventually(async () => (await ready()).join() === "bramble-1*,bramble-2*,bramble-3");
  });

  it("reaches both API servers through their Service after a restart of one", async () => {
    // Each connection goes to a server at random, and its certificate tells to which.
    const connect = `for _ in $(seq 30); do
      timeout 5 openssl s_client -connect 10.43.0.1:443 </dev/null | openssl x509 -noout -serial || echo failed
    done 2>/dev/null | sort --unique`;
    const reachesBoth = () =>
      eventually(
        () => onHost(lab, "bramble-2", connect),
        (said) => /^(serial=\w+\n){2}$/.test(said),
        90,
      );
    await reachesBoth();
    // kube-proxy sees its own server leave the Service, and ends before its next sync.
    await onHost(lab, "bramble-2", "sudo systemctl restart k3s");
    await reachesBoth();
  });

  it("says why a server's node does not count as a voter", async () => {
    const reason = '{.items[*].status.conditions[?(@.type=="EtcdIsVoter")].reason}';
    const hasReason = (wanted: RegExp) =>
      eventually(
        () => kubectl(`get nodes --output 'jsonpath=${reason}'`),
        (reasons) => wanted.test(reasons),
        90,
      );
    // Either server may lead etcd. Its peers use another port, so the cluster keeps its quorum.
    const firewall = async (verb: string) => {
      const rule = "INPUT ! --in-interface lo --protocol tcp --dport 2379 --jump DROP";
      for (const name of ["bramble-1", "bramble-2"])
        await onHost(lab, name, `sudo iptables ${verb} ${rule}`);
    };
    await kubectl("label node bramble-3 node-role.kubernetes.io/etcd=true");
    await firewall("--insert");
    await hasReason(/Unhealthy .*NotAMember$/);
    await firewall("--delete");
    await kubectl("label node bramble-3 node-role.kubernetes.io/etcd-");
    await hasReason(/^MemberNotLearner MemberNotLearner/);
  });

  it("refuses a key that k3s does not have", async () => {
    put("bramble-3", "/etc/rancher/k3s/config.yaml.d/x.yaml", "node-labels: [a=b]\n", "600");
    const said = await onHost(lab, "bramble-3", "sudo k3s agent 2>&1 || true");
    assert.match(said, /flag provided but not defined: -node-labels/);
    await onHost(lab, "bramble-3", "sudo rm -r /etc/rancher/k3s/config.yaml.d");
  });

  it("comes back from its own disk after a power cut", async () => {
    const before = await cachedCertificate();
    // Bramble's scripts would have synced what this test has installed by hand.
    await onHost(lab, "bramble-1", "sudo sync -f /var/lib");
    await powerCut(lab, "bramble-1");
    await boot(lab, "bramble-1");
    await eventually(async () => (await ready()).length === 3);
    assert.equal(await cachedCertificate(), before);
  });

  for (const [name, source] of [
    ["bramble-2", "the server that it joined"],
    ["bramble-1", "its own data"],
  ] as const) {
    it(`gets missing keys again from ${source}`, async () => {
      const key = "/var/lib/rancher/k3s/server/tls/etcd/peer-ca.key";
      const before = await onHost(lab, name, `sudo sha256sum ${key}`);
      await onHost(lab, name, `sudo systemctl stop k3s && sudo rm ${key}`);
      await start(name, "k3s");
      assert.equal(await onHost(lab, name, `sudo sha256sum ${key}`), before);
    });
  }

  it("frees the etcd member of a deleted node, and restores a snapshot", async () => {
    // A server that starts again after its removal joins again, and would keep its name.
    await onHost(lab, "bramble-2", "sudo rm /usr/local/bin/k3s");
    await kubectl("delete node bramble-2");
    await onHost(lab, "bramble-1", "sudo k3s etcd-snapshot save --name kept");
    await kubectl("create namespace too-late");
    await onHost(lab, "bramble-1", "sudo systemctl stop k3s");
    const file = "$(sudo find /var/lib/rancher/k3s/server/db/snapshots -name 'kept-*')";
    const restore = `sudo k3s server --cluster-reset --cluster-reset-restore-path=${file} 2>&1`;
    assert.match(await onHost(lab, "bramble-1", restore), /membership has been reset/);
    const before = await cachedCertificate();
    await start("bramble-1", "k3s");
    assert.notEqual(await cachedCertificate(), before);
    assert.doesNotMatch(await kubectl("get namespaces"), /too-late/);
  });

  it("keeps both keys of Secrets over a restart during their rotation, and finishes only by force", async () => {
    const encrypt = (verb: string) =>
      onHost(lab, "bramble-1", `sudo k3s secrets-encrypt ${verb} 2>&1 || true`);
    const keys = (status: string) => status.match(/AES-CBC/g)?.length;
    await onHost(
      lab,
      "bramble-1",
      `sudo systemd-run k3s secrets-encrypt rotate-keys
       until [ "$(sudo k3s secrets-encrypt status | grep -c AES-CBC)" = 2 ]; do sleep 0.2; done
       sudo systemctl restart k3s`,
    );
    await eventually(
      () => encrypt("status"),
      (status) => status.includes("Stage: start"),
    );
    assert.equal(keys(await encrypt("status")), 2);
    assert.match(await encrypt("rotate-keys"), /error ID/);
    assert.match(await encrypt("reencrypt --force"), /reencryption started/);
    await eventually(
      () => encrypt("status"),
      (status) => status.includes("reencrypt_finished") && keys(status) === 1,
    );
  });

  it("lets a rebuilt server join only when its old node password is gone", async () => {
    await wipe(lab, "bramble-2");
    install(built, "bramble-2", "server", joining);
    await start("bramble-2", "k3s");
    await eventually(async () =>
      (await onHost(lab, "bramble-2", "sudo journalctl -u k3s --no-pager")).includes(
        "Node password rejected",
      ),
    );
    await kubectl("-n kube-system delete secret bramble-2.node-password.k3s");
    await eventually(async () => (await ready()).includes("bramble-2*"));
  });
});
