import assert from "node:assert/strict";
import { stringify } from "yaml";
import { alertGroups } from "../../../components/alerting/alerts";
import { dashboardExpressions } from "../support/dashboards";
import { everythingWatched, runTool } from "./tools";

describe("the dashboards' expressions", () => {
  it("are such that Prometheus takes them", async () => {
    const rules = dashboardExpressions().map(({ where, expression }, index) => ({
      record: `bramble:panel_${String(index)}`,
      expr: expression,
      labels: { panel: where },
    }));
    const file = stringify({ groups: [{ name: "dashboards", rules }] });
    const checked = await runTool("promtool", ["check", "rules", "rules.yaml"], {
      "rules.yaml": file,
    });
    assert.equal(checked.code, 0, checked.stdout + checked.stderr);
    assert.match(checked.stdout, new RegExp(`SUCCESS: ${String(rules.length)} rules found`));
  });

  it("leave no variable of Grafana's unknown", () => {
    for (const { where, expression } of dashboardExpressions()) {
      assert.doesNotMatch(expression, /\$/, where);
    }
    const alerts = alertGroups(everythingWatched).flatMap(({ alerts: rows }) => rows);
    for (const { name, expression } of alerts) assert.doesNotMatch(expression, /\$/, name);
  });
});

describe("the annotations on every dashboard", () => {
  it("mark an app that was changed or is new, and a host that was off, and nothing else", async () => {
    const [apps = "", hosts = ""] = dashboardExpressions().map(({ expression }) => expression);
    const series = {
      'kube_deployment_metadata_generation{namespace="media",deployment="plex"}': "1x10 2x20",
      'kube_statefulset_metadata_generation{namespace="loki",statefulset="loki"}': "7x30",
      'kube_deployment_created{namespace="media",deployment="radarr"}': "_x9 300x20",
      'kube_node_spec_unschedulable{node="pi-1"}': "0x30",
      'kube_node_status_condition{node="pi-1",condition="Ready",status="unknown"}': "0x10 1x2 0x18",
      'kube_node_status_condition{node="pi-2",condition="Ready",status="unknown"}': "0x30",
    };
    const at = (expr: string, eval_time: string, marked: Record<string, number> = {}) => ({
      ...{ expr, eval_time },
      exp_samples: Object.entries(marked).map(([labels, value]) => ({ labels, value })),
    });
    const cases = {
      evaluation_interval: "30s",
      tests: [
        {
          interval: "30s",
          input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
          promql_expr_test: [
            at(apps, "4m"),
            at(apps, "5m30s", {
              '{namespace="media", workload="plex"}': 1,
              '{namespace="media", workload="radarr"}': 30,
            }),
            at(apps, "10m"),
            at(hosts, "4m"),
            at(hosts, "7m", { '{node="pi-1"}': 1 }),
            at(hosts, "12m"),
          ],
        },
      ],
    };
    const { code, stdout, stderr } = await runTool("promtool", ["test", "rules", "cases.yaml"], {
      "cases.yaml": stringify(cases),
    });
    assert.equal(code, 0, stdout + stderr);
  });
});
