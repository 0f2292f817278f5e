import assert from "node:assert/strict";
import { readHistory, rollbackTargets } from "../../../components/updates/checkpoints";
import { actionLabel } from "../../../components/backup/restorer/jobs.ts";
import { restoreAppData } from "../../../operations/apps/restore";
import { rollBackData } from "../../../operations/apps/rollbackData";
import { clusterOf } from "../../../operations/apps/whileStopped";
import { imageOf } from "../../../components/updates/version";
import {
  backedUp,
  type FakeStack,
  from,
  shop,
  type Trouble,
} from "../../support/cluster/FakeStack";

const at = (version: string) => ({ apps: { shop: shop(version) } });
const confirm = () => Promise.resolve(true);

const rollBack = (stack: FakeStack, trouble?: Trouble) =>
  stack.command("shop", (app) => rollBackData(app, confirm), trouble);

/** The images that the app can go back to, and whether an update is open. */
async function historyOf(stack: FakeStack): Promise<string[]> {
  const found: string[] = [];
  await stack.command("shop", async (app) => {
    const history = await readHistory(clusterOf(app), "shop");
    if (history.update) found.push("open");
    found.push(...rollbackTargets(history).flatMap(({ apps }) => apps.map(imageOf)));
  });
  return found;
}

const cuts = {
  kill: (stack: FakeStack) => {
    stack.kill();
  },
  "power cut": (stack: FakeStack) => {
    stack.cluster.cutPower();
  },
  "short power cut": (stack: FakeStack) => {
    stack.cluster.cutPower(40);
  },
};

/** Interrupts the next restore while one of its jobs runs. */
function cutRestore(stack: FakeStack, cut: (stack: FakeStack) => void): void {
  let isDue = true;
  stack.cluster.loops.push(() => {
    const isRunning = stack.cluster
      .all("pods")
      .some(
        ({ metadata, status }) =>
          metadata.labels?.[actionLabel] === "restore" &&
          JSON.stringify(status).includes('"Running"'),
      );
    if (!isDue || !isRunning) return;
    isDue = false;
    cut(stack);
  });
}

const updated = (test: (stack: FakeStack) => Promise<void>) =>
  from(at("1"), async (stack) => {
    assert.equal((await stack.up(at("2"))).error, "");
    await test(stack);
  });

for (const [name, cut] of Object.entries(cuts))
  describe(`after a ${name}`, () => {
    const assertSays = (text: string, pattern: RegExp) => {
      assert.match(text, name === "kill" ? /killed/ : pattern);
      if (name === "short power cut") assert.match(text, /pi-\d lost power or restarted/);
    };

    it(
      "a rollback ends with the stack file and the history of one that was not cut off",
      updated(async (stack) => {
        await stack.up(at("3"));
        cutRestore(stack, cut);
        const { error } = await rollBack(stack);
        assertSays(error, /the restorer finishes it/);
        assert.doesNotMatch(error, /not rolled back|run this again/);
        await stack.settle();
        assert.deepEqual(stack.cluster.serving("shop"), ["acme/shop:2 2"]);
        assert.equal(stack.config.apps["shop"]?.image, "acme/shop:2");
        assert.deepEqual(await historyOf(stack), ["acme/shop:1"]);
      }),
    );

    it(
      "an undo that the restorer has finished leaves no update open",
      updated(async (stack) => {
        cutRestore(stack, cut);
        assertSays((await stack.up(at("crash"))).error, /restorer finishes the undo/);
        await stack.settle();
        assert.deepEqual(await historyOf(stack), ["acme/shop:1"]);
        const { said, error } = await stack.up(at("3"));
        assert.equal(error, "");
        assert.doesNotMatch(said, /never ended/);
        assert.deepEqual(await historyOf(stack), ["acme/shop:2", "acme/shop:1"]);
      }),
    );

    it(
      "a restore that the restorer has finished closes a failed update",
      from(at("1"), async (stack) => {
        await stack.up({ ...at("exit"), ops: { ...backedUp, undoFailedUpdates: false } });
        assert.deepEqual(await historyOf(stack), ["open", "acme/shop:1"]);
        cutRestore(stack, cut);
        const { said, error } = await stack.command("shop", (app) =>
          restoreAppData({ ...app, confirm }),
        );
        assertSays(said + error, /UNFINISHED[^]*the restorer finishes it/);
        assert.doesNotMatch(error, /not restored/);
        await stack.settle();
        assert.deepEqual(await historyOf(stack), ["acme/shop:1"]);
      }),
    );
  });

describe("a Job of the restorer that a power cut has ended", () => {
  it(
    "is tried again at once, and after a pause if it is cut off again",
    updated(async (stack) => {
      const { cluster } = stack;
      cluster.jobSeconds.set("restore apps.shop-data", 20);
      cutRestore(stack, cuts.kill);
      await rollBack(stack);
      const job = () => cluster.get("jobs", "apps", "restore-shop-data")?.metadata.uid;
      const pauses: number[] = [];
      while (pauses.length < 2) {
        await cluster.run(() => job() !== undefined, 300);
        const cut = job();
        await cluster.run(() => false, 5);
        cluster.cutPower(40);
        await cluster.run(() => job() !== cut, 300);
        const collected = cluster.second;
        await cluster.run(() => job() !== undefined, 300);
        pauses.push(Math.round((cluster.second - collected) / 60));
      }
      assert.deepEqual(pauses, [0, 1]);
      await stack.settle();
      assert.deepEqual(cluster.serving("shop"), ["acme/shop:1 1"]);
    }),
  );
});

describe("a rollback whose data cannot be restored", () => {
  it(
    "keeps the new version in the stack file, and its checkpoint",
    updated(async (stack) => {
      stack.cluster.failing = /^restore apps/;
      assert.match((await rollBack(stack)).error, /^shop is not rolled back/);
      await stack.settle();
      assert.deepEqual(stack.cluster.serving("shop"), ["acme/shop:2 2"]);
      assert.deepEqual(stack.file, at("2"));
      assert.deepEqual(await historyOf(stack), ["acme/shop:1"]);
    }),
  );
});
