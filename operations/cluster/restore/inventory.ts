import { hasSnapshotCopies } from "../../../config/keepers";
import type { HostConfig } from "../../../config/schema";
import { renderTable } from "../../lib/table";
import { askHost, type HostAccess, problemOf } from "../../lib/ssh/run";
import type { HostState } from "../../lib/inspect/hostStates";

export interface SnapshotRow {
  /** File name on a server, or name of the off-host copy. */
  readonly name: string;
  readonly from: "local" | "off-host";
  /** The host that stores it or, for an off-host copy, one that can fetch it. */
  readonly host: HostConfig;
  readonly bytes: number;
  readonly taken: string;
  /** `sealed`: intact when written, but only the recovery key can verify the content. */
  readonly verdict: "good" | "DAMAGED" | "sealed";
}

/** Parses the output of `k3s-snapshot.sh list` for one host. */
export function readSnapshots(host: HostConfig, text: string): SnapshotRow[] {
  return text.split("\n").flatMap((line): SnapshotRow[] => {
    const [from, name = "", bytes, taken = "", verdict] = line.split(" ");
    if (from !== "local" && from !== "off-host") return [];
    if (verdict !== "good" && verdict !== "sealed" && verdict !== "DAMAGED") return [];
    return [{ name, from, host, bytes: Number(bytes), taken, verdict }];
  });
}

/**
 * Lists all snapshots, newest first: those on the servers' disks, and the off-host copies as listed
 * by the first server that can reach them.
 */
export async function takeInventory(
  access: HostAccess,
  states: readonly HostState[],
): Promise<{ rows: SnapshotRow[]; problems: string[] }> {
  const servers = states.filter(({ host }) => host.role === "server").map(({ host }) => host);
  const listOn = (host: HostConfig, ...args: string[]) =>
    askHost(access, { host, script: "k3s-snapshot.sh", args: ["list", ...args] });
  const rows: SnapshotRow[] = [];
  const problems: string[] = [];
  for (const answer of await Promise.all(servers.map((host) => listOn(host)))) {
    const problem = problemOf(answer);
    if (problem !== undefined) problems.push(problem);
    rows.push(...readSnapshots(answer.host, answer.stdout));
  }
  if (hasSnapshotCopies(access.config)) {
    for (const server of servers) {
      const answer = await listOn(server, "--off-host", "yes");
      const problem = problemOf(answer);
      if (problem === undefined) {
        const seen = readSnapshots(server, answer.stdout);
        rows.push(...seen.filter(({ from }) => from === "off-host"));
        for (const [, address = ""] of answer.stdout.matchAll(/^silent (\S+)$/gm))
          problems.push(`copies off the hosts: those on ${address} cannot be listed`);
        break;
      }
      problems.push(`copies off the hosts: ${problem}`);
    }
  }
  return { rows: rows.sort((a, b) => (a.taken < b.taken ? 1 : -1)), problems };
}

/** Formats the time since a snapshot in hours and minutes. */
export function ageOf(taken: string, now: number): string {
  const minutes = Math.max(0, Math.round((now - Date.parse(taken)) / 60_000));
  const hours = Math.floor(minutes / 60);
  return hours >= 48 ? `${Math.floor(hours / 24)} d` : `${hours} h ${minutes % 60} min`;
}

export function inventoryTable(rows: readonly SnapshotRow[], now: number): string {
  return renderTable([
    ["SNAPSHOT", "WHERE", "AGE", "KB", "STATE"],
    ...rows.map(({ name, from, host, bytes, taken, verdict }) => [
      name,
      from === "local" ? host.name : "off the hosts",
      ageOf(taken, now),
      String(Math.ceil(bytes / 1024)),
      verdict,
    ]),
  ]);
}

/**
 * Finds a snapshot by name.
 *
 * @throws Error with one line if it does not exist or is damaged.
 */
export function chooseSnapshot(rows: readonly SnapshotRow[], name: string): SnapshotRow {
  const row = rows.find((candidate) => candidate.name === name);
  if (row === undefined) {
    throw new Error(`no snapshot ${name}: run \`bramble cluster restore\` to list them`);
  }
  if (row.verdict === "DAMAGED") {
    throw new Error(
      `${name} on ${row.host.name} is damaged: choose another one from \`bramble cluster restore\``,
    );
  }
  return row;
}
