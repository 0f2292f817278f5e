import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { down, sshKeyPath } from "../../../lab/hosts";
import { bramble } from "../support/bramble";
import { eventually } from "../support/eventually";
import { succeeded } from "../support/finish";
import { hostsOf, remains } from "../support/hosts";
import { inTurn } from "../support/order";
import { runningLab } from "./blankLab";
import { lab, stack, stepsOf, update, type Workspace } from "./pulumi";

const [first, agent] = ["bramble-1", "bramble-4"];
const hosts = [first, "bramble-2", "bramble-3", agent];
const { asRoot, tryRoot } = hostsOf(lab);
const data = "/var/lib/rancher/k3s";

const onAll = (script: string) => Promise.all(hosts.map((name) => asRoot(name, script)));

/** The certificate of a kubeconfig, as it is written there. */
const certificateIn = (text: string) =>
  /client-certificate-data: (\S+)/.exec(text)?.[1] ?? assert.fail("no client certificate");

const daysLeft = (text: string) =>
  (Date.parse(new X509Certificate(Buffer.from(certificateIn(text), "base64")).validTo) -
    Date.now()) /
  86_400_000;

/** Shell that signs a certificate again with the cluster's own authority. Usage: sign FILE DAYS */
const signing = `sign() {
  local authority
  for authority in $(find ${data}/server/tls -name '*-ca.crt'); do
    openssl verify -no_check_time -CAfile $authority $1 >/dev/null 2>&1 || continue
    openssl x509 -in $1 -x509toreq -copy_extensions copy -key \${authority%crt}key |
      openssl x509 -req -copy_extensions copy -force_pubkey <(openssl x509 -in $1 -noout -pubkey) \\
        -CA $authority -CAkey \${authority%crt}key -days $2
    return
  done
  return 1
}`;

/** Lets time pass for the certificates of all nodes, also in their kubeconfigs. 0: they have expired. */
async function leaveHosts(days: number): Promise<void> {
  const kubelet = `${data}/agent/client-kubelet.crt`;
  // An agent has no authority's key.
  const own = await asRoot(agent, `cat ${kubelet}`);
  const signed = await asRoot(first, `${signing}; echo '${own}' >/run/own; sign /run/own ${days}`);
  const put = `put() {
    sed -i "s|$(base64 -w0 $1)|$(base64 -w0 /run/aged)|" $(find /etc/rancher/k3s ${data}/{agent,server/cred} \\
      -maxdepth 1 -name k3s.yaml -o -name '*.kubeconfig' 2>/dev/null)
    cp /run/aged $1
  }`;
  const ofServer = `for file in $(find ${data}/server/tls -name '*.crt' ! -name '*-ca.*') ${kubelet}; do
    sign $file ${days} >/run/aged; put $file
  done`;
  const ofAgent = `echo '${signed}' >/run/aged; put ${kubelet}`;
  await Promise.all(
    hosts.map((name) => asRoot(name, `${signing}\n${put}\n${name === agent ? ofAgent : ofServer}`)),
  );
}

const areRenewed = `for file in $(find ${data}/{agent,server/tls} -maxdepth 2 -name '*.crt' 2>/dev/null); do
  openssl x509 -noout -checkend $((360 * 86400)) -in $file
done`;

const processes = () => onAll("pgrep -of '^/usr/local/bin/k3s (server|agent)'");

