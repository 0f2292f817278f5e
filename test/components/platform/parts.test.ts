import assert from "node:assert/strict";
import { parts } from "../../../components/platform/parts";
import { valueAt } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster } from "../../support/program";

describe("the parts of the platform", () => {
  it("name the section that overrides their chart, so that messages lead to the right setting", () => {
    const nfs = { server: "192.0.2.1", path: "/export" };
    const { config, problems } = parseConfig({ ...ownCluster, storage: { nfs } });
    assert.ok(config, JSON.stringify(problems));
    for (const { chart, section, sectionPath = "" } of parts) {
      if (chart === undefined) continue;
      const settings: unknown = section?.(config);
      assert.ok(settings, chart.chart);
      assert.equal(valueAt(config, sectionPath.split(".")), settings, chart.chart);
    }
  });
});
