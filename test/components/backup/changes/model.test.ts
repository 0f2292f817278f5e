import assert from "node:assert/strict";
import * as fc from "fast-check";
import { restoreAppData } from "../../../../operations/apps/restore";
import { rollBackData } from "../../../../operations/apps/rollbackData";
import type { Workload } from "../../../support/cluster/FakeCluster";
import {
  type Ended,
  FakeStack,
  shop,
  tags,
  type Trouble,
  worker,
} from "../../../support/cluster/FakeStack";
import { withFolder } from "../../../support/folders";

const agreed = () => Promise.resolve(true);

const rows = {
  "1": shop("1"),
  "2": shop("2", { before: ["migrate", "20"] }),
  "3": shop("3"),
  typo: shop("typo"),
  crash: shop("crash", { before: ["migrate", "5"] }),
  failing: shop("4", { before: ["migrate", "5", "fail"] }),
};

const step = fc.record({
  what: fc.constantFrom(...Object.keys(rows), "again", "rollback", "restore", "removal"),
  trouble: fc.oneof(
    { arbitrary: fc.constant<Trouble>({}), weight: 3 },
    { arbitrary: fc.record({ killedAt: fc.integer({ min: 0, max: 60 }) }), weight: 2 },
    { arbitrary: fc.record({ hostDiesAfter: fc.integer({ min: 0, max: 90 }) }), weight: 1 },
  ),
  /** The next step begins before the restorer has taken over. */
  isHasty: fc.boolean(),
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

function perform(stack: FakeStack, { what, trouble }: Step, others: object): Promise<Ended> {
  if (what === "rollback")
    return stack.command("shop", (app) => rollBackData(app, agreed), trouble);
  if (what === "restore")
    return stack.command("shop", (app) => restoreAppData({ ...app, confirm: agreed }), trouble);
  const row = rows[what as keyof typeof rows] as object | undefined;
  // A rollback writes only a part of a version to the stack file, and the user writes the rest.
  const image = stack.config.apps["shop"]?.image;
  const same = Object.values(rows).find((one) => one.image === image);
  const own = what === "removal" ? undefined : (row ?? same);
  return stack.up({ apps: { ...others, ...(own && { shop: own }) } }, trouble);
}

async function story(folder: string, steps: readonly Step[], isShared: boolean): Promise<void> {
  const stack = new FakeStack(folder);
  const { cluster } = stack;
  const others = { other: { ...worker, database: { name: isShared ? "shop" : "other" } } };
  await stack.up({ apps: { ...others, shop: rows["1"] } });
  cluster.isWritten = true;
  /** The writes that the user has given up, or that an interrupted run has left to a rollback. */
  let givenUp = new Set<number>();
  const missingIn = (writes: readonly number[] = [], upTo = cluster.acknowledged.length) =>
    cluster.acknowledged
      .slice(0, upTo)
      .flatMap((_, index) =>
        writes.includes(index + 1) || givenUp.has(index + 1) ? [] : index + 1,
      );
  let isDisturbed = false;
  for (const one of steps) {
    // An app that comes back after its removal has no earlier version to return to.
    isDisturbed ||= cluster.get("deployments", "apps", "shop") === undefined;
    const { error, said, seconds } = await perform(stack, one, others);
    const about = `${JSON.stringify(one)}\n${said}\n${error}`;
    const isUp = one.what !== "rollback" && one.what !== "restore";

    const image = stack.config.apps["shop"]?.image;
    if (isUp && error === "" && cluster.diedAt === undefined) {
      const wanted = image ? [`${image} ${image.split(":")[1] ?? ""}`] : [];
      await cluster.run(() => false, 2);
      assert.deepEqual(cluster.serving("shop"), wanted, `exit 0 with another version: ${about}`);
    }
    assert.ok(
      seconds < 10 || /^(waiting|pulling|stopping|backing|restoring) /m.test(said),
      `a silent wait: ${about}`,
    );
    assert.ok(seconds < 1200, `a wait of ${seconds} s: ${about}`);
    if (cluster.diedAt !== undefined && cluster.second - cluster.diedAt > 200)
      assert.match(error + said, /pi-2 is down/, `the dead host is not named: ${about}`);

    const wasCut = error === "killed" || cluster.diedAt !== undefined;
    isDisturbed ||= wasCut || !isUp;
    if (wasCut && one.isHasty && cluster.diedAt === undefined && one !== steps.at(-1)) continue;
    await stack.settle();
    assert.deepEqual(cluster.faults, [], `${cluster.faults.join()}: ${about}`);
    for (const { metadata, spec } of cluster.all<Workload>("deployments"))
      assert.equal(spec.replicas, 1, `${metadata.name} stays stopped: ${about}`);
    assert.doesNotMatch(
      JSON.stringify(cluster.all("pods").filter(({ metadata }) => !metadata.labels?.["job-name"])),
      /CreateContainerConfigError/,
      `a pod cannot start: ${about}`,
    );
    // Only a version that was left behind by an interrupted run may go on destroying data.
    const isCrashing = JSON.stringify(cluster.all("deployments")).includes("shop:crash");
    if (isDisturbed)
      givenUp = new Set([
        ...givenUp,
        ...tags.flatMap((tag) => missingIn(cluster.contentOf(tag).writes)),
      ]);
    for (const tag of tags) {
      assert.deepEqual(
        missingIn(cluster.contentOf(tag).writes),
        [],
        `${tag} lacks writes: ${about}`,
      );
      const { writes = [] } = cluster.newest(tag) ?? {};
      assert.deepEqual(
        missingIn(writes, writes.at(-1) ?? 0),
        [],
        `the backup of ${tag} lacks writes: ${about}`,
      );
    }
    isDisturbed = isCrashing;
  }
  // The newest backed-up write comes back, whatever has happened before.
  const newest = tags.map((tag) => cluster.newest(tag)?.writes);
  if (
    newest.includes(undefined) ||
    !cluster.get("deployments", "apps", "shop") ||
    !stack.config.apps["shop"]
  )
    return;
  cluster.isWritten = false;
  const { said } = await stack.command("shop", (app) =>
    restoreAppData({ ...app, confirm: agreed }),
  );
  assert.doesNotMatch(said, /(volume|database) \S+ +\S+ +FAILED/);
  if (!JSON.stringify(cluster.all("deployments")).includes("shop:crash"))
    assert.deepEqual(
      tags.map((tag) => cluster.contentOf(tag).writes),
      newest,
      said,
    );
}

describe("any sequence of updates, rollbacks, restores, removals, killed runs and dead hosts", () => {
  const given = process.env["BRAMBLE_SEED"];
  for (const seed of given ? given.split(",").map(Number) : [1, 2]) {
    it(`exits 0 only with the stack file's version, and leaves no app stopped and no write lost, seed ${seed}`, () =>
      fc.assert(
        fc.asyncProperty(
          fc.array(step, { minLength: 1, maxLength: 8, size: "max" }),
          fc.boolean(),
          (steps, isShared) => withFolder((folder) => story(folder, steps, isShared)),
        ),
        { seed, numRuns: 25, includeErrorInReport: true },
      ));
  }
});
