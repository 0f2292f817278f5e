import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster } from "../../support/program";

describe("backups that go to a NAS", () => {
  const warned = (state: string, server: string) => {
    const place = { nfs: { server, path: "/export/bramble" } };
    const { config, warnings } = parseConfig({
      ...ownCluster,
      media: { enabled: false },
      storage: { nfs: { server: "10.69.1.5", path: "/export/media", state } },
      k3s: { ...ownCluster.k3s, snapshots: { offHost: place } },
      ops: { appBackups: place },
    });
    assert.ok(config);
    return warnings.filter(({ message }) => message.includes("is gone")).map(({ path }) => path);
  };

  it("are warned of if that NAS is gone, and only then", () => {
    assert.deepEqual(warned("gone", "10.69.1.5"), ["k3s.snapshots.offHost", "ops.appBackups"]);
    assert.deepEqual([warned("gone", "10.69.1.6"), warned("present", "10.69.1.5")], [[], []]);
  });
});
