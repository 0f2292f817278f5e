import assert from "node:assert/strict";
import { labUp } from "../../../../../lab/lab";
import { savedCluster } from "../../../support/saved";
import { lab, labOptions, startSaved } from "../lab";

/** For tests that need no quorum and no media app. The agent stays: one host alone has no backups. */
export const saved = savedCluster(lab, __filename, async () => {
  assert.equal(await labUp({ ...labOptions, oneServer: true }), 0);
});

export const oneServerIsUp = (): Promise<void> => startSaved(saved);
