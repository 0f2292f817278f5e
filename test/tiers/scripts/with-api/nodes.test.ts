import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { installKubernetes } from "../../../../lab/conda";
import { succeeded } from "../../support/finish";
import type { Host } from "../host";
import { background, dataFolder, k3sAnswers, until } from "../k3s";
import { apiFails, create, fields, withApi } from "./api";
import { backupJob, claim, lease, node, password, renew, server, volume } from "./objects";

describe("k3s-labels.sh", () => {
  const run = (host: Host, rows: string, verb = "converge") =>
    host.script("k3s-labels.sh", [verb], rows);
  const marks = (host: Host) =>
    fields(host, "nodes", "{.metadata.labels}{range .spec.taints[*]} {.key}={.value}{end}");

  it(
    "sets the labels and taints of a row, and removes only those again",
    withApi((host) => {
      const taints = [{ key: "theirs", value: "1", effect: "NoSchedule" }];
      create(host, node("pi-1", "True", { theirs: "1" }, { taints }));
      const row = "pi-1|disk=ssd|slow=:NoSchedule";
      assert.equal(run(host, row, "check").code, 10);
      succeeded(run(host, row));
      assert.deepEqual(marks(host), ['{"disk":"ssd","theirs":"1"} slow= theirs=1']);
      assert.equal(succeeded(run(host, row)), "unchanged\n");
      succeeded(run(host, "pi-1||"));
      assert.deepEqual(marks(host), ['{"theirs":"1"} theirs=1']);
    }),
  );

  it(
    "fails when a taint is not set, and for a node that has not joined",
    withApi((host) => {
      create(host, node("pi-1"));
      apiFails(host, '"kubectl taint "*');
      const { code, stderr } = run(host, "pi-1||slow=:NoSchedule");
      assert.equal(code, 1);
      assert.match(stderr, /unexpected exit with code 1 at k3s-labels.sh line/);
      assert.match(run(host, "pi-1||\npi-2||").stderr, /pi-2 is no node of the cluster/);
    }),
  );
});

