import assert from "node:assert/strict";
import { imageReference } from "../../../catalogue/images";
import { overseerr, seerr } from "../../../catalogue/media/apps/overseerr";
import { mediaAppNames } from "../../../catalogue/media/mediaApps";
import { type FakeStack, from } from "../../support/cluster/FakeStack";

/** A stack file whose one app is the request manager. */
function requests(settings: object = {}, app: object = {}) {
  const off = Object.fromEntries(mediaAppNames.map((name) => [name, { enabled: false }]));
  const media = {
    enabled: true,
    wiring: { enabled: false },
    storage: { mediaClass: "local-path", configClass: "local-path-retain" },
    apps: { ...off, overseerr: app },
    ...settings,
  };
  return { media };
}

/** Begins with what 0.6.0 has deployed for a stack file without the setting, and takes requests. */
const fromOverseerr = (test: (stack: FakeStack) => Promise<void>) =>
  from(requests({ requestManager: "overseerr" }), async (stack) => {
    stack.cluster.writers = ["overseerr"];
    await stack.settle();
    await test(stack);
  });

function assertServes({ cluster }: FakeStack, image: string): void {
  assert.deepEqual(cluster.serving("overseerr"), [image]);
  const all = cluster.acknowledged.map((_, index) => index + 1);
  assert.ok(all.length > 0);
  assert.deepEqual(cluster.contentOf("overseerr").writes, all);
}

describe("a stack that has run Overseerr, and names no request manager", () => {
  it(
    "hears from the preview that a crash of Seerr would be undone",
    fromOverseerr(async (stack) => {
      const { said } = await stack.up(requests(), {}, true);
      assert.match(said, /^overseerr: the update stops overseerr. A crash would be undone with/m);
    }),
  );

  it(
    "gets Seerr after a backup that has every request",
    fromOverseerr(async (stack) => {
      const { cluster } = stack;
      let atFirstPod: [saved: unknown, taken: unknown] | undefined;
      cluster.loops.push(() => {
        const isThere = cluster
          .all("pods")
          .some(
            ({ metadata, spec }) =>
              !metadata.labels?.["job-name"] &&
              JSON.stringify(spec).includes(seerr.image.repository),
          );
        if (isThere)
          atFirstPod ??= [cluster.newest("overseerr")?.writes.length, cluster.acknowledged.length];
      });
      assert.equal((await stack.up(requests())).error, "");
      const [saved, taken] = atFirstPod ?? assert.fail("Seerr has had no pod");
      assert.equal(saved, taken);
      assertServes(stack, imageReference(seerr.image));
    }),
  );

  it(
    "is back at Overseerr with its data if Seerr spoils that data and crashes",
    fromOverseerr(async (stack) => {
      const { error } = await stack.up(requests({}, { image: `${seerr.image.repository}:crash` }));
      assert.match(
        error,
        /The update is undone: overseerr is back at .*overseerr:.*, with the data/,
      );
      await stack.settle();
      assertServes(stack, imageReference(overseerr.image));
    }),
  );

  it(
    "keeps Overseerr if the backup fails",
    fromOverseerr(async (stack) => {
      stack.cluster.failing = /overseerr$/;
      assert.match((await stack.up(requests())).error, /overseerr is not updated/);
      await stack.settle();
      assertServes(stack, imageReference(overseerr.image));
    }),
  );
});
