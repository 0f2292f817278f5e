import type { Config } from "../../../config/schema";
import type { InspectedHost, Inspection } from "../inspect/inspect";
import type { Diagnosis } from "./report";
import type { HostFacts } from "../inspect/facts";

/** The result of a check. Its `fix` overrides the default fix of the check. */
export type Finding = Pick<Diagnosis, "state" | "found" | "fix">;

interface Check {
  readonly id: string;
  readonly title: string;
  readonly fix: string;
}

interface Context {
  readonly config: Config;
  /** Epoch seconds. */
  readonly now: number;
}

/** A check of each reachable host; its result is undefined if it does not apply. */
export interface HostCheck extends Check {
  readonly run: (
    facts: HostFacts,
    context: Context & Pick<InspectedHost, "host" | "requestedAt" | "answeredAt">,
  ) => Finding | undefined;
}

export interface ClusterCheck extends Check {
  /** Runs only on clusters that Bramble created. */
  readonly ownOnly?: true;
  /**
   * The check reads the cluster's objects, so its result is `unknown` while no API server answers.
   */
  readonly needsApi?: true;
  readonly run: (inspection: Inspection, context: Context) => Finding | undefined;
}

export const ok = (found: string): Finding => ({ state: "ok", found });
/** The result of a check that got no data. */
export const unknown = (found: string): Finding => ({ state: "unknown", found });
export const warn = (found: string, fix?: string): Finding => ({ state: "warn", found, fix });
export const fail = (found: string, fix?: string): Finding => ({ state: "fail", found, fix });

export function judge(
  value: number,
  limits: { readonly warn: number; readonly fail: number },
  found: string,
): Finding {
  if (value >= limits.fail) return fail(found);
  return value >= limits.warn ? warn(found) : ok(found);
}

const units = [
  ["days", 86_400],
  ["hours", 3600],
  ["minutes", 60],
] as const;

/** Formats a duration in the largest unit that gives at least 2. */
export function span(seconds: number): string {
  const unit = units.find(([, size]) => seconds >= 2 * size);
  return unit === undefined
    ? `${seconds.toFixed(seconds < 10 ? 1 : 0)} s`
    : `${Math.floor(seconds / unit[1]).toFixed(0)} ${unit[0]}`;
}

export function size(kilobytes: number): string {
  return kilobytes >= 1_000_000
    ? `${(kilobytes / 1_000_000).toFixed(1)} GB`
    : `${Math.round(kilobytes / 1000).toFixed(0)} MB`;
}

/** Joins at most `most` words and shortens the rest. */
export const listed = (words: readonly string[], most = 6): string =>
  words.length <= most
    ? words.join(", ")
    : `${words.slice(0, most).join(", ")} and ${words.length - most} more`;
