import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { eventually } from "../../support/eventually";
import { asRoot, callWhile, command } from "../support/lab";
import {
  dataOf,
  fullLabIsUp,
  hasReplicas,
  type Labels,
  openAlerts,
  page,
  promql,
  targets,
  webAddress,
} from "../support/full/lab";
import { absent, expressions, rules, selectors } from "../support/full/series";

/** All hosts share this machine's disk, clock and processors. Only the real chart has the last three. */
const ofTheMachine =
  /BrambleDiskSlow|NodeClockNotSynchronising|NodeSystemSaturation|NodeCPUHighUsage/;

const isEmpty = (found: unknown[]) => found.length === 0;

describe("the whole platform on a healthy cluster", () => {
  before(() => fullLabIsUp());

  // Kubernetes takes the pod away again only after five quiet minutes: see syncs.test.ts.
  it("gives an app another pod under load", async () => {
    await hasReplicas(1);
    const { answered } = await callWhile(`http://${webAddress}:8080/work`, () => hasReplicas(2));
    assert.ok(answered > 0);
  });

  it("has every target up", async () => {
    await eventually(
      async () => (await targets()).filter(({ health }) => health !== "up"),
      isEmpty,
    );
    const jobs = `apiserver apps/notes blackbox coredns kube-etcd kube-prometheus-stack-alertmanager
      kube-prometheus-stack-operator kube-prometheus-stack-prometheus kube-state-metrics kubelet metallb
      monitoring/argocd monitoring/cloudnative-pg monitoring/jaeger monitoring/postgres monitoring/traefik
      node-exporter prowlarr radarr`;
    assert.deepEqual(new Set((await targets()).map(({ job }) => job)), new Set(jobs.split(/\s+/)));
  });

  it("reports each app as up on the status page", async () => {
    type Status = Record<"name" | "group", string> & { results: { success: boolean }[] };
    assert.match(await page("status", "/"), /<title>Status of /);
    // Gatus checks once a minute, and lists an app only after its first check.
    await eventually(async () => {
      const all = JSON.parse(await page("status", "/api/v1/endpoints/statuses")) as Status[];
      const apps = all.filter(({ group }) => group === "Apps");
      assert.deepEqual(
        Object.fromEntries(apps.map(({ name, results }) => [name, results.at(-1)?.success])),
        { "app-guestbook": true, "app-notes": true, "app-web": true, prowlarr: true, radarr: true },
      );
      return true;
    });
  });

  it("shows a request through Traefik in Jaeger, without its key, and none of the probes", async () => {
    const [path, apikey] = [`/${randomUUID()}`, randomUUID()];
    await page("web", path, { apikey });
    const traces = (tags: Labels) =>
      dataOf<unknown[]>("jaeger", "/api/traces", {
        service: "traefik",
        tags: JSON.stringify(tags),
      });
    const found = await eventually(
      () => traces({ "url.path": path }),
      (all) => all.length === 1,
    );
    assert.doesNotMatch(JSON.stringify(found), new RegExp(apikey));
    // Only the probe and the status page ask for this path.
    assert.deepEqual(await traces({ "url.path": "/dashboard/" }), []);
  });

  it("has the series that each rule and dashboard names, and answers each query", async () => {
    await command("apps", "backup");
    await asRoot("bramble-1", "systemctl start bramble-snapshot.service");
    let missing = selectors().filter(
      (selector) => !Object.values(absent).some((form) => form.test(selector)),
    );
    assert.ok(missing.length > 50, String(missing.length));
    await eventually(async () => {
      const found = await Promise.all(missing.map((one) => promql(`count(${one})`)));
      return (missing = missing.filter((_, index) => found[index]?.length === 0));
    }, isEmpty);
    for (const expression of expressions()) await promql(expression);
  });

  it("evaluates every rule, and only Watchdog fires or is about to", async () => {
    type Rule = Record<"name" | "health", string>;
    const { groups } = await dataOf<{ groups: { rules: Rule[] }[] }>("prometheus", "/api/v1/rules");
    const loaded = groups.flatMap((group) => group.rules);
    assert.deepEqual(
      loaded.filter(({ health }) => health !== "ok"),
      [],
    );
    for (const { name } of rules())
      assert.ok(
        loaded.some((one) => one.name === name),
        name,
      );
    await eventually(
      async () =>
        (await openAlerts()).filter(({ alertname = "" }) => !ofTheMachine.test(alertname)),
      (found) => found.map(({ alertname }) => alertname).join() === "Watchdog",
    );
  });
});
