import assert from "node:assert/strict";
import { from, tags } from "../../support/cluster/FakeStack";
import { assertWhole, only } from "../../support/cluster/versions";

describe("the restore of an update that is undone", () => {
  it(
    "replaces a volume while it works on the database",
    from(only("1"), async (stack) => {
      const { cluster } = stack;
      const namespaces = new Set<string | undefined>();
      cluster.loops.push(() => {
        const jobs = cluster
          .all("jobs")
          .filter(({ metadata }) =>
            /safety|restore/.test(metadata.labels?.["bramble.dev/action"] ?? ""),
          );
        if (jobs.length > 1) for (const { metadata } of jobs) namespaces.add(metadata.namespace);
      });
      assert.match((await stack.up(only("crash"))).error, /The update is undone/);
      assert.deepEqual([...namespaces].sort(), ["apps", "postgres"]);
      assertWhole(stack, "1");
    }),
  );

  for (const tag of tags)
    it(
      `keeps the app stopped for as long as ${tag} cannot be restored`,
      from(only("1"), async (stack) => {
        stack.cluster.failing = new RegExp(`^restore ${tag}$`);
        const { error } = await stack.up(only("crash"));
        assert.ok(error.includes(`${tag}: the destination cannot be read`), error);
        await stack.cluster.run(() => false, 100);
        assert.deepEqual(stack.cluster.serving("shop"), []);
        stack.cluster.failing = /^$/;
        await stack.settle();
        assertWhole(stack, "1");
      }),
    );
});
