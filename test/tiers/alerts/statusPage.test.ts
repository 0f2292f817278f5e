import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readings } from "../../../components/alerting/readings";
import { backupAges } from "../../../components/alerting/settings";
import type { Endpoint } from "../../../components/ops/endpoints";
import { statusPageService } from "../../../components/ops/statusPage";
import { backupAlerts } from "../../../components/platform/monitoring/alerts/backups";
import { configSchema } from "../../../config/schema";
import { fullPrograms } from "../../../lab/full/programs";
import { builtPrograms } from "../../../lab/goModules";
import { pollFor } from "../../../components/cluster/waiting";
import { ownCluster } from "../../support/program";
import { type AlertChain, freePort, start, startAlertChain, stopped } from "./alertChain";

const app = { image: "example.org/app:1", volumes: { "/data": { size: "1Gi" } } };

const config = configSchema.parse({
  ...ownCluster,
  ops: { appBackups: { nfs: { server: "10.69.1.5", path: "/backups" } } },
  k3s: { snapshots: { offHost: { nfs: { server: "10.69.1.5", path: "/backups" } } } },
  apps: { notes: { ...app, uses: ["postgres"] }, wiki: app },
  releases: {
    shop: {
      chart: "shop",
      repository: "https://charts.example.org",
      version: "1.0.0",
      backup: { claims: ["data-shop-0"] },
    },
    viewer: { chart: "viewer", repository: "https://charts.example.org", version: "1.0.0" },
  },
  platform: {
    monitoring: {
      targets: { nas: "10.69.1.5:9100", ups: "ups.lan:9199", router: "10.69.1.1:9100" },
    },
  },
});

const ago = (hours: number) => Math.round(Date.now() / 1000 - hours * 3600);

/** What kube-state-metrics says of a CronJob that last succeeded and failed so many hours ago. */
function cronJob(namespace: string, name: string, succeeded?: number, failed?: number): string[] {
  const labels = `namespace="${namespace}",cronjob="backup-${name}"`;
  const job = `namespace="${namespace}",job_name="backup-${name}-1"`;
  const lines = [`kube_cronjob_created{${labels}} ${ago(succeeded === undefined ? 2 : 500)}`];
  if (succeeded !== undefined)
    lines.push(`kube_cronjob_status_last_successful_time{${labels}} ${ago(succeeded)}`);
  if (failed === undefined) return lines;
  return [
    ...lines,
    `kube_job_owner{${job},owner_name="backup-${name}"} 1`,
    `kube_job_status_start_time{${job}} ${ago(failed)}`,
    `kube_job_failed{${job},condition="true"} 1`,
  ];
}

const metrics = () => [
  ...cronJob("media", "radarr", 5.5),
  ...cronJob("media", "sonarr", 36.5),
  ...cronJob("media", "lidarr", 1000.5, 1),
  ...cronJob("media", "plex"),
  ...cronJob("media", "prowlarr", undefined, 1),
  ...cronJob("apps", "notes-data", 35.5),
  ...cronJob("apps", "wiki-data", 2.5, 26),
  ...cronJob("postgres", "notes", 25.5, 1),
  ...cronJob("shop", "data-shop-0", -0.1),
  ...cronJob("shop", "data-shop-1", 7.5),
  ...cronJob("monitoring", "grafana", 9.5),
  `kube_cronjob_created{namespace="viewer",cronjob="app-configs-verify"} ${ago(500)}`,
  `bramble_snapshot_last_success_timestamp_seconds{instance="10.69.1.11:9100"} ${ago(3.5)}`,
  'up{job="nas",instance="10.69.1.5:9100"} 1',
  'up{job="ups",instance="ups.lan:9199"} 0',
];

const expected = {
  "backup of radarr": "✓ good, 5 h old",
  "backup of sonarr": "✗ too old: 36 h",
  "backup of lidarr": "✗ failed, newest 1000 h old",
  "backup of plex": "✗ no backup yet",
  "backup of prowlarr": "✗ failed, no backup yet",
  "backup of overseerr": "✗ unknown",
  "backup of qbittorrent": "✗ unknown",
  "backup of sabnzbd": "✗ unknown",
  "backup of notes (volume notes-data)": "✓ good, 35 h old",
  "backup of wiki (volume wiki-data)": "✓ good, 2 h old",
  "backup of notes (database notes)": "✗ failed, newest 25 h old",
  "backup of shop (volume data-shop-0)": "✓ good, 0 h old",
  "backup of shop (all volumes)": "✓ good, 7 h old",
  "backup of viewer (all volumes)": "✓ good, no volume",
  "backup of grafana": "✓ good, 9 h old",
  "backup of the cluster (etcd)": "✓ good, 3 h old",
  nas: "✓ good",
  ups: "✗ down",
  router: "✗ unknown",
};

interface Card {
  readonly name: string;
  readonly group: string;
  readonly key: string;
  readonly results: readonly {
    readonly success: boolean;
    readonly conditionResults: readonly { readonly condition: string }[];
  }[];
}

