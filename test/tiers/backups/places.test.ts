import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import * as fc from "fast-check";
import { evenSample } from "./evenSample";
import { type Bench, on } from "./bench";
import { Fleet, type Host } from "./fleet";

/** A Pi has no clock that runs while it is off. */
const clocks = ["now", "2001-02-03 04:05:06", "2001-02-03 04:05:06", "400 days ago", "9 years"];

async function fleetOf(bench: Bench, ...names: string[]) {
  const fleet = new Fleet(bench);
  fleet.hosts = names.map((name) => fleet.newHost(name));
  assert.ok(await fleet.up(), fleet.said);
  return fleet;
}

function write(fleet: Fleet, word: string): void {
  appendFileSync(`${fleet.folder}/entries`, `${word} `);
}

function save(fleet: Fleet, word: string, clock?: string): void {
  write(fleet, word);
  assert.ok(fleet.run("backup", clock));
}

async function hasAfterUp(fleet: Fleet, entries: string, said = /^/): Promise<void> {
  assert.ok(await fleet.up(), fleet.said);
  assert.equal(fleet.entries(), entries);
  assert.match(fleet.said, said);
}

/** Marks the host of the app as gone, and returns it as it would come back. */
async function loseHost(fleet: Fleet): Promise<Host> {
  const { host } = fleet.volume ?? assert.fail();
  host.isDown = true;
  fleet.hosts = fleet.hosts.filter((one) => one !== host);
  assert.ok(await fleet.up(), fleet.said);
  return { ...host, isDown: false };
}

const lose = (bench: Bench, fleet: Fleet) => bench.sh(`rm -r ${fleet.folder}`);

describe("the keepers", () => {
  it(
    "stay when hosts are reordered or added, also in a new cluster",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "y", "x");
      save(fleet, "one");
      lose(bench, fleet);
      fleet.destroy();
      fleet.hosts = [fleet.newHost("b"), fleet.newHost("a"), ...fleet.hosts];
      await hasAfterUp(fleet, "one ", /^notes \S+ restored from the backup of/);
      save(fleet, "two");
      assert.deepEqual(fleet.keepers(), ["x", "y"]);
    }),
  );

  it(
    "cannot leave together, and hand the history on when they leave in turn",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b", "c", "d");
      save(fleet, "one");
      await fleet.start();
      assert.ok(await fleet.refuses(fleet.hosts.slice(2)));
      while (fleet.hosts.length > 2) {
        assert.ok(!(await fleet.refuses(fleet.hosts.slice(1))));
        fleet.hosts.shift();
        await hasAfterUp(fleet, "one ");
      }
      lose(bench, fleet);
      await hasAfterUp(fleet, "one ");
    }),
  );
});

describe("the epoch of the hosts", () => {
  it(
    "rises with a new cluster and with other hosts, also from a new first one, and with nothing else",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b");
      const afterUp = async () => {
        assert.ok(await fleet.up(), fleet.said);
        return fleet.hosts.map(({ disk }) => bench.sh(`cut -d ' ' -f 2 ${disk}/bramble/epoch`));
      };
      fleet.hosts.reverse();
      assert.deepEqual(await afterUp(), ["1", "1"]);
      fleet.hosts.unshift(fleet.newHost("c"));
      assert.deepEqual(await afterUp(), ["2", "2", "2"]);
      fleet.destroy();
      assert.deepEqual(await afterUp(), ["3", "3", "3"]);
      // As an earlier release has left it.
      for (const { disk } of fleet.hosts) bench.sh(`echo epoch 7 >${disk}/bramble/epoch`);
      assert.deepEqual(await afterUp(), ["8", "8", "8"]);
      assert.deepEqual(await afterUp(), ["8", "8", "8"]);
    }),
  );
});

describe("an app in a new cluster", () => {
  it(
    "is not new while a host is silent, and says which, until that one is ignored",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b", "c");
      fleet.destroy();
      (fleet.hosts[2] ?? assert.fail()).isDown = true;
      assert.equal(await fleet.up(), false);
      assert.match(fleet.said, /wait for its data: sftp:host\.c:\S+: it cannot be read/);
      fleet.ignored = ["c"];
      await hasAfterUp(fleet, "");
    }),
  );

  it(
    "takes no old backup from a host while the destination is away",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b");
      save(fleet, "one");
      fleet.destination = "first";
      await fleet.up();
      save(fleet, "two", clocks[1]);
      lose(bench, fleet);
      fleet.destroy();
      bench.sh("mv nas/first nas/away; : >nas/first");
      assert.equal(await fleet.up(), false);
      bench.sh("rm nas/first; mv nas/away nas/first");
      await hasAfterUp(fleet, "one two ");
    }),
  );

  it(
    "starts with a folder that has never had a backup",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b");
      write(fleet, "one");
      fleet.destroy();
      await hasAfterUp(fleet, "one ");
    }),
  );

  it(
    "takes a newer backup in place of a folder, and keeps the folder's files",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b", "c");
      save(fleet, "one", "9 years");
      write(fleet, "stranded");
      const returned = await loseHost(fleet);
      save(fleet, "two", clocks[1]);
      lose(bench, fleet);
      fleet.destroy();
      fleet.hosts.push(returned);
      await hasAfterUp(
        fleet,
        "one two ",
        /restored from .* found on the host is older; what was there is in/,
      );
      assert.equal(bench.sh(`cat ${fleet.folder}/.before-restore-*/entries`), "one stranded");
    }),
  );

  it(
    "takes a folder that is newer than the backup, although its host was dead meanwhile",
    on(async (bench) => {
      const fleet = await fleetOf(bench, "a", "b", "c");
      save(fleet, "one", "9 years");
      write(fleet, "unsaved");
      const returned = await loseHost(fleet);
      lose(bench, fleet);
      fleet.destroy();
      fleet.hosts.push(returned);
      await hasAfterUp(
        fleet,
        "one unsaved ",
        /kept the data that was found on the host: the backup of \S+ is not newer/,
      );
    }),
  );
});

