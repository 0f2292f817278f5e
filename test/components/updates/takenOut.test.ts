import assert from "node:assert/strict";
import { from, shop, tags } from "../../support/cluster/FakeStack";

const size = "1Gi";
const both = { apps: { shop: shop("1", { volumes: { "/data": { size }, "/photos": { size } } }) } };
const tag = "apps.shop-photos";

describe("a volume that is taken out of an app", () => {
  for (const [what, more] of Object.entries({
    "one of two": {},
    "the last one": { volumes: {} },
  }))
    it(
      `has all its writes in a last backup, if it is ${what}`,
      from(both, async (stack) => {
        const { cluster } = stack;
        assert.equal((await stack.up({ apps: { shop: shop("1", more) } })).error, "");
        const { writes } = cluster.contentOf(tag);
        assert.ok(writes.length > 0);
        assert.deepEqual(cluster.newest(tag)?.writes, writes);
      }),
    );

  it(
    "is backed up with the app's other data in the run that puts it back",
    from(both, async (stack) => {
      await stack.up({ apps: { shop: shop("1") } });
      const earlier = stack.cluster.backups.length;
      assert.equal((await stack.up(both)).error, "");
      const saved = stack.cluster.backups.slice(earlier).map((one) => one.tag);
      assert.deepEqual(saved.sort(), [...tags, tag].sort());
    }),
  );

  it(
    "stays in the app if that backup fails",
    from(both, async (stack) => {
      stack.cluster.failing = /shop-photos$/;
      const { error } = await stack.up({ apps: { shop: shop("1") } });
      assert.match(error, /shop is not updated, because the backup before it has failed/);
      assert.match(JSON.stringify(stack.cluster.get("deployments", "apps", "shop")), /shop-photos/);
    }),
  );
});
