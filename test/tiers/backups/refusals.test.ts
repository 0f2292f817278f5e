import assert from "node:assert/strict";
import { judge, type Listing } from "../../../components/backup/restorer/reconcile.ts";
import { freePort } from "../../../operations/apps/podCommands";
import { type Answer, s3Login, Seaweed } from "../support/seaweed";
import { Bench, on, saved } from "./bench";

const folder = "app-configs/home";

/** Kubernetes shows only the last line of a job that has failed. */
function failure(bench: Bench, action: string, more = {}): string {
  const { result, log } = bench.job(action, more);
  assert.equal(result, "failed", log);
  return log.trim().split("\n").at(-1) ?? "";
}

/** The restorer's verdict on an empty volume in a new cluster. */
function verdict(bench: Bench, more = {}) {
  const listing = JSON.parse(bench.succeeds("list", more).log) as Listing;
  return judge("notes", { first: "false" }, listing, false);
}

/** Returns why the app of a lost volume does not start. */
function waits(bench: Bench, more = {}): string {
  bench.lose();
  const line = failure(bench, "fill", more);
  assert.ok(!bench.starts());
  return line;
}

/** Makes a backup, and returns the files that it has added at the first keeper, the largest first. */
function filesOf(bench: Bench, commands: string) {
  const list = () => bench.sh("cd $RESTIC_REPOSITORY; find * -type f | xargs ls -S").split("\n");
  const before = list();
  bench.sh(`cd $V; ${commands}`);
  const { generation } = bench.job("save");
  const added = list().filter((name) => !before.includes(name));
  const first = (kind: string) => added.find((name) => name.startsWith(kind)) ?? assert.fail(kind);
  return { pack: first("data/"), snapshot: first("snapshots/"), NEWEST: String(generation) };
}

const large = "head -c 1M /dev/urandom >file";

