import assert from "node:assert/strict";
import { powerCut } from "../../../lab/hosts";
import {
  agent,
  asRoot,
  clinicDown,
  clinicLab,
  clinicUp,
  doctor,
  findings,
  server,
} from "./doctorLab";
import { eventually } from "../support/eventually";

const auditLog = "/var/lib/rancher/k3s/server/logs/audit.log";

/** Asks for a privileged pod, and tells what was answered. */
function privilegedPod(namespace: string): Promise<string> {
  return asRoot(
    server,
    `k3s kubectl create namespace ${namespace} >/dev/null 2>&1 || true
     for attempt in $(seq 30); do
       k3s kubectl get serviceaccount default --namespace ${namespace} >/dev/null 2>&1 && break
       sleep 1
     done
     k3s kubectl run probe --namespace ${namespace} --image=pause --privileged 2>&1 || true`,
  );
}

describe("a hardened cluster and its doctor", () => {
  before(clinicUp);
  after(clinicDown);

  it("refuses a privileged pod in a namespace that says nothing, and not in an exempt one", async () => {
    assert.match(await privilegedPod("plain"), /violates PodSecurity "baseline:latest"/);
    assert.match(await privilegedPod("metallb-system"), /pod\/probe created/);
    assert.match(await privilegedPod("kube-system"), /pod\/probe created/);
  });

  it("notes who read a Secret, and nothing of what is in it", async () => {
    await asRoot(
      server,
      `k3s kubectl create secret generic canary --namespace plain --from-literal=password=c4nary-in-clear
       k3s kubectl get secret canary --namespace plain --output yaml >/dev/null
       k3s kubectl create configmap canary --namespace plain --from-literal=text=c4nary-in-clear`,
    );
    const log = await asRoot(server, `stat -c '%a %U' ${auditLog}; grep canary ${auditLog}`);
    assert.match(log, /^600 root$/m);
    assert.match(log, /"level":"Metadata".*"verb":"get".*"resource":"secrets".*"name":"canary"/);
    assert.ok(!log.includes("c4nary-in-clear"));
    assert.ok(!log.includes(Buffer.from("c4nary-in-clear").toString("base64")));
  });

  it("has no failure of its own, in one session to each host", async () => {
    const sessions =
      "journalctl --sync; journalctl -u ssh --no-pager --output cat | grep -c 'Accepted publickey'";
    const count = async () => Number(await asRoot(agent, sessions));
    // Hosts share the disk, the memory and the load of the machine under them.
    const ofTheMachine = /^clinic-\d (etcd-writes|space|memory): /;
    const look = async () => {
      const before = await count();
      const own = (await findings("fail")).filter((line) => !ofTheMachine.test(line));
      return { own, logins: (await count()) - before };
    };
    const { own, logins } = await look();
    assert.deepEqual(own, []);
    // One is this test's own second count.
    assert.equal(logins, 2);
    const { code, stdout, stderr } = await doctor();
    assert.ok(code === 0 || stdout.includes("FAIL"), `${stdout}${stderr}`);
    assert.match(stdout, /^cluster: \d+ ok/m);
    assert.match(stdout, /^clinic-1 \(server, 10\.77\.0\.31\): \d+ ok/m);
  });

  it("names what was broken, each with its fix", async () => {
    await asRoot(
      server,
      `k3s kubectl cordon ${agent}
       k3s kubectl create deployment bad --namespace plain --image=pause --dry-run=client -o yaml |
         sed 's/resources: {}/securityContext: {privileged: true}/' | k3s kubectl apply -f -
       touch /run/reboot-required
       free=$(df --output=avail -m /var/lib | tail -n 1)
       fallocate -l "$((free - 90))M" /var/lib/fill`,
    );
    // A clock of two days ahead, for whoever reads it with a fraction: hosts share the machine's.
    await asRoot(
      agent,
      `cat >/usr/local/sbin/date <<'DATE'
#!/bin/bash
if [[ $1 == +%s.%N ]]; then exec /usr/bin/date --date='2 days' "$1"; fi
exec /usr/bin/date "$@"
DATE
       chmod 755 /usr/local/sbin/date
       systemctl stop k3s-agent`,
    );
    const failed = await findings("fail");
    const named = failed.join("\n");
    assert.match(named, /^clinic-1 space: \/\S* is \d+ % full, \d+ MB free$/m);
    assert.match(named, /^clinic-2 clock: at least (47 hours|2 days) ahead of this machine$/m);
    assert.match(named, /^clinic-2 service: k3s-agent is (inactive|failed)$/m);
    await eventually(() =>
      asRoot(server, "k3s kubectl get events --namespace plain | grep FailedCreate"),
    );
    const warned = (await findings("warn")).join("\n");
    assert.match(warned, /^cluster cordoned: clinic-2 is cordoned by hand$/m);
    assert.match(warned, /^cluster refused: plain\/ReplicaSet\/bad-/m);
    assert.match(warned, /^clinic-1 reboot: \/run\/reboot-required/m);
  });

  it("looks at the others when a host is off", async () => {
    await powerCut(clinicLab, agent);
    const { code, stdout } = await doctor();
    assert.equal(code, 1);
    assert.match(
      stdout,
      /^clinic-2 .*: 0 ok, 1 fail\n +FAIL +reachable by SSH +does not answer SSH/m,
    );
    assert.match(stdout, /^clinic-1 .*: \d+ ok/m);
  });
});
