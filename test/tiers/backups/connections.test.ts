import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { type Bench, on, saved, sftpServer } from "./bench";

/** Puts the keeper behind a stand-in for ssh, which runs these commands. */
function servedBy(bench: Bench, commands: string): void {
  writeFileSync(bench.path("tools/ssh"), `#!/bin/bash\n${commands}`, { mode: 0o755 });
  bench.environment["RESTIC_REPOSITORY"] = `sftp:keeper:${bench.repository("a")}`;
}

describe("a server behind SSH", () => {
  for (const [does, options, notes] of [
    ["syncs gets no warning", "", /^$/],
    ["cannot sync gets one warning", "-P fsync", /^the SSH server cannot sync files.*UPS$/],
  ] as const)
    it(
      `that ${does}, and has the backup`,
      on((bench) => {
        servedBy(bench, `exec ${sftpServer} ${options}`);
        assert.match(bench.succeeds("prove").notes.join("\n"), notes);
        const files = saved(bench, "head -c 20M /dev/urandom >film");
        assert.match(bench.succeeds("save").notes.join("\n"), notes);
        bench.lose();
        bench.leave("backup/config", 500_000);
        bench.succeeds("fill");
        assert.equal(bench.files(), files);
      }),
    );

  for (const code of [0, 255])
    it(
      `that hangs up during an upload ends the job at once, if ssh exits with ${code}`,
      on((bench) => {
        servedBy(bench, `${sftpServer} < <(stdbuf -o0 /usr/bin/head -c 1M); exit ${code}`);
        bench.sh("head -c 8M /dev/urandom >$V/film");
        const began = Date.now();
        bench.fails(
          "save",
          /the backup failed: .*(connection lost|send packet|ssh command exited)/,
        );
        assert.ok(Date.now() - began < 45_000);
      }),
    );
});

function sized(...parts: Buffer[]): Buffer {
  const all = Buffer.concat([Buffer.alloc(4), ...parts]);
  all.writeUInt32BE(all.length - 4);
  return all;
}

const rename = (name: string) =>
  sized(Buffer.from([18, 0, 0, 0, 1]), sized(Buffer.from(name)), sized(Buffer.from("new")));

/** Its data looks like requests. */
const write = (size: number) => sized(Buffer.from([6]), Buffer.alloc(size, rename("data")));

const fullWrites = (count: number) => Array<Buffer>(count).fill(write(32_792));

describe("the filter of SFTP requests, during an upload", () => {
  const filter = `timeout 120 busybox ash container/fsync.sh ${sftpServer}`;

  it(
    "passes every byte on and syncs every file, however the input is cut",
    on(async (bench) => {
      const file = fc.tuple(fc.nat(150), fc.nat(32_792));
      const files = fc.array(file, { minLength: 1, maxLength: 4 });
      const property = fc.property(files, fc.integer({ min: 500, max: 70_000 }), (sizes, cut) => {
        const names = sizes.map((_, index) => `./file${index}`);
        const packets = sizes.flatMap(([count, rest], index) => [
          ...fullWrites(count),
          write(rest),
          rename(`./file${index}`),
        ]);
        writeFileSync(bench.path("input"), Buffer.concat(packets));
        const log = bench.sh(`touch ${names.join(" ")}
          dd if=input bs=${cut} status=none | ${filter} -e -l VERBOSE 2>&1 >passed; cmp input passed`);
        assert.deepEqual(log.match(/(?<=fsync ")\.\/file\d/g), names);
      });
      await fc.assert(property, {
        seed: Number(process.env["BRAMBLE_SEED"] ?? 1),
        numRuns: 12,
        endOnFailure: true,
      });
    }),
  );

  it(
    "holds back the name of a file that cannot be synced",
    on((bench) => {
      const writes = Buffer.concat(fullWrites(50));
      writeFileSync(bench.path("input"), Buffer.concat([writes, rename("missing"), writes]));
      assert.match(
        bench.sh(`! ${filter} <input 2>&1 >passed`),
        /cannot put the backup on its disk/,
      );
      assert.equal(Number(bench.sh("wc -c <passed")), writes.length);
    }),
  );

  it(
    "starts no process for each write",
    on((bench) => {
      writeFileSync(bench.path("input"), Buffer.concat(fullWrites(1000)));
      const count = `${filter} <input >passed; cmp input passed; cat /proc/sys/kernel/ns_last_pid`;
      const processes = Number(bench.sh(`unshare --pid --fork --mount-proc sh -ec '${count}'`));
      assert.ok(processes < 400, `${processes} processes`);
    }),
  );

  it(
    "fails if its buffer has no room",
    on((bench) => {
      writeFileSync(bench.path("input"), Buffer.concat(fullWrites(50)));
      const full = `mount -t tmpfs -o size=100k tmpfs /dev/shm; ! ${filter} <input 2>&1 >passed`;
      assert.match(bench.sh(`unshare --mount sh -ec '${full}'`), /cannot buffer its upload/);
    }),
  );
});
