// Interrupts an operation at each of its steps, as Sieve does: https://github.com/sieve-project/sieve
import assert from "node:assert/strict";
import { type Ended, interruptions, type Trouble } from "./FakeStack";
import { failingMigration, type Group, groups, migration, withoutShop } from "./groups";
import { type Model, withModel } from "./Model";

type Operation = (model: Model, group: Group, trouble: Trouble) => Promise<Ended>;

const operations = {
  "an update": (model, group, trouble) => model.up(group("2", migration), trouble),
  "an update that crashes": (model, group, trouble) => model.up(group("crash"), trouble),
  "an update whose `before` fails": (model, group, trouble) =>
    model.up(group("3", failingMigration), trouble),
  "a restore": (model, group, trouble) =>
    model.up(group("2", migration)).then(() => model.restore(trouble)),
  "a rollback with data": (model, group, trouble) =>
    model.up(group("2", migration)).then(() => model.rollBack(trouble)),
  "a removal": (model, group, trouble) => model.up(withoutShop(group("1")), trouble),
} satisfies Record<string, Operation>;

type Name = keyof typeof operations;

const all = Object.keys(operations) as Name[];

/** The operations in which each group takes a way of its own. */
const plan: Record<keyof typeof groups, readonly Name[]> = {
  "one app": all,
  "a worker in its network": all,
  "a worker with a port that it uses": ["an update that crashes"],
  "a worker that is added": ["an update that crashes"],
  "a database that is an app": ["an update", "an update whose `before` fails"],
  "replicas with an autoscaler": ["an update", "a rollback with data"],
  "data without a backup": ["an update that crashes"],
};

/** Whatever the trouble has done, the data is whole, and the next update works. */
const tell = (group: Group, operation: Operation, trouble: Trouble) =>
  withModel(group("1"), async (model) => {
    const ended = await operation(model, group, trouble);
    await model.check();
    assert.equal((await model.up(group("2", migration))).error, "", "the next update fails");
    return ended;
  });

/**
 * Declares a test for each operation and group, and adds the number of its points to its title.
 *
 * @param stride 1 takes every point, and 10 every tenth.
 */
export function interruptEverywhere(stride: number): void {
  for (const [name, group] of Object.entries(groups))
    for (const what of plan[name as keyof typeof groups])
      it(`${what}, with ${name}`, async function () {
        const { steps } = await tell(group, operations[what], {});
        assert.ok(steps > 5, `it has only ${steps} steps`);
        // The two that a run outlasts would double the time of the slot, so only one group gets them.
        const ways = name === "one app" ? interruptions : (["kill", "power cut"] as const);
        const points = ways
          .flatMap((by) => Array.from({ length: steps }, (_, step) => ({ by, step })))
          .filter((_, index) => index % stride === steps % stride);
        const failures: string[] = [];
        for (const interrupted of points) {
          await tell(group, operations[what], { interrupted })
            .then((ended) => {
              assert.ok(ended.steps > interrupted.step, "the step was not reached");
            })
            .catch((error: unknown) =>
              failures.push(
                `${interrupted.by} at step ${interrupted.step}: ${(error as Error).message}`,
              ),
            );
        }
        this.runnable().title += `: ${points.length} points`;
        const [first, ...others] = failures;
        if (first) assert.fail([first, ...others.map((one) => one.split("\n")[0])].join("\n"));
      });
}
