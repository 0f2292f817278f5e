import assert from "node:assert/strict";
import { renewableClaims } from "../../../components/k3s/volumeOptions";
import { runSourced } from "../../support/shell";

const unsaved = "../../backup/scripts/unsaved.sh";

const ago = (hours: number) =>
  new Date(Date.now() - hours * 3_600_000).toISOString().replace(/\.\d+Z$/, "Z");

/** Runs the guard on volumes and backup jobs as the cluster would list them. */
function guard(rows: readonly (readonly [string, string])[], discarded = "", lastSeen = ago(0)) {
  const volumes = rows.map(([claim]) => `${claim.replace("*", "1")} /srv/pvc-1`).join("\n");
  const backups = rows.map((row) => row.join(" ")).join("\n");
  return runSourced(
    ["volumes.sh", unsaved],
    `volumes_of() { printf '%s\\n' '${volumes}'; }
     kubectl() { [[ $2 != lease ]] || say '${lastSeen}'; }
     backups() { printf '%s\\n' '${backups}'; }
     renewable='${renewableClaims.join(" ")}'
     refuse_unsaved_volumes pi-2 '${discarded}'
     say "went on"`,
    "/nonexistent",
  );
}

const row = (claim: string, saved: string) => [claim, saved] as const;

/** As the Prometheus Operator and Loki's chart name them. */
const [metrics, alerts, logs] = [
  "monitoring/prometheus-monitoring-kube-prometheus-prometheus-db-prometheus-monitoring-kube-prometheus-prometheus-0",
  "monitoring/alertmanager-monitoring-kube-prometheus-alertmanager-db-alertmanager-monitoring-kube-prometheus-alertmanager-0",
  "loki/storage-loki-0",
] as const;

describe("volumes.sh and moves.sh", () => {
  const others = [
    "monitoring/monitoring-grafana",
    "monitoring/prometheus-pushgateway",
    "loki/export-0-loki-minio-0",
    "alloy/positions",
    "tracing/mine",
    "apps/notes",
  ];
  const all = [metrics, alerts, logs, ...others];

  /** The claims that move off a host that leaves, and those that need a backup when it is dead. */
  function kept(renewable: readonly string[]) {
    const { stdout, stderr } = runSourced(
      ["volumes.sh", unsaved, "../../backup/scripts/moves.sh"],
      `volumes_of() { printf "%s $storage_dir/pvc-1 pvc-1\\n" ${all.join(" ")}; }
       kubectl() { :; }
       renewable='${renewable.join(" ")}'
       movable_volumes pi-2
       refuse_unsaved_volumes pi-2 ''`,
      "/nonexistent",
    );
    return { moved: stdout.match(/^\S+/gm), guarded: stderr.match(/(?<=: volume )\S+/g) };
  }

  it("give up the same volumes: those of metrics, alerts and logs, and none beside them", () => {
    assert.deepEqual(kept(renewableClaims), { moved: others, guarded: others });
  });

  it("give up none for a command of an older release, which names none", () => {
    assert.deepEqual(kept([]), { moved: all, guarded: all });
  });
});