describe("k3s-node.sh and volumes.sh", () => {
  const run = (host: Host, verb: string, ...args: string[]) =>
    host.script("k3s-node.sh", [verb, "--node", "pi-2", ...args]);
  const away = (host: Host) => run(host, "away", "--revision", "2", "--drain-timeout", "60");
  const home = (host: Host) => run(host, "home", "--revision", "2");
  const cordoned = (host: Host) => fields(host, "nodes", "{.spec.unschedulable}");

  it(
    "forgets a dead node only when each of its volumes has a backup or is given up",
    withApi((host) => {
      const volumes = [volume("notes", "pi-2"), volume("cache", "pi-2"), volume("shop", "pi-1")];
      const nodes = [server("pi-1"), node("pi-2", "Unknown"), password("pi-2")];
      create(host, ...nodes, ...volumes, backupJob("notes"));
      const { code, stderr } = run(host, "forget");
      assert.equal(code, 1);
      assert.deepEqual(stderr.match(/(?<=volume )apps\/\w+/g), ["apps/cache", "apps/notes"]);
      host.sh(`kubectl patch cronjob notes --namespace apps --subresource status \\
        --patch 'status: { lastSuccessfulTime: "2026-01-01T00:00:00Z" }'`);
      apiFails(host, '"kubectl get persistentvolumes "*', "once");
      assert.match(run(host, "forget").stderr, /the volumes on pi-2 cannot be listed/);
      const left = () => fields(host, "nodes,secrets --namespace kube-system");
      assert.deepEqual(left(), ["pi-1", "pi-2", "pi-2.node-password.k3s"]);
      succeeded(run(host, "forget", "--discard", "apps/cache"));
      assert.deepEqual(left(), ["pi-1"]);
    }),
  );

  it(
    "keeps a node that is alive, and a server that the majority needs",
    withApi((host) => {
      create(host, server("pi-1"), server("pi-2"), server("pi-3", "Unknown"), lease("pi-2"));
      host.standIn("sleep", renew("pi-2"));
      assert.match(run(host, "forget").stderr, /pi-2 is alive and was not forgotten/);
      for (const verb of ["vacate", "remove"])
        assert.match(run(host, verb).stderr, /leaves 1 healthy servers of 2: quorum would be/);
      assert.deepEqual(cordoned(host), ["", "", ""]);
    }),
  );

  it(
    "waits for the server with k3s's lease to let a node go, also in a run after a failed one",
    withApi((host) => {
      create(host, server("pi-1"), server("pi-2", "Unknown"), server("pi-3"), password("pi-2"));
      const finalizers = (list: string) =>
        `kubectl patch node pi-2 --type merge --patch 'metadata: { finalizers: [${list}] }'`;
      host.sh(finalizers("wrangler.cattle.io/managed-etcd-controller"));
      const cut = host.try("timeout 8 /usr/local/lib/bramble/k3s-node.sh remove --node pi-2");
      assert.match(cut.stderr, /pi-2 is still a node or a member of etcd/);
      host.standIn("sleep", `${finalizers("")} >/dev/null`);
      succeeded(run(host, "remove"));
      assert.deepEqual(fields(host, "nodes,secrets --namespace kube-system"), ["pi-1", "pi-3"]);
    }),
  );

  it(
    "outlasts an API server that pauses for 12 s",
    withApi((host) => {
      create(host, server("pi-1"), node("pi-2"));
      const pause = `api=$(pidof kube-apiserver); kill -STOP $api; (sleep 12; kill -CONT $api) &>/dev/null &`;
      k3sAnswers(host, `"kubectl cordon "*) if mkdir /run/seen 2>/dev/null; then ${pause} fi ;;`);
      succeeded(away(host));
      assert.deepEqual(cordoned(host), ["", "true"]);
    }),
  );

  for (const [name, drain] of Object.entries({
    away,
    evacuate: (host: Host) => run(host, "evacuate"),
  }))
    it(
      `evicts databases and queues after their clients in ${name}`,
      withApi((host) => {
        const pod = (app: string, image: string, label = "app.kubernetes.io/name") => ({
          apiVersion: "v1",
          kind: "Pod",
          metadata: {
            name: app,
            labels: { [label]: app },
            ownerReferences: [
              { apiVersion: "apps/v1", kind: "ReplicaSet", name: app, uid: app, controller: true },
            ],
          },
          spec: {
            nodeName: "pi-2",
            terminationGracePeriodSeconds: 0,
            containers: [{ name: app, image }],
          },
        });
        create(
          host,
          server("pi-1"),
          node("pi-2"),
          pod("web", "acme/web:1-mariadb"),
          pod("admin", "mongo-express:1"),
          pod("db", "ghcr.io/immich-app/postgres:14@sha256:ab"),
          pod("queue", "redis"),
          pod("shared", "ghcr.io/cloudnative-pg/postgresql:18", "cnpg.io/cluster"),
        );
        host.write("/run/rounds", "");
        k3sAnswers(
          host,
          '"kubectl drain "*) kubectl get pods --output name | xargs >>/run/rounds ;;',
        );
        succeeded(drain(host));
        assert.equal(host.read("/run/rounds").split("\n")[1], "pod/db pod/queue pod/shared");
        assert.deepEqual(fields(host, "pods"), []);
      }),
    );

  it(
    "drains a node that leaves for as long as pods go",
    withApi((host) => {
      create(host, server("pi-1"), node("pi-2"));
      k3sAnswers(
        host,
        '"kubectl drain "*) ! mkdir /run/seen || { echo pod/a evicted; exit 1; } ;;',
      );
      succeeded(run(host, "evacuate"));
      apiFails(host, '"kubectl drain "*', "once");
      assert.match(run(host, "evacuate").stderr, /draining pi-2 did not finish/);
    }),
  );

  it(
    "stops a host that leaves, unless it is another cluster's or etcd needs its vote",
    withApi((host) => {
      const etcd = `${dataFolder}/server/db/etcd`;
      const after = (unit: string, cluster = "ours") => {
        host.write(`/etc/systemd/system/${unit}.service`, "[Install]\nWantedBy=default.target\n");
        host.sh(`systemctl enable --now --quiet ${unit}`);
        succeeded(host.script("k3s-node.sh", ["stop"], cluster));
        const { stdout } = host.try(
          `systemctl is-active ${unit} || :; systemctl is-enabled ${unit}`,
        );
        host.sh(`systemctl disable --now --quiet ${unit}; rm /etc/systemd/system/${unit}.service`);
        return stdout.trim().split("\n");
      };
      const [runs, stopped] = [
        ["active", "enabled"],
        ["inactive", "disabled"],
      ];
      host.write("/var/lib/bramble/cluster-id", "ours\n");
      assert.deepEqual(after("k3s-agent", "theirs"), runs);
      assert.deepEqual(after("k3s-agent"), stopped);
      host.sh(`mkdir -p ${etcd}/member`);
      assert.deepEqual(after("k3s"), runs, "nobody lists the servers");
      for (const [added, state] of [
        [[server("pi-1"), server("pi-2")], runs],
        [[server("pi-3")], stopped],
        [[server("pi-4", "Unknown")], runs],
      ] as const) {
        create(host, ...added);
        assert.deepEqual(after("k3s"), state);
      }
      host.sh(`rm -r ${etcd} /var/lib/bramble/cluster-id`);
    }),
  );

  it(
    "does not say that a server can be spared when nobody lists the servers",
    withApi((host) => {
      create(host, server("pi-1"), server("pi-2"), server("pi-3"));
      succeeded(run(host, "may-forget"));
      apiFails(host, "kubectl*");
      const { code, stderr } = run(host, "may-forget");
      assert.equal(code, 1);
      assert.match(stderr, /^bramble: pi-1: neither etcd nor the API lists the servers/);
    }),
  );

  it(
    "drains an agent once for a revision, and lets pods return after its next heartbeat",
    withApi((host) => {
      create(host, server("pi-1"), node("pi-2"), lease("pi-2"));
      host.standIn("sleep", renew("pi-2"));
      succeeded(away(host));
      assert.deepEqual(cordoned(host), ["", "true"]);
      succeeded(home(host));
      assert.deepEqual(host.calls(), ["sleep 1"]);
      assert.equal(succeeded(away(host)), "unchanged\n");
      assert.deepEqual(cordoned(host), ["", ""]);
    }),
  );

  it(
    "does not take an agent for a new one, which needs no drain and no heartbeat, when a request fails",
    withApi((host) => {
      create(host, server("pi-1"), node("pi-2"), lease("pi-2"));
      host.standIn("sleep");
      apiFails(host, '"kubectl get node "*', "once");
      succeeded(away(host));
      const drained = cordoned(host);
      host.sh("kubectl annotate node pi-2 bramble.dev/revision=1");
      host.standIn("sleep", `[[ ! -e /run/asked ]] || ${renew("pi-2")}`);
      apiFails(host, '"kubectl get node "*', "once");
      host.sh(`echo '"kubectl get lease "*) touch /run/asked ;;' >>/run/k3s-cases`);
      succeeded(home(host));
      const awaited = host.try("rm /run/asked").code === 0;
      assert.deepEqual({ drained, awaited }, { drained: ["", "true"], awaited: true });
    }),
  );
});

