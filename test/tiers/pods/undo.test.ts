import assert from "node:assert/strict";
import { assertWhole, counterIsUp, failedUp, web } from "./support/undo";

// The variants are on the fake cluster, in the slots `stories` and `every-step`.
describe("the writes that an app has acknowledged", () => {
  before(counterIsUp);

  it("come back if its new version destroys them and crashes", async () => {
    const said = await failedUp({ counter: web("crash") });
    await assertWhole("1", said);
    assert.match(said, /counter: undone/);
  });
});
