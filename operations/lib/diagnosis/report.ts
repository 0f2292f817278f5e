import { renderTable } from "../table";
import type { StackTargetWithIdentity } from "../pulumi/stackTarget";

/** The options of a command that prints such a report. */
export interface DoctorOptions extends StackTargetWithIdentity {
  readonly json: boolean;
  /** Also print passed checks. JSON output always includes them. */
  readonly all: boolean;
}

/** `unknown`: could not be determined, which is not a problem. */
export type State = "ok" | "warn" | "fail" | "unknown";

/** The result of one check. */
export interface Diagnosis {
  readonly id: string;
  readonly title: string;
  readonly state: State;
  /** What was found, with the measured value. */
  readonly found: string;
  /** How to fix it; set for `warn` and `fail`. */
  readonly fix?: string;
}

/** All results for a host, the cluster or an app. */
export interface Examined {
  readonly subject: string;
  readonly role?: "server" | "agent";
  readonly address?: string;
  readonly findings: readonly Diagnosis[];
}

/** 1 if a check failed; 0 if there are only warnings. */
export function exitCodeOf(examined: readonly Examined[]): number {
  return examined.some(({ findings }) => findings.some(({ state }) => state === "fail")) ? 1 : 0;
}

const words = { ok: "ok", warn: "WARN", fail: "FAIL", unknown: "?" } as const;

function heading({ subject, role, address, findings }: Examined): string {
  const count = (state: State) => findings.filter((one) => one.state === state).length;
  const problems = (["fail", "warn", "unknown"] as const)
    .filter((state) => count(state) > 0)
    .map((state) => `${count(state)} ${state === "unknown" ? "not checked" : state}`);
  const name = role === undefined ? subject : `${subject} (${role}, ${address ?? ""})`;
  return `${name}: ${[`${count("ok")} ok`, ...problems].join(", ")}\n`;
}

/**
 * Renders one section per subject: its problems with their fixes, and the number of passed checks.
 *
 * @param everything also list passed checks.
 */
export function renderExamined(examined: readonly Examined[], everything: boolean): string {
  return examined
    .map((one) => {
      const rows = one.findings
        .filter(({ state }) => everything || state === "warn" || state === "fail")
        .flatMap(({ state, title, found, fix }) => [
          [`  ${words[state]}`, title, found],
          ...(fix === undefined ? [] : [["", "", `→ ${fix}`]]),
        ]);
      return `${heading(one)}${rows.length === 0 ? "" : renderTable(rows)}`;
    })
    .join("");
}