describe("restored.sh", () => {
  const run = (host: Host, verb: string, ...args: string[]) =>
    host.script("k3s-restore.sh", [verb, "--nodes", "pi-1", ...args]);

  it(
    "makes the folders of lost volumes, after it has stopped the jobs that would save them empty",
    withApi((host) => {
      const jobs = [backupJob("notes"), backupJob("shop", { "bramble.dev/format": "3" })];
      create(host, volume("notes", "pi-1"), volume("shop", "pi-1"), ...jobs);
      apiFails(host, '"kubectl delete cronjobs"*', "once");
      const refused = run(host, "volumes", "--lost", "yes");
      assert.deepEqual([refused.code, refused.stdout], [1, ""]);
      const folders = succeeded(run(host, "volumes", "--lost", "yes")).replace(/^pi-1 /gm, "");
      assert.deepEqual(fields(host, "cronjobs --namespace apps"), ["shop"]);
      const [lost = "", kept = ""] = folders.split("\n");
      host.sh(`install -d -m 700 ${kept}; touch ${kept}/data`);
      const made = host.script("k3s-restore.sh", ["make-volumes"], `/srv/other\n${folders}`);
      assert.equal(succeeded(made), `${lost}\n`);
      assert.equal(host.sh(`stat -c %a ${lost} ${kept}`), "777\n700\n");
      assert.ok(!host.exists("/srv/other"));
    }),
  );

  it(
    "makes no folder for a volume that may have moved, and leaves a note for `pulumi up`",
    withApi((host) => {
      const own = claim("notes", "apps");
      const labels = { "app.kubernetes.io/part-of": "apps" };
      const volumes = ["notes", "notes.unused", "foreign"].map((name) => volume(name, "pi-1"));
      create(host, ...volumes, { ...own, metadata: { ...own.metadata, labels } });
      apiFails(host, '"kubectl get persistentvolumeclaims"*', "once");
      const refused = run(host, "volumes");
      assert.deepEqual([refused.code, refused.stdout], [1, ""]);
      assert.match(succeeded(run(host, "volumes")), /^pi-1 \S+\/foreign\n$/);
      assert.ok(fields(host, "configmaps --namespace kube-system").includes("bramble-restored"));
    }),
  );

  it(
    "does not believe a node that is Ready only in the snapshot",
    withApi((host) => {
      create(host, server("pi-1"), lease("pi-1"));
      host.standIn("sleep", renew("pi-1"));
      assert.match(succeeded(run(host, "health", "--servers", "pi-1")), /^nodes 1\n/);
      assert.deepEqual(host.calls(), ["sleep 1"]);
    }),
  );
});