describe("a bucket", () => {
  let store: Seaweed;
  let count = 0;
  before(async () => {
    store = await Seaweed.start({ tls: true });
  });
  after(() => store.stop());
  beforeEach(() => {
    store.answer();
  });

  /** Makes a new prefix the destination, and returns the path of its repository. */
  function useBucket(bench: Bench): string {
    const path = `backups/${(count += 1)}/${folder}`;
    Object.assign(bench.environment, s3Login(), {
      RESTIC_REPOSITORY: `s3:${store.endpoint}/${path}`,
      RESTIC_CACERT: [store.caFile, store.caFile].join(),
    });
    return path;
  }

  /** As `useBucket`, with the repository of the first keeper. */
  function moveToBucket(bench: Bench): string {
    const [path, from] = [useBucket(bench), bench.repository("a")];
    for (const name of bench.sh(`cd ${from}; find * -type f`).split("\n"))
      store.request("PUT", `${path}/${name}`, "-T", `${from}/${name}`);
    return path;
  }

  const objectsIn = (path: string) =>
    store.objects().flatMap((name) => `backups/${name}`.split(`${path}/`).slice(1));

  const causes = new Map<Answer, RegExp>([
    [403, /Access Denied/],
    [404, /answers 404|does not exist/],
    ["no bucket", /answers 404|bucket does not exist/],
    [503, /Service Unavailable/],
    ["nothing", /request timeout|timed out/],
  ]);

  const impatient = { PATIENCE_SECONDS: "2" };

  function assertNames(line: string, cause: RegExp): void {
    assert.ok(line.includes(`s3:${store.endpoint}/backups/`), line);
    assert.match(line, cause);
  }

  describe("with the newest backup, beside a former place with an older one,", () => {
    let bench: Bench;
    let newest: ReturnType<typeof filesOf>;
    let wanted: string;
    before(() => {
      bench = new Bench();
      saved(bench, "echo old >file");
      bench.sh("cp -a a/. b");
      newest = filesOf(bench, large);
      wanted = bench.files();
      moveToBucket(bench);
      bench.environment["FORMER"] = bench.repository("b");
    });
    after(() => {
      bench.close();
    });

    const reads: [string, () => RegExp, isListed?: true][] = [
      ["everything", () => /./, true],
      ["the config", () => /^GET .*config$/, true],
      ["the list of keys", () => /^LIST .*keys/, true],
      ["a key", () => /^GET .*keys/, true],
      ["the list of snapshots", () => /^LIST .*snapshots/, true],
      ["each snapshot", () => /^GET .*snapshots/, true],
      ["the newest snapshot", () => new RegExp(newest.snapshot)],
      ["the list of indexes", () => /^LIST .*index/],
      ["an index", () => /^GET .*index/],
      ["all data", () => /\/data\//],
      ["the newest data", () => new RegExp(newest.pack)],
    ];
    for (const [what, request, isListed] of reads)
      for (const [answer, cause] of causes)
        it(`lets the app wait if it answers ${answer} for ${what}`, () => {
          store.answer([request(), answer]);
          const line = waits(bench, impatient);
          assertNames(line, cause);
          assert.doesNotMatch(line, /another password/);
          // The other answers take seconds, and the list ends with them as the restore does.
          if (isListed && (answer === 403 || answer === 404))
            assert.equal(verdict(bench, { ...impatient, FORMER: "" }), "unknown");
        });

    it("is not passed over by a restore of a day or an ID", () => {
      store.answer([/./, 404]);
      for (const COPY of ["latest", "2999-01-01", newest.snapshot.slice(-64)])
        assertNames(failure(bench, "restore", { COPY }), /answers 404/);
    });

    it("gives it over a line so slow that one request outlasts the patience", () => {
      store.answer([/^GET .*data/, "slowly"], [/locks/, 403]);
      bench.lose();
      bench.succeeds("fill", { ...impatient, NEWEST: newest.NEWEST });
      assert.equal(bench.files(), wanted);
    });
  });

  for (const request of ["LIST locks", "PUT locks", "PUT data", "PUT index", "PUT snapshots"])
    for (const [answer, cause] of [...causes].filter(([one]) => one !== "no bucket"))
      it(
        `fails a backup if it answers ${answer} for ${request}`,
        on((bench) => {
          moveToBucket(bench);
          bench.sh("echo data >$V/file");
          store.answer([new RegExp(request.replace(" ", " .*/")), answer]);
          assertNames(failure(bench, "save", impatient), cause);
        }),
      );

  it(
    "gives the backup before if it has really lost the data of the newest",
    on((bench) => {
      const wanted = saved(bench, "echo old >file");
      const { pack, NEWEST } = filesOf(bench, large);
      store.request("DELETE", `${moveToBucket(bench)}/${pack}`);
      bench.lose();
      assert.match(
        bench.succeeds("fill", { NEWEST }).notes.join(),
        /newer backup of \S+ is damaged/,
      );
      assert.equal(bench.files(), wanted);
    }),
  );

  describe("in the proof", () => {
    it(
      "gets its repository once, also after a key without a config, and from no other job",
      on((bench) => {
        const path = useBucket(bench);
        Object.assign(bench.environment, s3Login("writer"));
        bench.sh("echo data >$V/file");
        for (const action of ["save", "sync"])
          assertNames(failure(bench, action), /has no repository.*s3\.prefix/);
        assert.deepEqual(objectsIn(path), []);
        store.answer([/^PUT .*config$/, 403]);
        assertNames(failure(bench, "prove"), /cannot be made.*Access Denied/);
        assert.match(objectsIn(path).join(), /^keys\/\w+$/);
        store.answer();
        assert.match(bench.succeeds("prove").notes.join(), /a new repository was made/);
        assert.deepEqual(bench.succeeds("prove").notes, []);
        const rest = objectsIn(path).filter((name) => !/^(data|index)/.test(name));
        assert.match(rest.sort().join(), /^config,keys\/\w+$/);
        assert.equal(verdict(bench), "new");
      }),
    );

    it(
      "is not written to during a false 404, or when it has lost its config",
      on((bench) => {
        saved(bench, "echo data >file");
        const path = moveToBucket(bench);
        for (const request of [/./, /^HEAD/, /config$/, /^LIST/, undefined]) {
          if (request === undefined) store.request("DELETE", `${path}/config`);
          store.answer([request ?? /^$/, 404]);
          assertNames(failure(bench, "prove"), /answers 404/);
          assert.doesNotMatch(store.requests().join(), /PUT|DELETE/);
        }
      }),
    );

    it(
      "is not created if it is mistyped, and each wrong setting is named",
      on(async (bench) => {
        moveToBucket(bench);
        const typo = { RESTIC_REPOSITORY: `s3:${store.endpoint}/typo/${folder}` };
        const closed = `s3:http://127.0.0.1:${await freePort()}/backups/${folder}`;
        for (const [more, advice] of [
          [typo, /NoSuchBucket.*s3\.bucket$/],
          [{ ...impatient, RESTIC_REPOSITORY: closed }, /Connection refused.*s3\.endpoint$/],
          [{ AWS_ACCESS_KEY_ID: "nobody" }, /snapshotS3AccessKey$/],
          [{ AWS_SECRET_ACCESS_KEY: "wrong" }, /snapshotS3SecretKey$/],
          [{ RESTIC_CACERT: "" }, /certificate is not trusted.* ca$/],
          [s3Login("unlisting"), /AccessDenied.*let the key list/],
          [s3Login("reader"), /cannot be written.*Access Denied.*let the key/],
        ] as const)
          assert.match(failure(bench, "prove", more), advice);
        failure(bench, "save", typo);
        assert.doesNotMatch(store.request("GET", ""), /typo/);
      }),
    );

    for (const [request, answer, cause] of [
      [/^GET .*data/, 403, /cannot be read back.*Access Denied/],
      [/^DELETE .*locks/, 403, /nothing can be deleted.*Access Denied/],
      [/^DELETE .*snapshots/, 403, /nothing can be deleted.*Access Denied/],
      [/^DELETE .*snapshots/, 503, /nothing can be deleted.*Service Unavailable/],
      [/^DELETE .*snapshots/, "nothing", /nothing can be deleted.*request timeout/],
      [/./, 503, /answers 503/],
      [/./, "nothing", /does not answer/],
    ] as const)
      it(
        `fails if it answers ${answer} for ${String(request)}`,
        on((bench) => {
          moveToBucket(bench);
          store.answer([request, answer]);
          assertNames(failure(bench, "prove", impatient), cause);
        }),
      );
  });
});

describe("a folder on a NAS", () => {
  const withhold = (bench: Bench, file: string) =>
    bench.sh(`cd $RESTIC_REPOSITORY; chown 7:7 ${file}; chmod 700 ${file}`);
  const damage = (file: string) =>
    `head -c 8192 /dev/urandom | dd of=${file} bs=8192 seek=1 conv=notrunc`;
  const denied = /a\/app-configs\/home: .*permission denied/;

  it(
    "lets the app wait while a file belongs to another user",
    on((bench) => {
      saved(bench, "echo old >file");
      const { pack, snapshot } = filesOf(bench, large);
      for (const file of ["config", "keys", "snapshots", snapshot, "index", pack]) {
        bench.runAs(1000);
        withhold(bench, file);
        assert.match(waits(bench), denied);
        assert.notEqual(verdict(bench), "new");
      }
    }),
  );

  it(
    "lets the app wait for a file that only an earlier backup has",
    on((bench) => {
      bench.runAs(1000);
      const { pack } = filesOf(bench, large);
      filesOf(bench, "chmod 600 file; echo new >other");
      withhold(bench, pack);
      assert.match(waits(bench), denied);
    }),
  );

  it(
    "lets the app wait for a database that only an earlier backup has whole",
    on((bench) => {
      bench.sql("$V/app.db", "CREATE TABLE t AS SELECT randomblob(100000)");
      const { pack } = filesOf(bench, ":");
      saved(bench, damage("app.db"));
      bench.runAs(1000);
      withhold(bench, pack);
      assert.match(waits(bench), denied);
    }),
  );

  it(
    "gives no older backup while a keeper that is away may have the newest whole",
    on((bench) => {
      bench.useBoth();
      saved(bench, "echo old >file");
      bench.sh(damage(`$RESTIC_REPOSITORY/${filesOf(bench, large).pack}`));
      const wanted = bench.files();
      bench.away("b");
      assert.match(waits(bench), /may be whole at \S+b\/app-configs/);
      bench.back("b");
      bench.succeeds("fill");
      assert.equal(bench.files(), wanted);
    }),
  );

  it(
    "that has lost the newest snapshot gives an older one only when asked, and takes new ones",
    on((bench) => {
      const wanted = saved(bench, "echo old >file");
      const { snapshot, NEWEST } = filesOf(bench, large);
      bench.sh(`: >$RESTIC_REPOSITORY/${snapshot}`);
      assert.match(waits(bench, { NEWEST }), /no place has its newest backup.*apps restore$/);
      assert.match(bench.succeeds("restore").notes.join(), /a damaged backup of unknown age/);
      assert.equal(bench.files(), wanted);
      bench.succeeds("save");
    }),
  );

  it(
    "whose disk is not mounted is neither taken for new nor written to",
    on((bench) => {
      saved(bench, "echo old >file");
      bench.sh("cp -a a/. b; mount -t tmpfs tmpfs a");
      const [a, b] = [bench.repository("a"), bench.repository("b")];
      const unmounted = /has no repository: check that its disk is mounted/;
      assert.match(failure(bench, "save"), unmounted);
      assert.match(failure(bench, "prove", { PROVEN: "yes" }), unmounted);
      assert.match(waits(bench, { FORMER: b }), unmounted);
      assert.equal(verdict(bench), "unknown");
      const { log } = bench.succeeds("list", { RESTIC_REPOSITORY: b, FORMER: a });
      assert.match(log, /ignoredPlaces/);
      assert.equal(bench.sh("ls -A a"), "");
    }),
  );

  it(
    "passes the proof once its owner has followed the advice",
    on((bench) => {
      bench.runAs(1000);
      bench.sh("rm -r a/*; chown 0:0 a; chmod 755 a");
      assert.match(
        failure(bench, "prove"),
        /Permission denied; the job runs as 1000:1000.* owner 0:0 and mode 755.* group 1000 .*all_squash/,
      );
      bench.sh("chgrp -R 1000 a; chmod -R g+rwX a");
      bench.succeeds("prove");
    }),
  );
});
