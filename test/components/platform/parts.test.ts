import assert from "node:assert/strict";
import { parts, chartOf } from "../../../components/platform/parts";
import { valueAt } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster } from "../../support/program";
import { withValue } from "../../../config/values/mergeValues";
import type { Config } from "../../../config/schema";

describe("the parts of the platform", () => {
  it("name the section that overrides their chart, so that messages lead to the right setting", () => {
    const nfs = { server: "192.0.2.1", path: "/export" };
    const { config, problems } = parseConfig({ ...ownCluster, storage: { nfs } });
    assert.ok(config, JSON.stringify(problems));
    const withChart = parts.filter(({ chart }) => chart !== undefined);
    for (const part of withChart) {
      const path = part.sectionPath?.split(".") ?? [];
      assert.ok(path.length > 0 && valueAt(config, path), part.chart?.chart);
      const changed = withValue(config, [...path, "version"], "0.0.1") as Config;
      const overridden = withChart.filter((other) => chartOf(other, changed).version === "0.0.1");
      assert.deepEqual(overridden, [part]);
    }
  });
});
