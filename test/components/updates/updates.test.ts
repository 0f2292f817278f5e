// The other stories of updates are in the tier `slow`.
import assert from "node:assert/strict";
import { from } from "../../support/cluster/FakeStack";
import { assertWhole, only } from "../../support/cluster/versions";

describe("an update whose version cannot start", () => {
  it(
    "is undone with all data, and fails with the reason and the log",
    from(only("1"), async (stack) => {
      const { error } = await stack.up(only("crash"));
      assert.match(
        error,
        /^apps\/shop does not start: shop ended with exit code 1 .*\n {2}no such table: orders\n/,
      );
      assert.match(
        error,
        /The update is undone: shop is back at acme\/shop:1, with the data of 2026-/,
      );
      assertWhole(stack, "1");
      assert.equal(stack.secret("KEY_1"), "first");
      assert.ok(stack.cluster.backups.some(({ reason }) => reason === "safety"));
    }),
  );

  it(
    "is tried and undone again by the next run, and works once it is corrected",
    from(only("1"), async (stack) => {
      await stack.up(only("crash"));
      assert.match((await stack.up()).error, /The update is undone/);
      assertWhole(stack, "1");
      assert.equal((await stack.up(only("2"))).error, "");
      assertWhole(stack, "2");
      assert.equal(stack.secret("KEY_1"), undefined);
    }),
  );

  it(
    "restarts nothing when the stack file is changed back",
    from(only("1"), async (stack) => {
      await stack.up(only("crash"));
      const pods = () =>
        stack.cluster.all("pods").filter(({ metadata }) => metadata.labels?.["pod-template-hash"]);
      const before = pods();
      assert.equal((await stack.up(only("1"))).error, "");
      assert.deepEqual(pods(), before);
    }),
  );
});