describe("the status page, in the real Gatus with the real Prometheus", () => {
  let chain: AlertChain;
  let gatus: ChildProcess | undefined;
  let [folder, page] = ["", ""];

  const read = async (path: string) => (await fetch(page + path)).text();

  // Gatus caches this answer for ten seconds for each size of a page.
  let pageSize = 0;
  const cards = async () => {
    const path = `/api/v1/endpoints/statuses?pageSize=${50 + (pageSize++ % 50)}`;
    return JSON.parse(await read(path).catch(() => "[]")) as Card[];
  };

  async function shows(wanted: Readonly<Record<string, string>>) {
    let shown = {};
    await pollFor({ seconds: 60 }, async () => {
      const fromPrometheus = (await cards()).filter(({ group }) => group !== "Network");
      const entries = fromPrometheus.map(({ name, results }) => {
        const { success, conditionResults } = results.at(-1) ?? {};
        const [state, connected] = (conditionResults ?? []).map(
          ({ condition }) => /\((.*)\) ==/.exec(condition)?.[1],
        );
        const text = connected === "true" ? state : "not connected";
        return [name, `${success === true ? "✓" : "✗"} ${text ?? ""}`] as const;
      });
      shown = Object.fromEntries(entries);
      return isDeepStrictEqual(shown, wanted) || undefined;
    });
    assert.deepEqual(shown, wanted);
  }

  async function hidesEverything() {
    const all = await cards();
    assert.equal(all.length, Object.keys(expected).length + 2);
    const ofCard =
      "statuses health/badge.svg health/badge.shields uptimes/24h/badge.svg response-times/24h/badge.svg response-times/24h/history";
    const paths = [
      ..."/ /css/custom.css /api/v1/config /api/v1/endpoints/statuses".split(" "),
      ...all.flatMap(({ key }) =>
        ofCard.split(" ").map((end) => `/api/v1/endpoints/${key}/${end}`),
      ),
    ];
    for (const path of paths) {
      const answer = await fetch(page + path);
      assert.equal(answer.status, 200, path);
      const text = (await answer.text()).replaceAll(/http:\/\/www\.w3\.org/g, "");
      const secrets =
        /127.0.0.1|10.69.1|\.lan|\.svc|https?:\/\/|query|kube_|resultType|instance|refused|dial |"errors"|"hostname"/;
      assert.doesNotMatch(text, secrets, path);
    }
    assert.equal((await fetch(`${page}/metrics`)).status, 404);
  }

  before(async () => {
    const programs = builtPrograms(fullPrograms.gatus);
    assert.ok(programs, "the tier builds Gatus before its tests");
    chain = await startAlertChain({
      alerting: { heartbeat: false, receivers: [] },
      alerts: [],
      intervals: { scrapeInterval: "1s", scrapeTimeout: "1s", evaluationInterval: "1s" },
    });
    chain.show(`${metrics().join("\n")}\n`);
    const [port, closed] = [await freePort(), await freePort()];
    const url = `http://127.0.0.1:${closed}/`;
    const checks = ["internet-127-0-0-1", "internet-127-0-0-1-2"].map((name): Endpoint => ({
      name,
      app: "internet",
      group: "network",
      check: { kind: "http", url, statusCodes: [200], publicCertificate: true },
    }));
    const { files } = statusPageService(checks, {
      title: "home",
      links: {},
      readings: readings(config),
    });
    const text = files?.["/config/config.yaml"];
    assert.ok(typeof text === "string");
    folder = mkdtempSync(join(tmpdir(), "bramble-status-"));
    mkdirSync(join(folder, "config"));
    writeFileSync(
      join(folder, "config/config.yaml"),
      text
        .replace("port: 8080", `port: ${port}\n  address: 127.0.0.1`)
        .replaceAll("http://kube-prometheus-stack-prometheus.monitoring.svc:9090", chain.prometheus)
        .replaceAll("interval: 1m", "interval: 2s"),
    );
    gatus = start([programs.gatus], folder);
    page = `http://127.0.0.1:${port}`;
  });

  after(async () => {
    if (gatus) await stopped(gatus);
    await chain.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("shows the state and the age of each backup, and whether each target answers", () =>
    shows(expected));

  it("calls those backups failed or too old for which the alerts fire", async () => {
    const firing: Record<string, string[]> = {};
    for (const { name, expression } of backupAlerts(backupAges(config))) {
      const url = `${chain.prometheus}/api/v1/query?query=${encodeURIComponent(expression)}`;
      const { data } = (await (await fetch(url)).json()) as {
        data: { result: { metric: { cronjob: string } }[] };
      };
      firing[name] = data.result.map(({ metric }) => metric.cronjob).sort();
    }
    assert.deepEqual(firing, {
      BrambleBackupTooOld: ["backup-lidarr", "backup-sonarr"],
      BrambleBackupFailed: ["backup-lidarr", "backup-notes", "backup-prowlarr"],
      BrambleAppStaysStopped: [],
    });
  });

  it("gives away no address, URL, query, error or answer", hidesEverything);

  it("shows nothing as good while Prometheus is down, and gives nothing away then", async () => {
    await chain.stop();
    await shows(Object.fromEntries(Object.keys(expected).map((name) => [name, "✗ not connected"])));
    await hidesEverything();
  });
});
