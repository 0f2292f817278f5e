import assert from "node:assert/strict";
import { renderStatus } from "../../../../operations/cluster/status/status";
import { inspected } from "../../doctor/facts";

describe("operations/cluster/status/status", () => {
  it("shows nodes, and names hosts and apps that are not ready", () => {
    const { nodes } = inspected({ "pi-3": undefined }).inspection;
    assert.match(
      renderStatus({ nodes, notReady: [], backups: [], problems: [] }),
      /^All apps are ready\.$/m,
    );
    const notReady = [{ name: "Deployment media/plex", ready: 0, wanted: 1 }];
    const backups = [
      { name: "apps/notes-data", seconds: 7200, exists: 90_000 },
      { name: "postgres/notes", seconds: undefined, exists: 60 },
    ];
    const page = renderStatus({
      nodes,
      notReady,
      backups,
      problems: ["pi-3: does not answer SSH"],
    });
    assert.match(page, /^pi-1 +server +v1\.36\.4\+k3s1 +yes +yes +no$/m);
    assert.match(page, /^pi-3 +server +\S+ +no +yes +no$/m);
    assert.match(page, /^pi-4 +agent +\S+ +yes +- +no$/m);
    assert.match(page, /^apps\/notes-data +2 hours ago$/m);
    assert.match(page, /^postgres\/notes +none yet$/m);
    assert.match(page, /^pi-3: does not answer SSH$/m);
    assert.match(page, /^Deployment media\/plex: 0 of 1 pods are ready$/m);
  });
});
