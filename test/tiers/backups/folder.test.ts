import assert from "node:assert/strict";
import { ownerCapabilities } from "../../../components/backup/renderPod";
import { run } from "../../../components/shared/run";
import { hostSource } from "../../../operations/apps/migrate/folder/hostSource";
import { partsOf } from "../../../operations/apps/migrate/folder/layout";
import { localSource } from "../../../operations/apps/migrate/folder/localSource";
import { refuseChanged, requireRoom } from "../../../operations/apps/migrate/folder/plan";
import { receiveCommand, Receiver } from "../../../operations/apps/migrate/folder/Receiver";
import type { Source } from "../../../operations/apps/migrate/folder/source";
import { type Owner, Transfer } from "../../../operations/apps/migrate/folder/Transfer";
import { type Bench, on } from "./bench";

const target = {
  name: "notes-data",
  label: "volume notes-data",
  mounts: [{ at: "/data", folder: "" }],
  loadsDump: true,
};

/** A shell of this machine stands in for ssh to a host whose login script prints a line. */
const onHost = (folder: string, prefix = "") =>
  hostSource(
    (command, input, output) =>
      run("sh", ["-c", `echo hi; ${prefix} ${command}`], { input, output }),
    "nas",
    folder,
  );

interface Options {
  readonly source?: Source;
  readonly path?: string;
  readonly owner?: Owner;
  /** Shell commands, for after the plan and for after the first copy. */
  readonly afterPlan?: string;
  readonly meanwhile?: string;
}

/** Sends the folder `from` to a receiver with the rights of its pod. Returns the bytes that it lacked. */
async function send(bench: Bench, options: Options = {}): Promise<number> {
  const { source = localSource(bench.path("from")), afterPlan = ":", meanwhile = ":" } = options;
  const { JOB_USER: user, PATH = "", V = "" } = bench.environment;
  const rights = user
    ? [`--reuid=${user}`, `--regid=${user}`, "--clear-groups"]
    : ["--inh-caps=-all", `--bounding-set=-all,+${ownerCapabilities.join(",+").toLowerCase()}`];
  const listing = await source.list();
  const [part] = partsOf(listing, [target], options.path);
  assert.ok(part);
  const receiver = new Receiver(target.label, [
    ...["setpriv", ...rights, "env", `PATH=${bench.path("tools")}:${PATH}`],
    ...receiveCommand(bench.path("tmp"), V),
  ]);
  try {
    const transfer = new Transfer(source, part, receiver, () => undefined);
    await transfer.survey(options.owner, [0, 0]);
    const plan = await transfer.plan();
    const bytes = transfer.bytesOf(plan);
    requireRoom([{ part, plan, bytes }]);
    bench.sh(afterPlan);
    await transfer.send(plan);
    bench.sh(meanwhile);
    await refuseChanged(source, listing);
    await transfer.seal();
    return bytes;
  } finally {
    await receiver.close();
  }
}

const COPY = "folder";

async function copy(bench: Bench, options?: Options): Promise<number> {
  const bytes = await send(bench, options);
  assert.equal(bench.succeeds("restore", { COPY }).result, "restored");
  return bytes;
}

const tree = (bench: Bench, folder: string) =>
  bench.sh(
    `cd ${folder}; { find . -mindepth 1 -printf '%p %y %m %Ts %l\\n'; find . -type f -exec md5sum {} +; } | cat -v | sort`,
  );

/** Each file with its text, in the volume and in what is kept aside. */
const texts = (bench: Bench) =>
  bench.sh(`cd $V; grep -r . | sed 's/^.before-restore-2[^/]*/kept/' | sort`).split("\n");

const write = (bench: Bench, folder: string, text: string, names: string) =>
  bench.sh(`for f in ${names}; do f=${folder}/$f; mkdir -p \${f%/*}; echo ${text} >$f; done`);

const odd = `mkdir -p from/{empty,'a b'/deep}; cd from; : >zero; seq 500000 >'a b/deep/large'
  for name in -rf $'new\\nline' $'\\xe9\\xff' 'é "$(x)\\*' ' ' $(printf %0255d 1); do echo "$name" >"./$name"; done
  ln -s /nowhere dangling; ln -s 'a b' link; ln ./-rf hard; chmod 444 zero; chmod 750 hard empty; touch -d @0 zero`;

