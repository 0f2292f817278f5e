import assert from "node:assert/strict";
import { charts } from "../../../catalogue/charts";
import { refusedCharts } from "../../../components/platform/refusedCharts";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster, type Sections } from "../../support/program";

const existing = { cluster: { source: "existing", kubeconfigPath: "kubeconfig" } };

function refusals(sections: Sections, gitVersion: string): Promise<string[]> {
  const { draft, problems } = parseConfig(sections);
  assert.ok(draft, JSON.stringify(problems));
  return refusedCharts(draft, (path) =>
    Promise.resolve(path === "/version" ? JSON.stringify({ gitVersion }) : undefined),
  );
}

describe("a cluster that is too old for a chart", () => {
  it("gets one line with the way out", async () => {
    assert.deepEqual(await refusals(existing, "v1.29.15-eks-1"), [
      `bramble:platform.traefik.version: the chart traefik ${charts.traefik.version} needs Kubernetes 1.30, and the cluster has v1.29.15-eks-1: upgrade the cluster, and until then set 41.7.1`,
    ]);
    assert.deepEqual(await refusals(existing, "v1.30.0"), []);
  });

  it("is accepted with another version of the chart, or without the chart", async () => {
    for (const traefik of [{ version: "41.7.1" }, { enabled: false }])
      assert.deepEqual(await refusals({ ...existing, platform: { traefik } }, "v1.29.15"), []);
  });

  it("is not taken for a new one when its version cannot be read", async () => {
    assert.match((await refusals(existing, "")).join(), /cannot read the cluster's version/);
  });

  it("is judged by the k3s that the run installs, or else by the one that it keeps", async () => {
    const withK3s = (version: string) => ({ ...ownCluster, k3s: { ...ownCluster.k3s, version } });
    assert.deepEqual(await refusals(withK3s("v1.30.14+k3s1"), "v1.29.15+k3s1"), []);
    assert.equal((await refusals(withK3s("v1.29.15+k3s1"), "v1.29.15+k3s1")).length, 1);
    assert.equal((await refusals(ownCluster, "v1.29.15+k3s1")).length, 1);
  });
});
