// The seconds from a fault to its message, and the memory of the platform, in `bramble lab up --full`.
// Usage: npm run benchmark:alerts
import { down } from "../../lab/hosts";
import { renderTable } from "../../operations/lib/table";
import { runMain } from "../../operations/lib/terminal";
import { calm, faults, toldAfter } from "../tiers/pods/support/full/faults";
import { fullLabIsUp, promql } from "../tiers/pods/support/full/lab";
import { lab } from "../tiers/pods/support/lab";

/** Faults of one round do not hide each other. */
const rounds = [
  ["an app crashes", "a disk fills", "a backup fails"],
  ["a host with Alertmanager dies"],
  ["the host of Prometheus dies"],
] as const;

async function memory(): Promise<string> {
  const used = await promql(
    'sum by (namespace, container) (container_memory_working_set_bytes{container!="",namespace!~"apps|media|kube-system"}) / 2^20',
  );
  const rows = used.map(({ metric, value }) => [
    `${metric["namespace"] ?? ""}/${metric["container"] ?? ""}`,
    Number(value[1]).toFixed(0),
  ]);
  return renderTable([["CONTAINERS", "WORKING SET (MiB)"], ...rows.sort()]);
}

runMain(async () => {
  await down(lab);
  try {
    await fullLabIsUp();
    for (const names of rounds) {
      await calm();
      const drills = names.map(async (name) => {
        const { labels, cause, fix } = await faults[name]();
        const firing = await toldAfter(cause, "firing", labels);
        const resolved = await toldAfter(fix, "resolved", labels);
        console.log(`${name}: told after ${firing} s; over ${resolved} s after the fix`);
      });
      await Promise.all(drills);
      // The programs have run for some minutes, and none has lost its host yet.
      if (names === rounds[0]) console.log(await memory());
    }
  } finally {
    await down(lab);
  }
});
