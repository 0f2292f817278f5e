import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { dataFolder, k3sAnswers, startServer } from "./k3s";

/** Writes a certificate that has so many days left. */
function issue(host: Host, path: string, days: number): void {
  host.sh(`mkdir -p "$(dirname ${dataFolder}/${path})"
    openssl ecparam -name prime256v1 -genkey -out /run/key
    openssl x509 -new -subj /CN=k3s -key /run/key -days ${days} -out ${dataFolder}/${path}`);
}

/** Runs the script as its timer does. */
function renew(host: Host) {
  host.calls();
  const finished = host.script("k3s-certificates.sh", ["renew", "--days", "80"]);
  return { ...finished, restarts: host.calls().filter((call) => call.includes("restart")) };
}

const nothing = { code: 0, stdout: "", stderr: "", restarts: [] };

describe("k3s-certificates.sh", () => {
  it(
    "restarts a server once for any certificate that k3s would renew",
    onHost((host) => {
      startServer(host);
      issue(host, "server/tls/client-admin.crt", 81);
      issue(host, "server/tls/client-ca.crt", 1);
      issue(host, "server/tls/client-ca.nochain.crt", 1);
      assert.deepEqual(renew(host), nothing);
      for (const path of ["server/tls/client-admin", "server/tls/etcd/client", "agent/kubelet"]) {
        issue(host, `${path}.crt`, 79);
        assert.deepEqual(renew(host).restarts, ["systemctl try-restart --no-block k3s.service"]);
        assert.deepEqual(renew(host), nothing);
      }
    }),
  );

  it(
    "waits for a cluster that cannot spare the server, until the last week",
    onHost((host) => {
      startServer(host);
      host.standIn("sleep");
      k3sAnswers(
        host,
        `"kubectl get nodes --selector"*) printf 'pi-1 True\\npi-2 True\\npi-3 False\\n'; exit ;;`,
      );
      issue(host, "server/tls/client-admin.crt", 8);
      const { code, stderr, restarts } = renew(host);
      assert.deepEqual([code, restarts], [1, []]);
      assert.match(stderr, /stopping this server would lose quorum/);
      issue(host, "server/tls/client-admin.crt", 6);
      assert.equal(renew(host).restarts.length, 1);
    }),
  );

  it(
    "leaves a stopped agent alone, and restarts one that hangs in its start",
    onHost((host) => {
      issue(host, "agent/client-kubelet.crt", 0);
      assert.deepEqual(renew(host), nothing);
      host.write("/run/stand-in/units/k3s-agent.service", "activating\n");
      assert.deepEqual(renew(host).restarts, [
        "systemctl try-restart --no-block k3s-agent.service",
      ]);
    }),
  );

  it(
    "runs when a host is prepared, for what has expired already",
    onHost((host) => {
      const prepare = (mode: string) =>
        host.try(
          `cd /usr/local/lib/bramble; . ./lib.sh; . ./upkeep.sh; mode=${mode}; keep_certificates yes`,
        );
      host.write("/run/stand-in/units/k3s-agent.service", "active\n");
      issue(host, "agent/client-kubelet.crt", 3);
      assert.doesNotMatch(succeeded(prepare("converge")), /restarting/);
      issue(host, "agent/client-kubelet.crt", 0);
      assert.equal(succeeded(prepare("check")), "");
      assert.match(succeeded(prepare("converge")), /restarting k3s-agent/);
      host.sh("systemd-analyze verify /etc/systemd/system/bramble-certificates.*");
    }),
  );
});
