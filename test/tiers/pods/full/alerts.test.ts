import assert from "node:assert/strict";
import { calm, drill, faults } from "../support/full/faults";
import { fullLabIsUp, promql } from "../support/full/lab";
import { absent, selectors } from "../support/full/series";

describe("a person is told", () => {
  const names = ["a disk fills", "an app crashes", "a backup fails"] as const;
  let drills: Promise<unknown>[];

  // All at once, since most of the time goes by waiting.
  before(async () => {
    await fullLabIsUp();
    await calm();
    drills = names.map((name) => faults[name]().then(drill));
    await Promise.allSettled(drills);
  });

  for (const [index, name] of names.entries()) it(`when ${name}`, () => drills[index]);

  it("has had the series of rules and dashboards that a healthy cluster lacks", async () => {
    const named = selectors().filter((one) => absent["a fault that a test causes"].test(one));
    assert.ok(named.length >= 2, named.join());
    for (const one of named)
      assert.notDeepEqual(await promql(`last_over_time(${one}[1h])`), [], one);
  });
});
