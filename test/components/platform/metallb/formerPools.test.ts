import assert from "node:assert/strict";
import { overlappingPools } from "../../../../components/platform/metallb/formerPools";

const pool = (name: string, ...addresses: string[]) => ({
  metadata: { name },
  spec: { addresses },
});

describe("the pools that go before a pool is applied", () => {
  it("are those that have left the program and overlap it, and no others", () => {
    const [renamed, apart, staying] = [
      pool("old", "192.0.2.200-192.0.2.210", "192.0.2.16/28"),
      pool("apart", "192.0.2.32/28"),
      pool("staying", "192.0.2.20-192.0.2.21"),
    ];
    const home = pool("home", "192.0.2.10-192.0.2.31");
    assert.deepEqual(overlappingPools(home, [renamed, apart, staying], ["home", "staying"]), [
      renamed,
    ]);
  });
});
