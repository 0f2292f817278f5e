import { z } from "zod";
import { charts } from "../../catalogue/charts";
import { compare } from "../lib/compare";
import { missingStack } from "../lib/pulumi/deployment";
import { toReachCluster, withKubectl } from "../lib/kubectl/kubectl";
import {
  logEvent,
  type LogRecord,
  readRecords,
  type RecordOf,
  silence,
} from "../lib/records/records";
import { readStackConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import { readChanges } from "./changes";
import type { StackTarget } from "../lib/pulumi/stackTarget";

/** Reads the alerts that somebody acknowledged by a silence in Alertmanager. */
async function readAcknowledgements(
  stack: string,
  directory: string,
): Promise<RecordOf<"acknowledgement">[]> {
  const config = readStackConfig(stack, directory);
  if (!config.platform.monitoring.enabled) return [];
  const { namespace, chart } = charts.kubePrometheusStack;
  const pod = [`statefulset/alertmanager-${chart}-alertmanager`, "--container", "alertmanager"];
  const ask = ["amtool", "--alertmanager.url=http://localhost:9093", "silence", "query"];
  const texts = await withKubectl(stack, config, directory, (kubectl) => {
    const query = ["exec", "--namespace", namespace, ...pod, "--", ...ask, "--output=json"];
    return Promise.all([kubectl(query), kubectl([...query, "--expired"])]);
  });
  return texts
    .flatMap((text) => z.array(silence).parse(JSON.parse(text)))
    .map(({ startsAt, endsAt, createdBy, comment, matchers }) => ({
      type: "acknowledgement",
      time: startsAt,
      operator: createdBy,
      alert: matchers.map(({ name, value }) => `${name}=${value}`).join(", "),
      until: endsAt,
      comment,
    }));
}

/** `2026-03-01 21:04`, in the time zone of the reader. */
function localTime(time: string): string {
  return new Date(time).toLocaleString("sv-SE", { dateStyle: "short", timeStyle: "short" });
}

function resultOf({ time, endedAt, outcome }: RecordOf<"change" | "run">): string {
  if (endedAt === undefined) return "running, or killed";
  const seconds = (Date.parse(endedAt) - Date.parse(time)) / 1000;
  return `${outcome} after ${seconds.toFixed(0)} s`;
}

/** Names up to three changed resources, or counts them and names the hosts. */
function changed({ diff = "", resources, nodes = [] }: RecordOf<"change">): string {
  if (resources === undefined) return "started";
  const names = diff.split("\n").filter((line) => /^[~+-]/.test(line));
  if (names.length > 0 && names.length <= 3) return names.join(", ");
  const counts = Object.entries(resources).filter(([operation]) => operation !== "same");
  const where = nodes.length > 0 ? ` on ${nodes.join(" ")}` : "";
  return counts.map(([operation, count]) => `${String(count)} ${operation}`).join(", ") + where;
}

/** What happened, and how it ended. */
function textOf(record: LogRecord): readonly [what: string, result: string] {
  switch (record.type) {
    case "change":
      return [`pulumi ${record.kind}: ${changed(record) || "no changes"}`, resultOf(record)];
    case "run":
      if (record.kind === "deletion")
        return [`deletion of what ${record.measured["app"] ?? ""} has left`, resultOf(record)];
      return [[record.kind, ...record.nodes].join(" "), resultOf(record)];
    case "drift":
      return [
        "drift check",
        `${String(record.drifted)} of ${String(record.checks)} differ${record.unseen > 0 ? "; not everything was checked" : ""}`,
      ];
    case "secrets":
      return [`secrets ${record.action}: ${record.names.join(", ")}`, record.reason];
    case "access":
      return [
        `access to ${record.to} for ${record.name} as ${record.as}`,
        `until ${localTime(record.until)}`,
      ];
    case "acknowledgement":
      return [`saw ${record.alert}: ${record.comment}`, `silent until ${localTime(record.until)}`];
    case "note":
      return [record.text, ""];
  }
}

/** Renders the records as a table, each diff below its change. */
function renderLog(records: readonly LogRecord[], withDiffs: boolean): string {
  const rows = records.map((record) => [
    localTime(record.time),
    record.operator,
    ...textOf(record),
  ]);
  const lines = renderTable([["TIME", "WHO", "WHAT", "RESULT"], ...rows])
    .trimEnd()
    .split("\n");
  const diffOf = (record: LogRecord | undefined) =>
    withDiffs && record?.type === "change" && record.diff ? record.diff.split("\n") : [];
  return lines
    .flatMap((line, index) => [line, ...diffOf(records[index - 1]).map((text) => `    ${text}`)])
    .map((line) => `${line}\n`)
    .join("");
}

export interface LogOptions extends StackTarget {
  /** How many records to show, the newest ones. */
  readonly number: number;
  readonly diff: boolean;
  readonly json: boolean;
}

/**
 * Prints what happened to a stack, newest first: changes by Pulumi, runs of Bramble's commands,
 * use of secrets, acknowledged alerts and notes.
 *
 * @returns the exit code: 1 if a source could not be read.
 */
export async function showLog(options: LogOptions): Promise<number> {
  const { stack, directory, number, diff, json, print } = options;
  const stored = readRecords(stack, directory);
  const started = stored.filter((record) => record.type === "change");
  const sources = await Promise.allSettled<LogRecord[]>([
    readChanges(stack, directory, started, number).catch((error: unknown) => {
      throw missingStack(error);
    }),
    readAcknowledgements(stack, directory),
  ]);
  const records: LogRecord[] = [
    ...stored.filter(
      (record) =>
        record.type !== "change" &&
        !(record.type === "secrets" && record.reason === toReachCluster),
    ),
    ...sources.flatMap((source) => (source.status === "fulfilled" ? source.value : [])),
  ];
  const newest = records.sort((left, right) => compare(right.time, left.time)).slice(0, number);
  print(json ? `${JSON.stringify(newest, null, 2)}\n` : renderLog(newest, diff));
  const failures = sources.filter((source) => source.status === "rejected");
  for (const message of new Set(failures.map(({ reason }) => (reason as Error).message))) {
    process.stderr.write(`NOT READ: ${message}\n`);
  }
  return failures.length > 0 ? 1 : 0;
}

export function addNote(stack: string, directory: string, text: string): void {
  logEvent({ stack, directory }, { type: "note", text });
}