describe("a folder that goes into a volume, with receive.py and folder.sh", () => {
  for (const [where, sourceOf] of Object.entries({ laptop: localSource, host: onHost })) {
    for (const user of [0, 1000])
      it(
        `copies odd files from a ${where} as user ${user}, and not again`,
        on(async (bench) => {
          bench.sh(`mkdir $V/photos; ${odd}`);
          if (user > 0) bench.runAs(user);
          const options = {
            source: sourceOf(bench.path("from")),
            path: "/data/photos",
            owner: [1000, 1000] as const,
          };
          await copy(bench, options);
          assert.equal(await copy(bench, options), 0);
          assert.equal(tree(bench, "$V/photos"), tree(bench, "from"));
          assert.equal(bench.sh("ls -A $V; find $V -mindepth 2 ! -user 1000"), "photos");
        }),
      );

    it(
      `continues within a file that a ${where} could not read to its end`,
      on(async (bench) => {
        bench.sh(
          "mkdir from; seq 9 >from/a; head -c 5000000 /dev/urandom >from/b; cp -p from/b whole",
        );
        const source = sourceOf(bench.path("from"));
        await assert.rejects(
          send(bench, { source, afterPlan: "truncate -s 3000000 from/b" }),
          /b cannot be read: it has become shorter/,
        );
        assert.equal(bench.sh("ls $V"), "");
        // After a power cut, a file may be longer than what has reached the disk.
        bench.sh("cp -p whole from/b; truncate -s 4000000 $V/.before-restore-incoming/files/b");
        assert.equal(Math.round((await copy(bench, { source })) / 1000), 2000);
        assert.equal(tree(bench, "$V"), tree(bench, "from"));
      }),
    );

    it(
      `refuses a disk that a ${where} has not mounted`,
      on(async (bench) => {
        const source = sourceOf(bench.path("from"));
        await assert.rejects(send(bench, { source }), /not a folder: .* mounted/);
        write(bench, "from", "x", "lost+found/1 .Trashes/1 .bramble .restoring/found");
        await assert.rejects(send(bench, { source }), /no files: .* mounted/);
      }),
    );
  }

  it(
    "names what it cannot read",
    on(async (bench) => {
      write(bench, "from", "x", "a b/c d");
      bench.sh("chmod 700 from/a from/b");
      const source = onHost(bench.path("from"), "setpriv --reuid=1000");
      await assert.rejects(send(bench, { source }), /: [ab], [ab] cannot be read/);
    }),
  );

  it(
    "keeps what it replaces, also if the app has just written it, and leaves the rest",
    on(async (bench) => {
      write(bench, "$V", "old", ".bramble other/x a file folder/x app.db app.db-wal");
      write(bench, "from", "new", ".bramble a file/x folder app.db link/x same late");
      bench.sh(
        "ln -s other $V/link; cp from/{same,late} $V; touch -r from/a $V/a; chown -R 33 $V/*",
      );
      await copy(bench, { meanwhile: "echo app >$V/late" });
      assert.equal(
        texts(bench).join(" "),
        ".bramble:old a:new app.db:new file/x:new folder:new kept/a:old kept/app.db-wal:old kept/app.db:old " +
          "kept/file:old kept/folder/x:old kept/late:app late:new link/x:new other/x:old same:new",
      );
      assert.equal(bench.sh("find $V/* ! -user 33"), "");
    }),
  );

  it(
    "replaces only the path that a download has",
    on(async (bench) => {
      write(bench, "$V", "old", "notes photos/later");
      write(bench, "from/notes-data", "new", "photos/a photos/b");
      await copy(bench);
      assert.equal(
        texts(bench).join(" "),
        "kept/photos/later:old notes:old photos/a:new photos/b:new",
      );
    }),
  );

  it(
    "keeps the files of a server that is about to load a dump",
    on(async (bench) => {
      write(bench, "$V", "old", "pg/PG_VERSION");
      write(bench, "from/notes-data", "new", ".dump-to-load");
      await copy(bench);
      assert.deepEqual(texts(bench), [".dump-to-load:new", "kept/pg/PG_VERSION:old"]);
    }),
  );

  it(
    "sends again what has changed, and drops what has vanished",
    on(async (bench) => {
      write(bench, "from", "one", "a b/c d");
      await assert.rejects(
        send(bench, { meanwhile: "echo two >from/a; rm from/b/c" }),
        /a, b\/c changed/,
      );
      assert.equal(await copy(bench), 4);
      assert.deepEqual(texts(bench), ["a:two", "d:one"]);
    }),
  );

  it(
    "refuses what does not fit, and stops when the app takes the room",
    on(async (bench) => {
      bench.sh("mkdir from; truncate -s 31M from/a");
      await assert.rejects(send(bench), /not enough space .* needs 32\.5 MB, .* take 31\.9 MB/);
      assert.equal(bench.sh("ls -A $V; truncate -s 25M from/a"), "");
      await assert.rejects(send(bench, { afterPlan: "fallocate -l 15M $V/log" }), /nearly full/);
      assert.ok(Number(bench.sh("df -k --output=avail $V | tail -n 1; rm $V/log")) > 1600);
      assert.equal(await copy(bench), 10 * 2 ** 20);
    }),
  );

  it(
    "is left out of a backup until it is in place",
    on(async (bench) => {
      write(bench, "$V", "old", "a");
      write(bench, "from", "new", "photo");
      await send(bench);
      bench.succeeds("save");
      assert.doesNotMatch(bench.sh("restic --no-lock ls latest"), /photo|incoming/);
    }),
  );

  for (const finisher of ["job", "command"])
    it(
      `is finished by the next ${finisher} after a kill at any step, and no app starts on half of it`,
      on(async (bench) => {
        write(bench, "from", "new", "a b/c d/e");
        // Debian's BusyBox shell would run its own tools, past those that kill it.
        bench.sh("ln -sf /bin/dash tools/sh");
        let step = 0;
        for (let isKilled = true; isKilled;) {
          bench.lose();
          write(bench, "$V", "old", "a b/c");
          await send(bench);
          ({ isKilled } = bench.job("restore", { COPY }, (step += 1)));
          if (bench.starts())
            assert.match(bench.sh("grep -rh . $V/* | xargs"), /^(old old|new new new)$/);
          if (finisher === "command") await send(bench);
          bench.succeeds("restore", { COPY });
          assert.equal(texts(bench).join(" "), "a:new b/c:new d/e:new kept/a:old kept/b/c:old");
          assert.ok(bench.starts());
        }
        assert.ok(step > 10, `only ${step} steps`);
      }),
    );
});
