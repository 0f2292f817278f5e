import assert from "node:assert/strict";
import { type FakeStack, from, shop } from "../../support/cluster/FakeStack";

const version = (name: string, more: object = {}) => ({
  apps: { shop: shop(name, { before: ["migrate", "1"], ...more }) },
});

const imageIn = ({ cluster }: FakeStack, plural: string, name: string) =>
  /acme\/shop:(\w+)/.exec(JSON.stringify(cluster.get(plural, "apps", name)?.spec))?.[1];

/** The versions of the app's pod and of its file. */
const running = (stack: FakeStack) => [
  imageIn(stack, "deployments", "shop"),
  ...Object.values(stack.cluster.get("configmaps", "apps", "shop")?.data ?? {}),
];

async function assertFinished(stack: FakeStack): Promise<void> {
  assert.equal((await stack.up()).error, "");
  assert.deepEqual([...running(stack), imageIn(stack, "jobs", "shop-before")], ["2", "2", "2"]);
  assert.equal(stack.secret("KEY_2"), "first");
}

describe("a run that leaves out a part of an app's new version", () => {
  for (const without of [["Job"], ["ConfigMap"], ["Secret"], ["Secret", "ConfigMap", "Job"]])
    it(
      `is refused without its ${without.join(", ")}, also in the preview`,
      from(version("1"), async (stack) => {
        for (const isPreview of [true, false]) {
          const { error } = await stack.up(version("2"), { without }, isPreview);
          for (const kind of without) assert.ok(error.includes(`its ${kind}`), error);
          assert.match(
            error,
            /^shop is not updated, .* '\*\*::shop' --target '\*\*::shop-before'$/,
          );
          assert.deepEqual(running(stack), ["1", "1"]);
        }
        await assertFinished(stack);
      }),
    );

  for (const without of [["Deployment"], ["Job", "Deployment"]])
    it(
      `keeps the earlier files without its ${without.join(", ")}`,
      from(version("1"), async (stack) => {
        await stack.up(version("2"), { without });
        assert.deepEqual(running(stack), ["1", "1"]);
        await assertFinished(stack);
      }),
    );

  it(
    "is refused without the `before` whose work an undo has taken back",
    from(version("1"), async (stack) => {
      assert.match((await stack.up(version("crash"))).error, /The update is undone/);
      assert.match((await stack.up(stack.file, { without: ["Job"] })).error, /leaves out its Job/);
    }),
  );

  it(
    "is refused for an app that runs on a schedule",
    from(
      { apps: { shop: shop("1", { port: undefined, schedule: "0 3 * * *" }) } },
      async (stack) => {
        const apps = { shop: shop("2", { port: undefined, schedule: "0 3 * * *" }) };
        const { error } = await stack.up({ apps }, { without: ["ConfigMap"] });
        assert.match(error, /leaves out its ConfigMap/);
      },
    ),
  );

  it(
    "goes on if that part has not changed",
    from({ apps: { shop: shop("1") } }, async (stack) => {
      const apps = { shop: shop("1", { image: "acme/shop:2" }) };
      assert.equal((await stack.up({ apps }, { without: ["ConfigMap", "Secret"] })).error, "");
      assert.deepEqual(running(stack), ["2", "1"]);
    }),
  );
});