const step = fc.record({
  change: fc.constantFrom(
    "add",
    "remove",
    "reorder",
    "rename",
    "dead",
    "return",
    "destination",
    "down",
  ),
  pick: fc.nat(11),
  name: fc.stringMatching(/^[a-z]{3}$/),
  backup: fc.option(fc.constantFrom(...clocks), { freq: 3, nil: undefined }),
  prunes: fc.boolean(),
  destroys: fc.boolean(),
  losesVolume: fc.boolean(),
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** Changes the stack file, and returns whether the app's folder is still there. */
async function change(fleet: Fleet, absent: Host[], { change: what, pick, name, destroys }: Step) {
  const { hosts, volume } = fleet;
  const host =
    (what === "dead" && pick < 8 ? volume?.host : hosts[pick % hosts.length]) ?? assert.fail();
  const others = hosts.filter((one) => one !== host);
  if (what === "reorder") fleet.hosts = [...others.reverse(), host];
  else if (what === "destination") fleet.destination = [undefined, "first", "second"][pick % 3];
  else if (what === "return" && absent.length > 0)
    hosts.unshift(...absent.splice(pick % absent.length, 1));
  else if (what === "rename" && destroys) host.name = name;
  else if (what === "add" || what === "return" || hosts.length < 3)
    hosts.unshift(fleet.newHost(name));
  else if (what !== "down") {
    host.isDown = what === "dead";
    assert.ok(host.isDown || !(await fleet.refuses(others)));
    fleet.hosts = others;
    // A host leaves a cluster that runs, and gets a new name by coming back.
    assert.ok(await fleet.up(), fleet.said);
    (what === "rename" ? others : absent).push({
      disk: host.disk,
      name: what === "rename" ? name : host.name,
    });
    return what !== "dead" || host !== volume?.host;
  }
  return true;
}

describe("a model of changing hosts, destinations and clusters, with wrong clocks", () => {
  const given = process.env["BRAMBLE_SEED"];
  for (const seed of given ? [Number(given)] : [1, 2]) {
    it(
      `always gets the last acknowledged backup back, seed ${seed}`,
      on(async (bench) => {
        const fleet = await fleetOf(bench, "pi-3", "pi-1", "pi-2");
        const absent: Host[] = [];
        save(fleet, "first");
        let saved = fleet.entries();
        const steps = await evenSample(step, seed, 12);
        for (const [index, one] of steps.entries()) {
          const where = `step ${index}: ${JSON.stringify(one)}`;
          if (one.backup) {
            const host = fleet.hosts[one.pick % fleet.hosts.length] ?? assert.fail();
            host.isDown = one.change === "down" && host !== fleet.volume?.host;
            write(fleet, `saved-${index}`);
            if (fleet.run("backup", one.backup)) saved = fleet.entries();
            else assert.ok(host.isDown, where);
            host.isDown = false;
            if (one.prunes) assert.ok(fleet.run("verify"), where);
          }
          write(fleet, `unsaved-${index}`);
          const written = fleet.entries();
          const isThere = (await change(fleet, absent, one)) && !one.losesVolume;
          if (one.losesVolume) lose(bench, fleet);
          if (one.destroys) fleet.destroy();
          // By the clocks, every outdated folder is the newest.
          for (const { disk } of fleet.hosts)
            bench.sh(
              `find ${disk} -name entries ! -exec grep -q unsaved-${index} {} \\; -exec touch -d '9 years' {} +`,
            );
          assert.ok(await fleet.up(), `${where}: ${fleet.said}`);
          assert.ok(
            fleet.entries().startsWith(saved),
            `${where}: "${fleet.entries()}" lacks "${saved}"`,
          );
          if (isThere) assert.equal(fleet.entries(), written, where);
        }
      }),
    );
  }
});
