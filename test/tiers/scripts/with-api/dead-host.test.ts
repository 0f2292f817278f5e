import assert from "node:assert/strict";
import { renderBackups } from "../../../../components/backup/renderJobs";
import { pinnedOption } from "../../../../components/k3s/volumeOptions";
import { dataNamespaces, restorerNamespace } from "../../../../components/workloads/backups";
import { configSchema } from "../../../../config/schema";
import { ownCluster } from "../../../support/program";
import { succeeded } from "../../support/finish";
import type { Host } from "../host";
import { k3sAnswers } from "../k3s";
import { apiFails, create, fields, onDisk, withApi } from "./api";
import { claim, node, server, volume } from "./objects";

const app = { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } } };
const config = configSchema.parse({
  ...ownCluster,
  media: { storage: { configClass: "local-path" } },
  apps: {
    notes: { ...app, uses: ["postgres", "valkey"] },
    shop: { ...app, uses: ["postgres"] },
    blog: { ...app, uses: ["mariadb"] },
    paused: { ...app, enabled: false },
    journal: { ...app, formerly: "diary" },
  },
});

/** As a new cluster has them: none has run. */
const jobs = dataNamespaces(config).flatMap(renderBackups);
const tags = dataNamespaces(config).flatMap(({ backedUp }) => backedUp.map(({ tag }) => tag));
const claims = [
  "apps/diary-data",
  "mariadb/mariadb",
  "media/media-configs-radarr",
  "apps/notes-data",
  "apps/paused-data",
  "postgres/postgres-1",
  "valkey/valkey",
];

const ledger = (saved: readonly string[], more = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "ledger", namespace: restorerNamespace(config) },
  data: {
    ...Object.fromEntries(saved.map((tag) => [`saved.${tag}`, "2026-01-31T03:00:00Z"])),
    ...more,
  },
});

const containers = [{ name: "a", image: "a" }];

/** An app that is stopped, and so has no pod. */
const deployment = (claimName: string) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: claimName, namespace: "apps" },
  spec: {
    selector: { matchLabels: { claimName } },
    template: {
      metadata: { labels: { claimName } },
      spec: { containers, volumes: [{ name: "a", persistentVolumeClaim: { claimName } }] },
    },
  },
});

function claimWith(name: string, namespace: string, metadata: object, spec = {}) {
  const plain = claim(name, namespace);
  return {
    ...plain,
    metadata: { ...plain.metadata, ...metadata },
    spec: { ...plain.spec, ...spec },
  };
}

function plant(host: Host, onNode: readonly string[], more: readonly object[], ready = "Unknown") {
  const namespaces = ["restorer", "media", "postgres", "mariadb", "valkey", "monitoring"].map(
    (name) => JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name } }),
  );
  host.sh("kubectl apply --server-side --validate=false --filename -", namespaces.join("\n"));
  const volumes = onNode
    .map((one) => one.split("/"))
    .map(([namespace, name = ""]) => volume(name, "pi-2", namespace));
  create(host, server("pi-1"), node("pi-2", ready), ...volumes, ...more);
}

const run = (host: Host, verb: string, ...args: string[]) =>
  host.script("k3s-node.sh", [verb, "--node", "pi-2", ...args]);

function refused(host: Host): string[] {
  const { code, stderr } = run(host, "forget");
  const names = stderr.match(/(?<=: volume )\S+/g) ?? [];
  assert.equal(code, Math.min(names.length, 1), stderr);
  return names;
}

const homes = (host: Host) =>
  fields(host, "persistentvolumes", "{.metadata.name} {..matchExpressions[0].values[0]}");

