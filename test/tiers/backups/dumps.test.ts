import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { rescueCommands } from "../../../config/apps/serverRules";
import { freePort } from "../../../operations/apps/podCommands";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { Bench, on } from "./bench";
import { earlierMariadb, password, type Server, servers } from "./dumpServers";

const load = "sh container/dump.sh load";

function useDump(bench: Bench, folder: string, more: Record<string, string>): void {
  Object.assign(bench.environment, {
    BRAMBLE_BACKUP: bench.path("backup"),
    DUMP_MOUNT: bench.path("backup/config"),
    DUMP_FOLDER: bench.path(`backup/config${folder}`),
    DUMP_SECONDS: "0",
    LOADS_DUMP: "yes",
    ...more,
  });
}

/** A server on the volume of a bench, which loads what a restore has left before it starts. */
function serverOn(bench: Bench, server: Server) {
  const { preset, options = "" } = server;
  let running: ChildProcess | undefined;
  const stop = async () => {
    if (running?.kill()) await once(running, "exit");
  };
  const start = async () => {
    const said = bench.sh(`${load} ${options} 2>&1`);
    const { root: cwd, environment: env } = bench;
    running = spawn("bash", ["-c", server.start], { cwd, env, stdio: "ignore" });
    await eventually(() => bench.sh(`${server.isUp}; echo up`), Boolean, 90);
    return said;
  };
  const create = async () => {
    bench.leave("backup/config", 2_000_000);
    bench.leave("a", 200_000);
    useDump(bench, preset === "postgres" ? "/18/docker" : "", {
      ...server.variables,
      DUMP_PRESET: preset,
      DUMP_HOST: "127.0.0.1",
      DUMP_PORT: String(await freePort()),
      PASSWORD: password,
      AS: "chroot --userspec=65534:65534 /",
    });
    writeFileSync(bench.path("secret"), `${password}\n`);
    await bench.useServer(server.programs ?? preset);
    bench.sh(`mkdir -p run $DUMP_FOLDER; chmod 777 run; chown -R 65534:65534 $V; ${server.create}`);
    await start();
    bench.sh(server.fill);
  };
  return { create, start, stop };
}

/** The weekly check: its second step has the downloaded folder where the server has its volume. */
function trial(bench: Bench, command: string): string {
  const { log } = bench.succeeds("trial");
  const step = `mount --bind backup/trial/databases $V; ${command}`;
  return log + bench.sh('unshare --mount bash -ec "$STEP"', { STEP: step });
}

for (const [title, server] of Object.entries(servers)) {
  describe(`dump-presets.sh with ${title}`, () => {
    inTurn();
    const { options = "" } = server;
    let bench: Bench;
    let start: () => Promise<unknown>, stop: () => Promise<void>;

    before(async () => {
      bench = new Bench();
      const own = serverOn(bench, server);
      ({ start, stop } = own);
      await own.create();
    });

    after(async () => {
      await stop();
      bench.close();
    });

    it("saves a dump in place of the files, and fills a lost volume from it", async () => {
      assert.ok(!bench.succeeds("save").log.includes(password));
      assert.ok(!bench.sh("restic ls latest").includes(server.file));
      await stop();
      bench.lose();
      bench.succeeds("fill");
      await start();
      assert.equal(bench.sh(server.read), server.whole);
    });

    it("saves the files of a stopped server only when it is told so, and restores them", async () => {
      await stop();
      bench.fails("save", /not saved: the dump failed/);
      assert.equal(bench.snapshots().length, 1);
      bench.succeeds("save", { STOPPED: "yes" });
      await start();
      bench.sh(server.change);
      await stop();
      bench.succeeds("restore", { COPY: bench.snapshots().at(-1)?.id ?? "" });
      await start();
      assert.equal(bench.sh(server.read), server.whole);
    });

    it("restores a dump over newer data, also after a load that ended halfway", async () => {
      bench.succeeds("save");
      bench.sh(server.change);
      await stop();
      bench.succeeds("restore");
      bench.sh(`cp $V/.dump-to-load whole; truncate -s -30 $V/.dump-to-load
        printf '\\nnonsense;\\n' >>$V/.dump-to-load`);
      assert.throws(() => bench.sh(`${load} ${options}`), /the dump cannot be loaded/);
      bench.sh("test -e $V/.dump-to-load; cp whole $V/.dump-to-load");
      await start();
      assert.equal(bench.sh(server.read), server.whole);
    });

    it("brings a hard schema back, which the weekly check has loaded too", async () => {
      bench.sh(server.hard.create);
      const before = bench.sh(server.hard.read);
      assert.match(before, /Crème/);
      bench.succeeds("save");
      const said = trial(bench, `$AS sh -c 'cd $0; exec "$@"' $PWD ${load} ${options}`);
      assert.match(said, /trying the dump of [^]*the dump is loaded/);
      await stop();
      bench.lose();
      bench.succeeds("fill");
      await start();
      assert.equal(bench.sh(server.hard.read), before);
    });

    if (!title.includes("random"))
      it("is saved by the command that the refusal of a misplaced volume names", () => {
        const network =
          server.preset === "postgres"
            ? "-h 127.0.0.1 -p $DUMP_PORT"
            : "-h 127.0.0.1 --port $DUMP_PORT";
        const logins = ["PGPASSWORD", "MYSQL_ROOT_PASSWORD", "MONGO_INITDB_ROOT_PASSWORD"];
        bench.sh(`sh -c "$RESCUE ${network}" >rescued; grep -aq Crème rescued`, {
          RESCUE: rescueCommands[server.preset],
          ...Object.fromEntries(logins.map((name) => [name, password])),
        });
        assert.ok(statSync(bench.path("rescued")).size > 1000);
      });

    if (title.includes("random"))
      it("fails rather than leave out a database that the app's user cannot read", () => {
        bench.sh("mkdir $V/other");
        bench.fails("save", /app cannot read all databases/);
      });
  });
}

