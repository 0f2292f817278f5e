import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chartArchive, charts } from "../../catalogue/charts";
import { givenChart } from "../../lab/charts/charts";
import { choose } from "../../lab/choices";
import { withFolder } from "../support/folders";

describe("lab up --charts with a folder", () => {
  it("takes archives of the pinned versions, and unpacked charts", () =>
    withFolder((folder) => {
      const archive = chartArchive(charts.traefik);
      mkdirSync(join(folder, "valkey"));
      for (const name of [archive, "valkey/Chart.yaml", "metallb-0.0.1.tgz"])
        writeFileSync(join(folder, name), "");
      assert.deepEqual(
        [charts.traefik, charts.valkey, charts.metallb].map((row) => givenChart(folder, row)),
        [join(folder, archive), join(folder, "valkey"), undefined],
      );
      return Promise.resolve();
    }));

  it("refuses one without charts, and says what it looks for", () =>
    withFolder((mirror) =>
      assert.rejects(
        choose({ engine: "auto", k3s: "auto", mirror }),
        /--charts: .* has none of Bramble's charts: .*traefik-[\d.]+tgz/,
      ),
    ));
});
