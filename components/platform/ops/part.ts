import { appProbers, flow, pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";

export const ops: Part = {
  isInstalled: () => true,
  quotas: { [pods.blackbox.namespace]: quota(30, "8Gi") },
  scraped: [
    [pods.blackbox, 9115],
    [pods.statusPage, 8080],
  ],
  // The probers check endpoints anywhere, at the same addresses that users see.
  flows: appProbers.flatMap((from) => [
    flow(from, "anywhere", [], "probes"),
    flow(from, pods.prometheus, [9090], "probes behind the gate"),
    flow(from, pods.alertmanager, [9093], "probes behind the gate"),
    flow(from, pods.jaeger, [16686], "probes behind the gate"),
  ]),
};