describe("unsaved.sh", () => {
  it(
    "takes the backups of an earlier cluster, also those of empty volumes",
    withApi((host) => {
      plant(host, claims, jobs);
      assert.deepEqual(refused(host), claims);
      create(host, ledger(tags.map((tag) => tag.replace(/(notes|paused)-data/, "$&-empty"))));
      const { code, stderr } = run(host, "forget");
      assert.equal(code, 0, stderr);
      assert.deepEqual(stderr.match(/\S+(?= was empty)/g), ["apps/notes-data", "apps/paused-data"]);
    }),
  );

  it(
    "takes the backups of removed apps of every kind",
    withApi((host) => {
      const all = [...claims, "charts/wiki", "apps/zero"];
      plant(host, all, []);
      assert.deepEqual(refused(host), all);
      create(host, ledger([...tags, "releases.charts.wiki", "apps.zero-empty"]));
      assert.deepEqual(refused(host), []);
    }),
  );

  it(
    "takes no backup from before they were turned off, nor one that only the dead host has",
    withApi((host) => {
      const lost = ["apps/alone", "apps/disabled", "apps/used"];
      plant(
        host,
        [...lost, "apps/use"],
        [
          deployment("used"),
          claimWith("disabled", "apps", { annotations: { "bramble.dev/backup": "false" } }),
          ledger(["apps.alone", "apps.disabled", "apps.used", "apps.use"], {
            "places.apps.alone": "sftp:host.pi-2:/store",
            "places.apps.use": "sftp:host.pi-2:/store sftp:host.pi-1:/store",
          }),
        ],
      );
      assert.deepEqual(refused(host), lost);
      assert.match(
        run(host, "forget").stderr,
        /disabled .* since 2026-01-31\S+ \(\d+ days ago\), because/,
      );
      for (const kind of ["configmap", "pods,", "persistentvolumeclaim ", "node pi-2 "]) {
        apiFails(host, `"kubectl get ${kind}"*`);
        const { code, stderr } = run(host, "forget", "--discard", lost.join(" "));
        assert.equal(code, 1);
        assert.match(stderr, /cannot be listed/);
      }
    }),
  );

  for (const [whose, present] of [
    ["running", jobs],
    ["removed", []],
  ] as const)
    it(
      `takes no backup of ${whose} apps that is a year older than the host's last heartbeat`,
      withApi((host) => {
        const old = Object.fromEntries(tags.map((tag) => [`saved.${tag}`, "2025-01-01T03:00:00Z"]));
        const made = JSON.stringify({ result: "saved", time: "2026-01-01T08:00:00Z" });
        const recent = { "made.apps.notes-data": made, "saved.radarr": "2026-01-01T03:00:00Z" };
        plant(host, claims, [...present, ledger([], { ...old, ...recent })]);
        const lost = claims.filter((name) => !/notes|radarr/.test(name));
        assert.deepEqual(refused(host), lost);
        assert.match(
          run(host, "forget").stderr,
          /diary-data .* has no backup since 2025-01-01T03:00:00Z \(\d+ days ago\), but pi-2 ran until 2026-01-01T09:00:00Z/,
        );
        succeeded(run(host, "forget", "--discard", lost.join(" ")));
      }),
    );

  it(
    "takes the old backup of a removed app, if that was made as the app was removed",
    withApi((host) => {
      const old = Object.fromEntries(tags.map((tag) => [`saved.${tag}`, "2025-01-01T03:00:00Z"]));
      const removed = {
        "removed.apps.notes-data": "2025-01-01T03:01:00.000Z",
        "removed.apps.diary-data": "2025-06-01T00:00:00.000Z",
        "removed.radarr": "2024-01-01T00:00:00.000Z",
      };
      plant(host, claims, [ledger([], { ...old, ...removed })]);
      assert.deepEqual(
        refused(host),
        claims.filter((name) => !name.includes("notes")),
      );
    }),
  );

  it(
    "names a database without a backup, unless an instance on another host has it",
    withApi((host) => {
      const labels = { "cnpg.io/cluster": "postgres", "cnpg.io/podRole": "instance" };
      const pods = ["pi-1", "pi-2"].map((nodeName) => ({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: nodeName, namespace: "postgres", labels },
        spec: { nodeName, containers },
      }));
      const ready = (name: string) =>
        host.sh(`kubectl patch pod ${name} --namespace postgres --subresource status \\
          --patch 'status: { conditions: [{ type: Ready, status: "True" }] }'`);
      plant(host, ["postgres/postgres-1"], [...jobs, ...pods, ledger(["postgres-notes"])]);
      ready("pi-2");
      assert.match(run(host, "forget").stderr, /has no backup of postgres-shop \(.*discardVolumes/);
      ready("pi-1");
      assert.deepEqual(refused(host), []);
    }),
  );
});