describe("a stack that nobody has touched for over a year", () => {
  let workspace: Workspace;
  const secretly = async (...args: string[]) => {
    const { code, said } = await workspace.secretly([...args, "--show-secrets"]);
    assert.equal(code, 0);
    return said;
  };
  const stored = () => secretly("stack", "output", "kubeconfig");
  const command = (...words: string[]) => bramble(lab, stack, workspace.folder, words);
  const listed = async () => succeeded(await command("apps", "list"));

  /** Puts an expired certificate in the place of each admin certificate in the state. */
  async function expireState(): Promise<void> {
    let state = await secretly("stack", "export");
    for (const [, valid = ""] of [...state.matchAll(/client-certificate-data: ([\w+/=]+)/g)]) {
      const script = `${signing}; echo ${valid} | base64 -d >/run/own; sign /run/own 0 | base64 -w0`;
      state = state.replaceAll(valid, await asRoot(first, script));
    }
    assert.equal((await workspace.tryRun(["stack", "import"], { input: state })).code, 0);
    assert.ok(daysLeft(await stored()) < 0);
  }

  /** Runs Pulumi, which may update only these. */
  async function updates(args: readonly string[], ...names: string[]): Promise<string> {
    const said = await workspace.run(args);
    assert.doesNotMatch(said, /replace|delete/);
    if (args[0] === "up") {
      const done = stepsOf(said).filter(({ verb }) => verb.endsWith("ed"));
      assert.deepEqual(done.map(({ name }) => name).sort(), names, said);
    } else assert.match(said, new RegExp(`~ ${names.length} to update`));
    return said;
  }

  inTurn();
  before(async () => {
    ({ workspace } = await runningLab());
    // The tests say when it fires.
    await onAll("systemctl is-active bramble-certificates.timer");
    await onAll("systemctl stop bramble-certificates.timer");
  });

  after(async () => {
    workspace.remove();
    await down(lab);
  });

  it("has nodes that restart k3s only in the last months of their certificates", async () => {
    const before = await processes();
    await leaveHosts(200);
    await onAll("systemctl start bramble-certificates.service");
    assert.deepEqual(await processes(), before);
    await asRoot(first, "systemctl restart k3s");
    assert.ok(daysLeft(await asRoot(first, "cat /etc/rancher/k3s/k3s.yaml")) < 201);
    await leaveHosts(70);
    for (const name of hosts) {
      // The second joins the restart, and ends with it.
      const unit = name === agent ? "k3s-agent" : "k3s";
      await asRoot(name, `systemctl start bramble-certificates.service; systemctl start ${unit}`);
      await eventually(() => asRoot(name, areRenewed), Boolean, 60);
    }
  });

  it("gives commands a server's kubeconfig once its own has expired", async () => {
    await expireState();
    const file = join(workspace.folder, "kubeconfig");
    succeeded(await command("cluster", "kubeconfig", "--file", file));
    assert.ok(daysLeft(readFileSync(file, "utf8")) > 360);
    assert.doesNotMatch(await listed(), /does not answer|has expired|^kubectl get/m);
    const annotate = "k3s kubectl annotate storageclass local-path-retain --overwrite";
    await asRoot(first, `${annotate} defaultVolumeType=hostPath`);
    const { stderr } = await command("cluster", "drift", "--heal");
    assert.match(stderr, /has expired: run pulumi up, which renews it\n$/);
    await asRoot(first, `${annotate} defaultVolumeType=local`);
  });

  it("refreshes with the program, and loses nothing without it", async () => {
    const { code, said } = await workspace.tryRun(["refresh", "--yes"]);
    assert.notEqual(code, 0);
    assert.match(said, /provide credentials|Unauthorized/);
    await workspace.run(["refresh", "--run-program", "--yes"]);
    assert.match(await secretly("stack", "export"), /::local-path-retain"/);
  });

  it("previews and deploys with nothing but a new kubeconfig, and then shows no change", async () => {
    await expireState();
    const before = await processes();
    assert.doesNotMatch(
      await updates(["preview"], "cluster"),
      /warning: .*(unknown|not checked|expired)/,
    );
    await updates(update, "cluster");
    assert.ok(daysLeft(await stored()) > 360);
    assert.deepEqual(await processes(), before);
    await workspace.run(["preview", "--refresh", "--expect-no-changes"]);
  });

  it("says what to run when the certificates of all nodes have expired too", async () => {
    await expireState();
    await leaveHosts(0);
    assert.notEqual((await tryRoot(first, "k3s kubectl get nodes")).code, 0);
    assert.match(await listed(), /has expired: run pulumi up, which renews it\n$/);
    const before = await processes();
    assert.match(await workspace.run(["preview"]), /has expired.*: pulumi up restarts k3s/);
    assert.deepEqual(await processes(), before);
  });

  it("renews them all in one run", async () => {
    assert.doesNotMatch(await workspace.run(update), /replace|delete/);
    assert.ok(daysLeft(await stored()) > 360);
    await eventually(() => onAll(areRenewed));
    await workspace.run(["preview", "--expect-no-changes"]);
  });

  it("does so too in a run that repeats every command, as after an update of Bramble", async () => {
    await expireState();
    await leaveHosts(0);
    // Any change of its connection runs a command again.
    const input = `${readFileSync(sshKeyPath(lab), "utf8")}\n\n`;
    const set = await workspace.tryRun(["config", "set", "--secret", "sshPrivateKey"], { input });
    assert.equal(set.code, 0, set.said);
    assert.match(await workspace.run(update), /bramble-1-k3s updated/);
    assert.ok(daysLeft(await stored()) > 360);
    await eventually(() => onAll(areRenewed));
  });

  it("is destroyed with expired certificates, also on a host without ipset", async () => {
    await expireState();
    await leaveHosts(0);
    await asRoot(agent, "ipset create KUBE-SRC-LEFT hash:ip; mv /usr/sbin/ipset /root");
    await workspace.run(["destroy", "--yes"]);
    const left = await onAll(`${remains}; find /etc/systemd -name 'bramble-certificates*'`);
    assert.deepEqual(left, ["", "", "", ""]);
    assert.equal(await asRoot(agent, "/root/ipset list -name"), "");
  });
});
