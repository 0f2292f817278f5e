import assert from "node:assert/strict";
import { dashboards } from "../../../components/alerting/dashboards";
import { parts } from "../../../components/platform/parts";
import { renderDashboard } from "../../../components/platform/monitoring/renderDashboard";
import { matchesGoldenYaml } from "../../support/golden";

const all = dashboards(parts, "media");

interface Placed {
  readonly id: number;
  readonly title: string;
  readonly gridPos: {
    readonly x: number;
    readonly y: number;
    readonly w: number;
    readonly h: number;
  };
}

describe("the dashboards", () => {
  it("are rendered as reviewed: the one of the logs stands for all", () => {
    const logs = all.find(({ uid }) => uid === "bramble-logs") ?? assert.fail();
    matchesGoldenYaml("platform/dashboard.yaml", renderDashboard(logs));
  });

  for (const dashboard of all) {
    const rendered = renderDashboard(dashboard);

    it(`${dashboard.uid} has no two panels in one place, nor with one id`, () => {
      const ids = (rendered.panels as Placed[]).map(({ id }) => id);
      assert.equal(new Set(ids).size, ids.length);
      const taken = new Map<string, string>();
      for (const { title, gridPos } of rendered.panels as Placed[]) {
        assert.ok(gridPos.x + gridPos.w <= 24, title);
        for (let x = gridPos.x; x < gridPos.x + gridPos.w; x++) {
          for (let y = gridPos.y; y < gridPos.y + gridPos.h; y++) {
            const place = `${String(x)},${String(y)}`;
            assert.equal(taken.get(place), undefined, `${title} at ${place}`);
            taken.set(place, title);
          }
        }
      }
    });
  }

  it("have addresses and titles of their own", () => {
    for (const of of ["uid", "title"] as const) {
      assert.equal(new Set(all.map((dashboard) => dashboard[of])).size, all.length);
    }
  });

  it("leave out what a stack does not have", () => {
    const few = dashboards([]);
    assert.deepEqual(
      few.map(({ uid }) => uid),
      ["bramble-cluster", "bramble-hosts", "bramble-checks"],
    );
  });
});