describe("dump-presets.sh with a new series of MariaDB", () => {
  const { options = "", read, whole, hard } = earlierMariadb;
  const upgraded = (test: (bench: Bench, own: ReturnType<typeof serverOn>) => Promise<void>) =>
    on(async (bench) => {
      const own = serverOn(bench, earlierMariadb);
      try {
        await own.create();
        bench.sh(hard.create);
        const before = bench.sh(hard.read);
        bench.succeeds("save");
        // This column, like that of the dump below, is as in 10.5, whose Debian is no longer supported.
        const older = "ALTER TABLE mysql.event MODIFY definer char(141) NOT NULL DEFAULT ''";
        bench.sh(`MYSQL_PWD=$PASSWORD mariadb --no-defaults -S run/socket -u root -e "${older}"`);
        await own.stop();
        await bench.useServer("mariadb");
        await test(bench, own);
        assert.deepEqual([bench.sh(read), bench.sh(hard.read)], [whole, before]);
        bench.succeeds("save");
        await own.stop();
        assert.equal(bench.sh(`${load} ${options} 2>&1`), "");
      } finally {
        await own.stop();
      }
    });

  it(
    "upgrades the server's own tables once, so that its backups go on",
    upgraded(async (_bench, { start }) => {
      assert.match(await start(), /^upgrading the tables of MariaDB in \S+$/);
    }),
  );

  it(
    "loads a dump of the earlier series, and upgrades that",
    upgraded(async (bench, { start }) => {
      bench.lose();
      bench.succeeds("fill");
      bench.sh("sed -i 's/^  .definer. varchar(384)/  definer char(141)/' $V/.dump-to-load");
      assert.match(await start(), /the dump is loaded\nupgrading the tables of MariaDB in \S+$/);
    }),
  );
});

describe("dump.sh with commands of the user", () => {
  const fill = `${load} sh -c 'cat >>"$DUMP_FOLDER/rows"'`;
  const saved = (test: (bench: Bench) => void) =>
    on((bench) => {
      useDump(bench, "/part/d[b] $x", {
        SAVE: "echo dumped",
        DUMP_MOUNT: bench.path("backup/config/part"),
        DUMP_SUBPATH: "part",
      });
      bench.sh(`mkdir -p "$DUMP_FOLDER"; echo raw >"$DUMP_FOLDER/rows"; echo photo >$V/part/other`);
      bench.succeeds("save");
      test(bench);
    });
  const contents = (bench: Bench) => bench.sh('cat "$DUMP_FOLDER"/* $V/part/other');

  it(
    "loads once after a power cut, and leaves the volume's other files",
    saved((bench) => {
      assert.doesNotMatch(bench.sh("restic ls latest"), /rows/);
      bench.lose();
      bench.succeeds("fill");
      bench.sh(`! setsid -w ${load} sh -c 'echo half >"$DUMP_FOLDER/rows"; kill -9 0'`);
      assert.equal(contents(bench), "half\nphoto");
      bench.sh(`${fill}; echo later >>"$DUMP_FOLDER/rows"; ${fill}`);
      assert.equal(contents(bench), "dumped\nlater\nphoto");
    }),
  );

  it(
    "fails the weekly check for a dump that does not load, and leaves the volume alone",
    saved((bench) => {
      assert.match(trial(bench, fill), /the dump is loaded/);
      assert.throws(() => trial(bench, `${load} false`), /the dump cannot be loaded/);
      assert.equal(contents(bench), "raw\nphoto");
      bench.succeeds("save", { STOPPED: "yes" });
      assert.match(trial(bench, `${load} false`), /files of a stopped server, and no dump to try/);
    }),
  );

  it(
    "keeps the dump, and the server from starting, if the image's own volume hides the folder",
    saved((bench) => {
      bench.lose();
      bench.succeeds("fill");
      const covered = { DUMP_FOLDER: bench.path("backup/config/part/data") };
      const step = `mkdir -p $DUMP_FOLDER; mount -t tmpfs tmpfs $DUMP_FOLDER; ${fill}`;
      assert.throws(
        () => bench.sh('unshare --mount bash -ec "$STEP"', { ...covered, STEP: step }),
        /the image's own volume at \S+data hides the volume at \S+part: mount the volume at/,
      );
      assert.equal(bench.sh("cat $V/part/.dump-to-load"), "dumped");
    }),
  );

  it(
    "saves no dump that is empty, or whose command fails after some output",
    saved((bench) => {
      for (const SAVE of ["true", "cat password missing"])
        bench.fails("save", /the dump failed or is empty/, { SAVE });
      assert.equal(bench.snapshots().length, 1);
    }),
  );

  it(
    "restores no dump for an app that would not load it",
    saved((bench) => {
      bench.fails("restore", /give it the key dump again/, { LOADS_DUMP: "" });
      assert.equal(contents(bench), "raw\nphoto");
      assert.ok(!existsSync(bench.path("backup/config/.restoring")));
    }),
  );

  it(
    "saves the files of a disabled app, and keeps that backup when its volume is lost",
    saved((bench) => {
      const disabled = { SAVE: "false", DUMP_DISABLED: "yes", UNUSED: "yes" };
      assert.equal(bench.succeeds("save", disabled).result, "saved");
      bench.lose();
      assert.equal(bench.succeeds("save", disabled).result, "unchanged");
      bench.succeeds("fill");
      bench.sh(fill);
      assert.equal(contents(bench), "raw\nphoto");
    }),
  );
});
