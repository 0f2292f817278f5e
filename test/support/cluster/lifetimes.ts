// Seeded sequences of all that can happen to the data of an app.
import * as fc from "fast-check";
import { type Owner, type Place, withOwner } from "./Owner";

const places = ["nas", "disk", "pi-2", "pi-3"] as const;
const hosts = ["pi-2", "pi-3", "pi-1"];

const pick = <T>(all: readonly T[], number: number) => all[number % all.length] as T;

function placeFor(owner: Owner, number: number): Place {
  const place = pick(places, number);
  return place === "nas" && owner.nfs.state === "gone" ? "disk" : place;
}

/** Each gets a number to choose with. It returns true if it leaves work for `pulumi up`. */
const events = {
  write: (owner) => owner.wait(6).then(() => false),
  backup: (owner) => owner.disasters.backUp().then(() => false),
  update: (owner) => Boolean((owner.version = (owner.version % 3) + 1)),
  move: (owner, number) => Boolean((owner.place = placeFor(owner, number))),
  snapshot: (owner, number) => {
    owner.snapshot(number % 2 === 0 ? 0 : number);
    return false;
  },
  restore: (owner, number) => (owner.restore(number), true),
  everything: async (owner, number) => {
    owner.restoreEverything(number);
    if (number % 4 === 0) return true;
    await owner.deploy();
    await owner.restoreRest();
    return false;
  },
  rollback: async (owner) => {
    await owner.deploy();
    if (owner.hasShop) await owner.rollBack();
    return false;
  },
  "lose a host": async (owner, number) => {
    owner.loseHost(pick(hosts, number), pick(hosts, Math.floor(number / 3)));
    await owner.deploy();
    return false;
  },
  "lose the NAS": (owner, number) => {
    owner.loseNas(pick(["none", "same address", "other address"] as const, number));
    return true;
  },
  remove: (owner) => !(owner.hasShop = false),
  add: (owner) => (owner.hasShop = true),
  delete: (owner) => owner.deleteLeftovers().then(() => false),
  rebuild: async (owner, number) => {
    const how = pick(["destroy", "hosts lost"] as const, number);
    // `pulumi destroy` stops unless its backup succeeds.
    if (how === "destroy") await owner.deploy();
    await owner.destroy(how);
    return true;
  },
} satisfies Record<string, (owner: Owner, number: number) => boolean | Promise<boolean>>;

type Event = keyof typeof events;

/** The faults lie where two events meet, and most of those are moves and snapshots. */
const frequent: Event[] = ["move", "move", "snapshot", "snapshot", "restore", "add"];

const step = fc.record({
  event: fc.constantFrom(...(Object.keys(events) as Event[]), ...frequent),
  number: fc.nat(47),
  /** `later`: the next event comes first. `killed`: the first run is killed. */
  up: fc.constantFrom("now", "now", "now", "later", "killed"),
});

export type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

export const live = (first: Place, steps: readonly Step[]) =>
  withOwner(first, async (owner) => {
    let isDue = false;
    owner.snapshot();
    for (const { event, number, up } of steps) {
      owner.home.transcript.push(`## ${event} ${number}, up ${up}`);
      const asksForUp = await events[event](owner, number);
      isDue ||= asksForUp;
      await owner.wait();
      if (asksForUp && up === "killed") await owner.up({ killedAt: number });
      if (asksForUp && up !== "later") {
        await owner.deploy(pick(["first", "last"] as const, number));
        isDue = false;
      }
      owner.check(!isDue);
    }
    owner.hasShop = true;
    await owner.deploy();
  });

export function everySequence(seeds: readonly number[], numRuns: number): void {
  const given = process.env["BRAMBLE_SEED"]?.split(",").map(Number);
  const steps = fc.array(step, { minLength: 1, maxLength: 10, size: "max" });
  for (const seed of given ?? seeds)
    it(`keeps each write or says where it is, and ends with a running app, seed ${seed}`, () =>
      fc.assert(fc.property(fc.constantFrom(...places), steps, live), {
        seed,
        numRuns,
        noDefaultPlugins: true,
        plugins: [fc.defaultReporter({ includeErrorInReport: true })],
      }));
}