describe("k3s-node.sh and what a node leaves behind", () => {
  for (const [verb, ready] of [
    ["forget", "Unknown"],
    ["remove", "True"],
  ] as const) {
    it(
      `lets the old and the unfinished copy of a moved volume go in ${verb}, and deletes no file`,
      withApi((host) => {
        const incoming = claimWith("a.incoming", "apps", {}, { volumeName: "a.incoming" });
        const used = [volume("a", "pi-1"), claim("a", "apps")];
        plant(host, ["apps/a.unused", "apps/a.incoming"], [incoming, ...used], ready);
        host.write(`${onDisk("pi-2", "a.unused")}/data`, "old");
        succeeded(run(host, verb));
        assert.deepEqual(homes(host), ["a pi-1"]);
        assert.match(fields(host, "pvc -n apps", "{..deletionTimestamp}").join(), /^,\d/);
        assert.equal(host.read(`${onDisk("pi-2", "a.unused")}/data`), "old");
      }),
    );
  }

  it(
    "makes a volume again on the host that its app names now",
    withApi((host) => {
      const groups = [claim("a", "apps", "a"), claim("ab", "apps", "b"), claim("c", "apps", "a")];
      plant(host, ["apps/a", "apps/ab", "apps/c"], [node("pi-3"), ...groups]);
      host.sh("mkdir /srv/disks/pi-3");
      const pins = pinnedOption([{ namespace: "apps", name: "a", node: { name: "pi-3" } }]);
      succeeded(run(host, "reassign", ...pins));
      assert.deepEqual(homes(host), ["a pi-3", "ab pi-1", "c pi-3"]);
      assert.equal(host.sh("ls /srv/disks/pi-3"), "a\nc\n");
    }),
  );

  it(
    "lets a claim that never got its volume go to another host",
    withApi((host) => {
      const waiting = ["pi-1", "pi-2"].map((name) =>
        claimWith(name, "apps", { annotations: { "volume.kubernetes.io/selected-node": name } }),
      );
      plant(host, [], waiting);
      succeeded(run(host, "forget"));
      assert.deepEqual(fields(host, "pvc -n apps", "{.metadata.annotations.*}"), ["pi-1", ""]);
    }),
  );

  it(
    "clears the way for a new PostgreSQL when its last app has been removed",
    withApi((host) => {
      const labels = { "cnpg.io/cluster": "postgres" };
      const bound = claimWith("postgres-1", "postgres", { labels }, { volumeName: "postgres-1" });
      plant(host, ["postgres/postgres-1", "postgres/postgres-2"], [bound]);
      succeeded(run(host, "reassign"));
      assert.deepEqual(homes(host), ["postgres-1 pi-2"]);
      assert.match(fields(host, "pvc -n postgres", "{..deletionTimestamp}").join(), /^\d/);
    }),
  );

  it(
    "removes a live host without room for a removed app's files only if they have a backup",
    withApi((host) => {
      plant(host, ["apps/old"], [], "True");
      host.write(`${onDisk("pi-2", "old")}/data`, "precious");
      k3sAnswers(
        host,
        '*" bash kilobytes_free "*) echo 1; exit ;; "kubectl wait "*) ! grep -q \'"pi-1"\' /run/pod || exit 1 ;;',
      );
      assert.match(run(host, "remove").stderr, /no other node can take apps\/old/);
      create(host, ledger(["apps.old"]));
      succeeded(run(host, "remove"));
      assert.deepEqual(homes(host), ["old pi-1"]);
      assert.equal(host.sh(`cat ${onDisk("pi-2", "old")}.unused-*/data`), "precious");
    }),
  );
});