describe("waiting-nodes.sh", () => {
  it(
    "keeps the nodes that wait in a restore Ready for Kubernetes, and no others, until health is checked",
    withApi(async (host) => {
      const program = join(await installKubernetes(), "kube-controller-manager");
      copyFileSync(program, `/proc/${host.pid}/root/srv/controllers`);
      for (const name of ["pi-2", "pi-3", "pi-4"]) create(host, node(name), lease(name));
      const unit = "/run/stand-in/units/bramble-waiting-nodes.service";
      host.standIn("sleep", "/bin/sleep 0.2");
      host.write(`${unit}.stop`, "kill $(cat /run/holder.pid)");
      const waiting = ["--id", "1", "--waiting", "pi-2 newer pi-3"];
      succeeded(host.script("k3s-restore.sh", ["start", ...waiting]));
      const [, command = ""] =
        /^systemd-run .* (\/bin\/bash .*)$/m.exec(host.calls().join("\n")) ?? [];
      const ready = (name: string) =>
        `kubectl get node ${name} --output 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'`;
      try {
        host.sh(`echo active >${unit}
          ${background(`exec ${command}`)}
          echo $! >/run/holder.pid
          ${background(`exec /srv/controllers --kubeconfig /root/.kube/config --controllers node-lifecycle-controller \
            --node-monitor-grace-period 10s --node-monitor-period 1s --leader-elect=false --secure-port 0`)}
          echo $! >/run/controllers.pid
          ${until(`[ "$(${ready("pi-4")})" = Unknown ]`)}`);
        assert.deepEqual([host.sh(ready("pi-2")), host.sh(ready("pi-3"))], ["True", "True"]);
        const health = "k3s-restore.sh health --nodes pi-2 --servers pi-2";
        const { stderr } = host.try(`timeout 5 /usr/local/lib/bramble/${health}`);
        assert.match(stderr, /not every node is back/);
        assert.equal(host.read(unit), "inactive\n");
      } finally {
        host.try("kill $(cat /run/{holder,controllers}.pid)");
      }
    }),
  );
});
