import { parser } from "@prometheus-io/lezer-promql";
import { readStackConfig } from "../../../../../operations/lib/stackFile/read";
import { stackAlerts, stackDashboards } from "../../../../../components/alerting/settings";
import { dashboardExpressions } from "../../../support/dashboards";
import { folder, stack } from "../lab";

const config = () => readStackConfig(stack, folder());

export const rules = () => stackAlerts(config()).flatMap(({ alerts }) => alerts);

/** Of all rules and dashboards. */
export const expressions = () =>
  [...rules(), ...dashboardExpressions(stackDashboards(config()))].map((one) => one.expression);

function selectorsIn(expression: string): string[] {
  const found: string[] = [];
  parser.parse(expression).iterate({
    enter: ({ name, from, to }) => {
      if (name === "VectorSelector") found.push(expression.slice(from, to));
    },
  });
  return found;
}

/** The selectors in those, with their labels. */
export const selectors = () => [...new Set(expressions().flatMap(selectorsIn))];

/** The selectors that find nothing in a healthy lab, by what they need. */
export const absent = {
  "a Pi, its disks or a UPS": /^(bramble_(pi|ups|disk)_|node_hwmon_|node_disk_.*mmcblk)/,
  "a root that is no overlay": /^node_filesystem_readonly\{mountpoint="\/"/,
  "a failed request or a killed container": /code=~"5\.\."|OOMKilled/,
  "a fault that a test causes": /^(kube_job_failed|ALERTS\{)/,
  "an app that stays stopped": /annotation_bramble_dev_held_apps/,
  "an Application of Argo CD": /^argocd_app_info/,
  "cert-manager": /^certmanager_/,
  "the media apps and their exporters": /^(\{__name__=~"\()?(\w+arr|sabnzbd|qbittorrent)[_|]/,
};
