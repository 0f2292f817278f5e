import type { RecordOf } from "../lib/records/records";

/** The target share of checks without drift. */
const targetRate = 0.95;

/** Renders the share of checks without drift over all results. */
export function renderRate(stack: string, results: readonly RecordOf<"drift">[]): string {
  if (results.length === 0) return `${stack} has no results yet: run bramble cluster drift\n`;
  const sum = (key: "checks" | "drifted") => results.reduce((all, one) => all + one[key], 0);
  const checks = sum("checks");
  const free = checks === 0 ? 0 : (checks - sum("drifted")) / checks;
  const clean = results.filter(({ drifted, unseen }) => drifted + unseen === 0).length;
  const percent = (share: number) => `${(Math.floor(share * 1000) / 10).toFixed(1)} %`;
  return [
    `drift-free: ${percent(free)} of ${String(checks)} checks (target ${percent(targetRate)}: ${free >= targetRate ? "met" : "MISSED"})`,
    `runs: ${String(results.length)} from ${results[0]?.time ?? ""} to ${results.at(-1)?.time ?? ""}, ${String(clean)} of them without a difference`,
    "",
  ].join("\n");
}
