import assert from "node:assert/strict";
import { interruptMove, type Mishap, shapes, withHousehold } from "../../support/cluster/moves";

const mishaps = {
  "a kill": { by: "kill" },
  "a kill, with the next run at once": { by: "kill", isHurried: true },
  "a kill, with the change taken back": { by: "kill", isTakenBack: true },
  "a power cut": { by: "power cut" },
  "a short power cut": { by: "short power cut" },
  "a laptop's sleep": { by: "sleep" },
  "the death of the old host": { by: "dead host", host: "pi-2" },
  "the death of the new host": { by: "dead host", host: "pi-3" },
  "the death of the new host, with the change taken back": {
    by: "dead host",
    host: "pi-3",
    isTakenBack: true,
  },
} satisfies Record<string, Mishap>;

type Name = keyof typeof mishaps;

const common: Name[] = ["a kill", "a kill, with the change taken back", "a laptop's sleep"];

/** The mishaps after which each move takes a way of its own. */
const plan: Record<keyof typeof shapes, readonly Name[]> = {
  "to another host": Object.keys(mishaps) as Name[],
  "to the NAS": [...common, "a power cut", "the death of the old host"],
  "from the NAS": [...common, "a short power cut", "the death of the new host"],
  "to a class on the same disk": [...common, "a power cut"],
  "of two volumes": [...common, "the death of the new host, with the change taken back"],
  "of a database server": ["a kill, with the next run at once", "a laptop's sleep"],
};

for (const shape of Object.keys(plan) as (keyof typeof plan)[])
  describe(`at each step, a move ${shape} survives`, () => {
    for (const name of plan[shape])
      it(name, async function () {
        const [before, after] = shapes[shape];
        const { steps } = await withHousehold(before, (home) => home.deploy(after));
        assert.ok(steps > 10, `it has only ${steps} steps`);
        const failures: string[] = [];
        for (let step = 0; step < steps; step += 1)
          await interruptMove(shape, mishaps[name], step).catch((error: unknown) =>
            failures.push(`at step ${step}: ${(error as Error).message}`),
          );
        this.runnable().title += `: ${steps} points`;
        const [first, ...others] = failures;
        if (first) assert.fail([first, ...others.map((one) => one.split("\n")[0])].join("\n"));
      });
  });
