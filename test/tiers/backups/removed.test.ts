import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Contents } from "../../../components/volumeMoves/copies";
import { moveScript } from "../../../components/volumeMoves/jobs";
import { run } from "../../../components/shared/run";
import { jsonIn } from "../../../operations/apps/backups";
import { freePort } from "../../../operations/apps/podCommands";
import { findDatabases } from "../../../operations/apps/removed/databases";
import type { Owned } from "../../../operations/apps/removed/forget";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { eventually } from "../support/eventually";
import { type Bench, on, saved, scripts } from "./bench";

const forget = (bench: Bench, more = {}) =>
  (jsonIn(bench.succeeds("forget", more).log) as { problems: string[] }).problems.join("\n");

const tagsAt = (bench: Bench, place: string) =>
  bench
    .snapshots(place)
    .map(({ tags }) => tags.join().replace(/,format=\d/, ""))
    .sort();

const megabytes = (bench: Bench, place: string) =>
  Math.round(Number(bench.sh(`du -sk ${place} | cut -f 1`)) / 1024);

describe("forget.sh", () => {
  it(
    "frees the space at every place, names one that is away, and spares other apps and stacks",
    on((bench) => {
      bench.useBoth();
      saved(bench, "head -c 3M /dev/urandom >file");
      bench.sh("echo small >$V/file");
      const files = bench.files();
      bench.succeeds("save", { TAG: "notes-db" });
      bench.succeeds("save", { STACK: "staging" });
      Object.assign(bench.environment, { MIRROR: "", FORMER: bench.repository("b") });
      bench.away("b");
      assert.match(forget(bench), /^\S+\/b\/\S+ it cannot be read.*$/);
      bench.back("b");
      assert.deepEqual([megabytes(bench, "a"), megabytes(bench, "b")], [0, 3]);
      assert.equal(forget(bench), "");
      for (const place of ["a", "b"])
        assert.deepEqual(tagsAt(bench, place), ["notes,stack=staging", "notes-db,stack=home"]);
      assert.equal(megabytes(bench, "b"), 0);
      bench.lose();
      bench.succeeds("fill", { TAG: "notes-db" });
      assert.equal(bench.files(), files);
    }),
  );

  it(
    "deletes the backups of early releases, unless another stack writes there",
    on((bench) => {
      bench.useBoth();
      const backUp = (place: string, tags: string) =>
        bench.sh(`restic -r ${bench.repository(place)} backup --host home --tag ${tags} $V`);
      backUp("a", "notes");
      backUp("b", "notes");
      backUp("b", "wiki,format=3,stack=staging");
      const { snapshots } = jsonIn(bench.succeeds("owned").log) as Owned;
      assert.deepEqual(
        snapshots.map(({ isOwn }) => isOwn),
        [true, false, false],
      );
      assert.equal(forget(bench), "");
      assert.deepEqual(
        [tagsAt(bench, "a"), tagsAt(bench, "b")],
        [[], ["notes", "wiki,stack=staging"]],
      );
    }),
  );

  it(
    "frees the space that an interrupted run has left",
    on((bench) => {
      saved(bench, "head -c 3M /dev/urandom >file");
      bench.sh("restic forget latest");
      assert.equal(forget(bench, { TAGS: "", IS_RESUMED: "yes" }), "");
      assert.equal(megabytes(bench, "a"), 0);
    }),
  );
});