describe("unsaved.sh", () => {
  it("lets go of a host without volumes, or with backups of all from its last night", () => {
    assert.equal(guard([]).stdout, "went on\n");
    const rows = [row("media/radarr", ago(1000 + 47)), row("ops/a", ago(1000))];
    assert.equal(guard(rows, "", ago(1000)).stdout, "went on\n");
    assert.equal(guard([row(metrics, "-")]).stdout, "went on\n");
  });

  it("names the age of a backup that ended long before the host did", () => {
    const [saved, lastSeen] = [ago(1000 + 49), ago(1000)];
    const rows = [row("apps/notes", saved)];
    const { code, stderr } = guard(rows, "", lastSeen);
    assert.equal(code, 1);
    assert.equal(
      /on pi-2 has (.*)/.exec(stderr)?.[1],
      `no backup since ${saved} (43 days ago), but pi-2 ran until ${lastSeen} (41 days ago): keep that backup and give up what is newer with discardVolumes: [apps/notes] in the row of pi-2`,
    );
    assert.equal(guard(rows, "apps/notes", lastSeen).stdout, "went on\n");
  });

  it("takes only a recent backup if the cluster no longer knows when the host last ran", () => {
    assert.equal(guard([row("apps/notes", ago(20))], "", "").stdout, "went on\n");
    assert.match(guard([row("apps/notes", ago(72))], "", "").stderr, /may have run until now/);
  });

  it("counts the oldest copy where several jobs save one volume", () => {
    const jobs = [row("postgres/postgres-*", ago(1)), row("postgres/postgres-*", ago(2))];
    assert.equal(guard(jobs).stdout, "went on\n");
    assert.equal(guard([...jobs, row("postgres/postgres-*", "-")]).code, 1);
    const { stderr } = guard([...jobs, row("postgres/postgres-*", `${ago(240)} postgres-shop`)]);
    assert.match(stderr, /has no backup of postgres-shop since \S+ \(10 days ago\)/);
  });

  it("names each volume that would be lost in a line with its fix", () => {
    const { code, stderr } = guard([
      row("media/radarr", "-"),
      row("media/sonarr", "-"),
      row("media/lidarr", ago(1)),
    ]);
    assert.equal(code, 1);
    const lines = stderr.trim().split("\n");
    assert.equal(lines.length, 3, stderr);
    assert.match(
      lines[0] ?? "",
      /volume media\/radarr \(\/srv\/pvc-1\) on pi-2 has no backup: give its data up with discardVolumes: \[media\/radarr\] in the row of pi-2$/,
    );
    assert.match(lines[1] ?? "", /media\/sonarr /);
    assert.match(lines[2] ?? "", /2 volume\(s\) on pi-2 would be lost/);
  });

  it("lets go of what is given up by name, and of nothing else", () => {
    const rows = [row("media/radarr", "-"), row("media/radarr-4k", "-")];
    assert.equal(guard(rows, "media/radarr media/radarr-4k").stdout, "went on\n");
    assert.equal(guard(rows, "media/*").code, 1);
    const { code, stderr } = guard(rows, "media/radarr");
    assert.equal(code, 1);
    assert.doesNotMatch(stderr, /media\/radarr /);
  });
});

describe("kept-volumes.sh", () => {
  /** Runs a function where the cluster has these volumes; prints the names of those it patches. */
  const run = (call: string, rows: readonly string[], get = "printf '%s\\n' \"$rows\"") =>
    runSourced(
      ["kept-volumes.sh"],
      `rows='${rows.join("\n")}'
       kubectl() { if [[ $1 == get ]]; then ${get}; else say "$3"; fi; }
       ${call}
       say done`,
      "/nonexistent",
    );

  const rows = [
    "media/radarr older Retain Released class=longhorn true",
    "media/radarr newer Retain Released class=longhorn true",
    "media/plex used Retain Bound class=local-path true",
    "media/sonarr fresh Delete Bound class=local-path ",
    "media/films nfs Retain Released class= ",
    "media-test/radarr other Delete Released class=local-path true",
    "/ media Delete Available class= ",
  ];

  it("touches one namespace's volumes alone, and gives a claim the newest of its name", () => {
    assert.equal(run("keep_volumes media", rows).stdout, "fresh\ndone\n");
    assert.equal(run("rebind_volumes media", rows).stdout, "newer\ndone\n");
    assert.equal(run("discard_volumes media", rows).stdout, "older\nnewer\nused\ndone\n");
  });

  it("fails where the volumes cannot be listed: then the namespace stays", () => {
    const { code, stdout } = run("keep_volumes media", rows, "return 1");
    assert.equal(code, 1);
    assert.equal(stdout, "");
  });
});
