// A program for firstInstall.test.ts: the charts that `CHARTS` names, installed as Bramble does it.
import * as pulumi from "@pulumi/pulumi";
import { addTasks, connect, resume } from "../../../components/cluster/connect";
import { ChartRelease } from "../../../components/helm/ChartRelease";
import { configSchema } from "../../../config/schema";
import { ownCluster } from "../../support/program";

const resumption = resume();
const connected = connect(
  configSchema.parse(ownCluster).cluster,
  new pulumi.Config().requireSecret("kubeconfig"),
  [],
  { resumption, refusals: () => Promise.resolve([]) },
);
for (const chart of (process.env["CHARTS"] ?? "").split(" ")) {
  const source = { chart, repository: "https://charts.invalid", version: "1.0.0" };
  const mirror = process.env["MIRROR"];
  new ChartRelease(chart, { ...source, mirror }, { provider: connected.provider });
}
addTasks(connected, resumption);
