import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { boot, failFirstStart, install, publish, run, stage, stored } from "./cuts/server";
import { type Host, onHost } from "./host";
import { dataFolder, server } from "./k3s";

const etcd = `${dataFolder}/server/db/etcd`;
const permit = "/var/lib/bramble/may-initialise";
const joinFile = "/etc/rancher/k3s/config.yaml.d/10-join.yaml";

describe("first-start.sh", () => {
  it(
    "names a typo at every try, and begins the cluster once it is corrected, also with other ranges and tokens",
    onHost((host) => {
      publish(host);
      boot(host);
      failFirstStart(host);
      const again = server(host);
      assert.equal(again.code, 1);
      assert.match(again.stderr, /unknown flag: --request-timout/);
      assert.doesNotMatch(again.stderr, /no bootstrap data/);
      assert.equal(server(host, "check").code, 10);
      run(
        host,
        stage("config.yaml", "cluster-cidr: 10.52.0.0/16"),
        stage("server-token", "new-server-token"),
      );
      succeeded(server(host));
      assert.equal(stored(host, "/registry/namespaces/default"), "made");
      assert.equal(host.sh(`ls ${dataFolder}/server/db | xargs`), "etcd etcd-unfinished\n");
      assert.ok(!host.exists(permit));
    }),
  );

  it(
    "keeps a cluster whose first run died before it noted the start, whatever k3s says of it",
    onHost((host) => {
      publish(host);
      boot(host);
      run(host, ...install, "etcdctl put /registry/secrets/apps/mine precious");
      host.sh(`touch ${permit}; rm /var/lib/bramble/k3s-applied`);
      const restart = () => host.try("systemctl restart k3s").stderr;
      run(host, "k3s halt", "echo wrong | tee /etc/{bramble,rancher}/k3s/server-token");
      assert.match(restart(), /encrypted with different token/);
      run(host, "echo old-server-token | tee /etc/{bramble,rancher}/k3s/server-token");
      run(host, stage("config.yaml", "debug: true"));
      succeeded(server(host));
      assert.equal(stored(host, "/registry/secrets/apps/mine"), "precious");
      host.sh(`touch ${permit}; etcdctl del --prefix /bootstrap/`);
      assert.match(restart(), /no bootstrap data found/);
      assert.equal(host.sh(`ls ${dataFolder}/server/db`).includes("unfinished"), false);
    }),
  );

  it(
    "touches no data of a server that has served, joins or was restored, nor data that it cannot read",
    onHost((host) => {
      const isKept = (difference: string) => {
        host.sh(`rm -rf ${etcd}*; mkdir -p ${etcd}/member/{wal,snap} /var/lib/bramble`);
        host.write(joinFile, "cluster-init: true\n");
        host.sh(`touch ${permit}; ${difference}`);
        succeeded(host.script("k3s.sh", ["starting"]));
        return host.exists(`${etcd}/member`);
      };
      assert.equal(isKept("true"), false);
      for (const difference of [
        `rm ${permit}`,
        `echo 'server: "https://192.0.2.12:6443"' >${joinFile}`,
        `rm ${joinFile}`,
        `printf '\\0/registry/pods/a\\0' >${etcd}/member/wal/0.wal`,
        `printf '\\0/registry/pods/a\\0' >${etcd}/member/snap/db`,
        `ln -s /mnt/away ${etcd}/member/snap/db`,
      ]) {
        assert.ok(isKept(difference), difference);
      }
    }),
  );
});

describe("the reason that service.sh gives for a start", () => {
  const line = (level: string, message: string) =>
    `time="2026-01-01T00:00:00Z" level=${level} msg=${JSON.stringify(message)}`;
  const healthy = [
    "Starting k3s.service - Lightweight Kubernetes...",
    line("info", "Polling for API server readiness: GET /readyz failed: connection refused"),
    line("error", "Sending HTTP/1.1 503 response to 127.0.0.1:4000: runtime core not ready"),
    line("error", "Failed to check local etcd status for learner management: deadline exceeded"),
    `${line("error", "Housekeeping took longer than expected")} expected=1s logger=k3s`,
    'E0101 00:00:01.000000 7 kubelet.go:1 "Failed to get node" err="node pi-1 not found"',
  ];
  const reason = (host: Host, lines: readonly string[]) => {
    host.write("/run/k3s.log", `${lines.join("\n")}\n`);
    host.standIn("journalctl", "cat /run/k3s.log");
    return host.sh(`cd /usr/local/lib/bramble; source lib.sh; source service.sh
      last_words k3s.service 1`);
  };

  it(
    "is the first cause of an end and the last, however much k3s has logged since",
    onHost((host) => {
      const log = [
        line("error", 'Shutdown request received: "apiserver exited: unknown flag: --timout"'),
        ...Array.from({ length: 100 }, () => healthy).flat(),
        line("fatal", "Error: no bootstrap data found"),
        line("fatal", "Error: no bootstrap data found"),
        ...healthy,
      ];
      assert.equal(
        reason(host, log),
        'Shutdown request received: "apiserver exited: unknown flag: --timout"; then: Error: no bootstrap data found\n',
      );
      const killed = "k3s.service: Main process exited, code=killed, status=9/KILL";
      assert.equal(reason(host, [...healthy, killed]), `${killed}\n`);
    }),
  );

  it(
    "is none for a healthy restart, and what k3s waits for where it does not end, without a token",
    onHost((host) => {
      const stop = ["Stopping k3s.service...", line("fatal", "leaderelection lost for k3s")];
      assert.equal(
        reason(host, [...stop, ...healthy]),
        "no error in 'sudo journalctl -u k3s.service'\n",
      );
      host.write("/etc/rancher/k3s/agent-token", "wrong-agent-token");
      const waiting = "Waiting to retrieve agent configuration; server is not ready:";
      assert.equal(
        reason(host, [line("info", `${waiting} wrong-agent-token: not authorized`), ...healthy]),
        `${waiting} [secret]: not authorized\n`,
      );
    }),
  );

  it(
    "comes from this run's starts, and not from a typo that is corrected by now",
    onHost((host) => {
      host.write("/run/stand-in/units/k3s.service", "failed\n");
      host.standIn(
        "journalctl",
        `[[ $* =~ --since\\ @([0-9]+) && \${BASH_REMATCH[1]} -ge $(date -r $0 +%s) ]] || echo 'Error: old'
         echo 'Error: new'`,
      );
      const { stderr } = host.try(`cd /usr/local/lib/bramble
        for part in lib etcd service; do source $part.sh; done; await_service k3s.service`);
      assert.match(stderr, /does not serve after 15 starts: Error: new; fix the cause/);
    }),
  );
});