describe("the databases of a removed app", () => {
  const servers = {
    postgres: {
      start: `install -d -o 65534 server; as="chroot --userspec=65534:65534 /"
        $as initdb -N -U postgres -A trust -D $PWD/server; exec $as postgres -D $PWD/server -h 127.0.0.1 -k '' -F`,
      client: "psql -Xq",
      account: (name: string) => `CREATE USER "${name}";`,
      database: (name: string, owner: string) => `CREATE DATABASE "${name}" OWNER "${owner}";`,
    },
    mariadb: {
      start: `DATA=$PWD/server exec bash ${scripts}/mariadb-server.sh --port=$MYSQL_TCP_PORT --bind-address=127.0.0.1 --innodb-log-file-size=8M`,
      client: "mariadb --no-defaults --host=127.0.0.1 --user=root",
      account: (name: string) => `CREATE USER '${name}'@'%';`,
      database: (name: string) =>
        `CREATE DATABASE \`${name}\`; CREATE TABLE \`${name}\`.t (n INT);`,
    },
  };
  for (const name of ["postgres", "mariadb"] as const) {
    it(
      `are dropped from ${name} with their copies and their role, and no others`,
      on(async (bench) => {
        const { start, client, account, database } = servers[name];
        await bench.useServer(name);
        const port = String(await freePort());
        const environment = Object.assign(bench.environment, {
          PGHOST: "127.0.0.1",
          PGPORT: port,
          PGUSER: "postgres",
          MYSQL_TCP_PORT: port,
          MYSQL_PWD: "ofRoot",
        });
        const server = spawn("bash", ["--norc", "-ec", start], {
          cwd: bench.root,
          env: environment,
          stdio: "ignore",
        });
        const sql = (SQL: string) => bench.sh(`${client} <<<"$SQL"`, { SQL });
        // It runs here what `kubectl exec` would run in the server's pod.
        const kubectl: Kubectl = async (args, _input, options) => {
          const { code, stdout, stderr } = await run("env", args.slice(args.indexOf("--") + 1), {
            ...options,
            environment,
          });
          assert.equal(code, 0, stderr);
          return stdout;
        };
        try {
          await eventually(() => sql("SELECT 1"), Boolean, 120);
          for (const app of ["my-notes", "my-notes-db"])
            sql(account(app) + database(app, app) + database(`${app}_before_20260131120000`, app));
          const offers = (tag: string, isCopy = false) => isCopy || tag === `${name}-my-notes`;
          for (const { remove, what, size } of await findDatabases(kubectl, name, { offers })) {
            assert.match(`${what} ${size}`, /^role \S+ -$|^database \S+ [\d.]+ [KM]iB$/);
            await remove();
          }
          const left = await findDatabases(kubectl, name, { offers: () => true });
          assert.deepEqual(left.map(({ what }) => what).sort(), [
            "database my-notes-db",
            "role my-notes-db",
          ]);
        } finally {
          if (server.kill()) await once(server, "exit");
        }
      }),
    );
  }
});

describe("nfs-folder.py", () => {
  it(
    "deletes the private files of any user without the rights of root, and follows no link",
    on((bench) => {
      bench.sh(`mkdir -p apps/{notes/private/closed,notes.unused-1,notes-db}; echo kept >apps/notes-db/file
      head -c 1M /dev/urandom >apps/notes/private/closed/file; ln -s ../notes-db apps/notes/link
      chown -R 65534 apps; chown -R 1000 apps/notes/private; chmod -R 500 apps/notes/private`);
      const script = join(projectDirectory, "operations/apps/removed/nfs-folder.py");
      const ask = (verb: string, more = "") =>
        bench.sh(
          `setpriv --inh-caps=-all --bounding-set=-all,+setuid python3 - ${verb} $PWD/apps/notes ${more} <${script}`,
        );
      assert.equal(ask("list"), '{"names": ["notes", "notes.unused-1"]}');
      assert.match(ask("measure"), /"bytes": 10\d{5}\}/);
      const examine = () => {
        writeFileSync(join(bench.root, "move.sh"), moveScript());
        return (JSON.parse(ask("examine", '"$(cat move.sh)"')) as Contents).isWritten;
      };
      bench.sh("echo 1a >apps/notes/.bramble; chown 1000 apps/notes/.bramble");
      assert.equal(examine(), false);
      assert.match(ask("marks", '"$(cat move.sh)" 1a'), /"names":\["1a"\]/);
      bench.sh("sleep 1; touch apps/notes/private/closed/file");
      assert.equal(examine(), true);
      ask("delete");
      assert.equal(bench.sh("ls apps; cat apps/notes-db/file"), "notes-db\nnotes.unused-1\nkept");
    }),
  );
});
