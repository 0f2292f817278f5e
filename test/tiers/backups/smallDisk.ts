import { existsSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { type Bench, on } from "./bench";
import { listing } from "./untidyVolume";

/** Lets the jobs run commands before and after each run of restic, whose arguments are `$*`. */
export function aroundRestic(bench: Bench, before = "", after = ""): void {
  const script = `#!/bin/sh
${before}
DEBUG_LOG=$TMPDIR/requests ${bench.sh("command -v restic")} "$@"; code=$?
stat -f -c %a $V >>$TMPDIR/free
${after}
exit $code`;
  writeFileSync(bench.path("tools/restic"), script, { mode: 0o755 });
}

/** A test whose volume is a folder on an ext4 of 32 MiB, which reserves no blocks for root. */
export const onExt4 = (test: (bench: Bench) => unknown) =>
  on(async (bench) => {
    bench.sh(`mkdir disk; mkfs.ext4 -q -b 4096 -m 0 -N 2000 image 32M; mount -o loop image disk
      mkdir -m 777 disk/volume; mount --bind disk/volume $V`);
    try {
      bench.leave("a", 500_000);
      aroundRestic(bench);
      await test(bench);
    } finally {
      bench.sh("umount --lazy disk");
    }
  });

/** The size of the volume's disk and what is free, in kilobytes, as `df` counts them. */
export function space(bench: Bench) {
  bench.sh("sync -f $V");
  const { blocks, bfree, bavail } = statfsSync(bench.path("backup/config"));
  return { size: 4 * (blocks - bfree + bavail), free: 4 * bavail };
}

/** Lets a file grow until the disk is that full. */
export function fillTo(bench: Bench, percent: number, file = "$V/log"): void {
  const { size, free } = space(bench);
  const kilobytes = Math.max(0, Math.floor(free - (size * (100 - percent)) / 100));
  bench.sh(percent < 100 ? `yes | head -c ${kilobytes}k >>${file}` : `! yes >>${file}`);
}

/** Of the last job, in kilobytes: the data that restic asked for, and the least that a run of it left free. */
export function costs(bench: Bench) {
  const numbers = (name: string, pattern: RegExp) => {
    const text = existsSync(bench.path(name)) ? readFileSync(bench.path(name), "latin1") : "";
    return [...text.matchAll(pattern)].map(([, number]) => Number(number));
  };
  const lengths = numbers("tmp/requests", /\tLoad\(<data\/\w+>, length (\d+)/g);
  const free = numbers("tmp/free", /(\d+)/g).map((blocks) => 4 * blocks);
  return {
    downloaded: lengths.reduce((sum, length) => sum + length, 0) / 1024,
    leastFree: Math.min(space(bench).free, ...free),
  };
}

/** The app's files with their contents, modes, owners, times and links. */
export const tree = (bench: Bench, folder = ".") => listing(bench.path(`backup/config/${folder}`));

/** The ID of the safety copy that a job has named. */
export const safetyCopyOf = ({ log }: { log: string }) => /is the backup (\w+)/.exec(log)?.[1];
