import * as fc from "fast-check";
import { interruptions, type Trouble } from "../../../../support/cluster/FakeStack";
import {
  failingMigration,
  type Group,
  groups,
  hungMigration,
  migration,
  withoutShop,
} from "../../../../support/cluster/groups";
import { interruptEverywhere } from "../../../../support/cluster/interruptions";
import { type Model, withModel } from "../../../../support/cluster/Model";

type Action = (model: Model, group: Group, trouble: Trouble) => Promise<unknown>;

const up =
  (version: string, more?: object): Action =>
  (model, group, trouble) =>
    model.up(group(version, more), trouble);

const actions = {
  first: up("1"),
  second: up("2", migration),
  failing: up("3", failingMigration),
  typo: up("typo"),
  crash: up("crash"),
  tardy: up("tardy"),
  // The user does not sit these two out.
  unready: (model, group) => model.up(group("unready"), { killedAfter: 60 }),
  hung: (model, group) => model.up(group("4", hungMigration), { killedAfter: 60 }),
  removal: (model, group, trouble) => model.up(withoutShop(group("1")), trouble),
  rollback: (model, _, trouble) => model.rollBack(trouble),
  restore: (model, _, trouble) => model.restore(trouble),
  restart: (model) => {
    model.restart("shop");
    return model.wait(2);
  },
} satisfies Record<string, Action>;

const keyOf = <T extends object>(all: T) => fc.constantFrom(...(Object.keys(all) as (keyof T)[]));

const interrupted = fc.record({ by: fc.constantFrom(...interruptions), step: fc.nat(80) });

const step = fc.record({
  what: keyOf(actions),
  trouble: fc.oneof(
    { arbitrary: fc.constant<Trouble>({}), weight: 3 },
    { arbitrary: fc.record({ interrupted }), weight: 3 },
    { arbitrary: fc.record({ hostDiesAfter: fc.nat(90) }), weight: 1 },
  ),
  /** The next step begins before the restorer has taken over. */
  isHasty: fc.boolean(),
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** Loses every disk that has a backup. Only the writes since that backup may be gone afterwards. */
async function loseDisks(model: Model): Promise<void> {
  const { cluster, stack } = model;
  const tags = [...cluster.data.keys()];
  if (!model.hasShop || !stack.config.apps["shop"] || !tags.every((tag) => cluster.newest(tag)))
    return;
  cluster.change(tags, { writes: [] });
  await model.restore();
}

const story = (name: keyof typeof groups, steps: readonly Step[]) =>
  withModel(groups[name]("1"), async (model) => {
    for (const { what, trouble, isHasty } of steps) {
      await actions[what](model, groups[name], trouble);
      if (!isHasty || model.cluster.diedAt !== undefined) await model.check();
    }
    await model.check();
    await loseDisks(model);
  });

describe("any sequence of updates, restarts, rollbacks, restores, removals and interruptions", () => {
  const given = process.env["BRAMBLE_SEED"];
  for (const seed of given ? given.split(",").map(Number) : [1]) {
    it(`exits 0 only with the stack file's version, and leaves no app stopped and no write lost, seed ${seed}`, () =>
      fc.assert(
        fc.property(
          keyOf(groups),
          fc.array(step, { minLength: 1, maxLength: 6, size: "max" }),
          story,
        ),
        {
          seed,
          numRuns: 20,
          noDefaultPlugins: true,
          plugins: [fc.defaultReporter({ includeErrorInReport: true })],
        },
      ));
  }
});

// The slot `every-step` takes all points.
describe("an interruption loses no write at some steps of", () => {
  interruptEverywhere(29);
});
