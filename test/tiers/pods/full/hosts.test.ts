import assert from "node:assert/strict";
import { inTurn } from "../../support/order";
import { calm, drill, faults, hostsWith } from "../support/full/faults";
import { fullLabIsUp } from "../support/full/lab";

describe("monitoring that loses a host", () => {
  before(() => fullLabIsUp());
  inTurn();

  it("has an Alertmanager on each of two hosts", async () => {
    assert.equal(new Set(await hostsWith("alertmanager")).size, 2);
  });

  for (const name of ["a host with Alertmanager dies", "the host of Prometheus dies"] as const) {
    it(`tells a person when ${name}`, async () => {
      await calm();
      await drill(await faults[name]());
    });
  }
});
