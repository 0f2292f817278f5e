import assert from "node:assert/strict";
import { Transient } from "../../../../../components/cluster/patience.ts";
import { FakeStack, from, shop, tags, type Trouble } from "../../../../support/cluster/FakeStack";

const only = (version: string) => ({ apps: { shop: shop(version, { before: ["migrate", "2"] }) } });

/** All that a user has after a run, without the times. */
async function endOf(
  [first, second]: readonly [string | undefined, string],
  trouble: Trouble = {},
  isOut: (second: number) => boolean = () => false,
) {
  const stack = new FakeStack("");
  const { cluster } = stack;
  cluster.isWritten = true;
  if (first) await stack.up(only(first));
  const began = cluster.second;
  const outage = new Transient("no answer");
  cluster.loops.unshift(
    () => (cluster.outage = isOut(cluster.second - began) ? outage : undefined),
  );
  const { error, said, process, seconds } = await stack.up(only(second), trouble);
  const ledger = Object.keys(cluster.ledger.data ?? {}).sort();
  await stack.settle();
  const { data: history } = cluster.get("configmaps", "restorer", "before-update-shop") ?? {};
  const end = {
    error: error.replaceAll(/\d+/g, "0"),
    serving: cluster.serving("shop"),
    lost: tags.map((tag) => cluster.acknowledged.length - cluster.contentOf(tag).writes.length),
    jobsRun: cluster.done.toSorted(),
    objects: ["jobs", "secrets", "configmaps"].map((kind) =>
      cluster
        .all(kind)
        .map(({ metadata }) => metadata.name)
        .sort(),
    ),
    keys: Object.keys(cluster.get("secrets", "apps", "shop")?.data ?? {}).sort(),
    history: Object.entries(history ?? {}).map(([key, text]): unknown[] => [
      key,
      JSON.parse(text.replaceAll(/\d+/g, "0")),
    ]),
    faults: cluster.faults,
    ledger,
  };
  return { end, said, seconds, calls: process.calls };
}

for (const [what, versions] of [
  ["a first deployment", [undefined, "1"]],
  ["an update", ["1", "2"]],
] as const) {
  describe(`${what} on a slow cluster`, () => {
    for (const hasEffect of [false, true]) {
      it(`ends the same if any one call fails ${hasEffect ? "after" : "before"} it takes effect`, async () => {
        const { end, calls } = await endOf(versions);
        assert.deepEqual([end.error, end.lost, calls > 20], ["", [0, 0], true]);
        for (let call = 1; call <= calls; call += 1) {
          const found = await endOf(versions, { fault: { call, hasEffect } });
          assert.deepEqual({ call, ...found.end }, { call, ...end });
          assert.match(found.said, /^waiting for the Kubernetes API: /m);
        }
      });
    }

    it("ends the same if the API is away for 110 s, from any second on", async () => {
      const { end, seconds } = await endOf(versions);
      for (let at = 0; at < seconds; at += 1) {
        const found = await endOf(versions, {}, (second) => second >= at && second < at + 110);
        assert.deepEqual({ at, ...found.end }, { at, ...end });
      }
    });
  });
}

describe("the backup before an update", () => {
  it("says what is happening", async () => {
    const { said } = await endOf(["1", "2"]);
    for (const line of [
      "pulling the images of shop",
      "backing up the database of shop",
      "backing up the volume shop-data",
      "stopping shop",
    ])
      assert.ok(said.split("\n").includes(line), said);
  });

  it(
    "fails after one wait, in one sentence with its fix, if the cluster goes off",
    from(only("1"), async (stack) => {
      const { cluster } = stack;
      const off = [new Transient("connect EHOSTUNREACH", { isOff: true })];
      cluster.loops.push(() => {
        if (cluster.serving("shop").length === 0) cluster.outage ??= off.pop();
      });
      const { error, seconds } = await stack.up(only("2"));
      assert.equal(
        error,
        "shop is not updated, because the cluster is off, or cannot be reached from here (connect EHOSTUNREACH)\n→ switch it on, check the network, and run this again",
      );
      assert.ok(seconds > 120 && seconds < 150, `${seconds} s`);
      cluster.outage = undefined;
      assert.equal((await stack.up()).error, "");
    }),
  );

  it(
    "is not advised away for a destination or a host that may come back",
    from(only("1"), async (stack) => {
      stack.cluster.failing = /^checkpoint/;
      for (const trouble of [{}, { hostDiesAfter: 3 }]) {
        const { error } = await stack.up(only("2"), trouble);
        assert.match(error, /^shop is not updated, /);
        assert.doesNotMatch(error, /without a backup/);
      }
    }),
  );
});
