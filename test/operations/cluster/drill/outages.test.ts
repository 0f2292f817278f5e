import { strict as assert } from "node:assert";
import {
  type Attempt,
  outageSeconds,
  outagesOf,
  sharedOutages,
} from "../../../../operations/cluster/drill/outages";

/** Requests a quarter of a second apart, answered in ten milliseconds or not at all. */
function attempts(answers: string): Attempt[] {
  return Array.from(answers, (sign, index) => {
    const began = index * 250;
    return { began, ended: began + (sign === "+" ? 10 : 200), answered: sign === "+" };
  });
}

describe("operations/cluster/drill/outages", () => {
  it("counts from the first failed request until the next answer", () => {
    assert.deepEqual(outagesOf(attempts("++--+-+")), [
      { from: 500, to: 1010 },
      { from: 1250, to: 1510 },
    ]);
    assert.equal(outageSeconds(outagesOf(attempts("++--+-+"))), 0.77);
  });

  it("counts an outage that has not ended until the last request", () => {
    assert.deepEqual(outagesOf(attempts("+--")), [{ from: 250, to: 700 }]);
  });

  it("finds no outage where everything was answered", () => {
    assert.deepEqual(outagesOf(attempts("+++")), []);
    assert.deepEqual(outagesOf([]), []);
    assert.equal(outageSeconds([]), 0);
  });

  it("finds shared outages only where none answered", () => {
    const one = [{ from: 0, to: 10_000 }];
    const two = [
      { from: 2000, to: 3000 },
      { from: 9000, to: 12_000 },
    ];
    assert.equal(outageSeconds(sharedOutages([one, two])), 2);
    assert.deepEqual(sharedOutages([one, two, []]), []);
    assert.deepEqual(sharedOutages([]), []);
  });
});
