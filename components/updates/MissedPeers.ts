import { containersOf, type Pod } from "../cluster/rollout/pods";
import { allowedSeconds } from "../cluster/rollout/startup";
import type { Watch } from "../cluster/waiting";
import type { Group } from "./Group";
import type { Member } from "./ProgramApps";

/** How programs say that a host does not answer. */
const noAnswer =
  /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|connection ?(refused|error|failed)|getaddrinfo|(no such|unknown) ?host|host not found|bad address|service not known|name resolution|unreachable|fetch failed|(not|n't|to) (resolve|reach|connect)/i;

/** After this many seconds, a new version that is not ready may be waiting for a stopped app. */
const silentSeconds = 60;

/** The words of a log line, without those in paths. */
const wordsIn = (line: string): string[] =>
  line.replaceAll(/(?<![/\w:])\/(?!\/)\S*/g, "").split(/[^\w-]+/);

/**
 * Watches a new version for signs that it cannot start without an app that is kept stopped. A stack
 * file need not name all that an app calls in its network.
 */
export class MissedPeers {
  private runsSince: number | undefined;
  /** The containers' logs that have been read, each once for an end or for ten seconds of running. */
  private readonly seen = new Set<string>();

  constructor(
    private readonly watch: Watch,
    private readonly group: Group,
    private readonly app: Member,
  ) {}

  /** Those of the stopped apps that the new version seems to miss. */
  async among(stopped: readonly Member[], pod: Pod): Promise<Member[]> {
    const peers = stopped.filter(({ name }) => this.app.reaches.includes(name));
    const containers = containersOf(pod).filter(
      ({ name, ready, state, last }) =>
        !name.startsWith("await-") && !ready && (state.running ?? last),
    );
    if (peers.length === 0 || containers.length === 0) return [];
    const now = this.watch.clock.now();
    // An app that has crashed is not waiting.
    const hasEnded = containers.some(({ last }) => last);
    const seconds = (now - (this.runsSince ??= now)) / 1000;
    const half = allowedSeconds(pod.spec) / 2 || silentSeconds;
    const missed = peers.filter(
      (peer) =>
        !hasEnded && seconds >= (this.isUnlikely(peer) ? half : Math.min(half, silentSeconds)),
    );
    for (const { name, state, restartCount } of containers) {
      const moment = [name, restartCount, state.running && Math.floor(seconds / 10)].join();
      if (this.seen.has(moment)) continue;
      this.seen.add(moment);
      const path = `/api/v1/namespaces/${pod.metadata?.namespace ?? ""}/pods/${pod.metadata?.name ?? ""}`;
      const log = await this.watch
        .api(`${path}/log?container=${name}&tailLines=50&limitBytes=20000`)
        // A log that cannot be read rules nothing out, just like an empty one.
        .catch(() => undefined);
      const lines = (log ?? "").split("\n").filter((line) => line.trim() !== "");
      // After the first crash, the container restarts at once, and its new log may still be empty.
      const isUnexplained = lines.length === 0 && !state.running && restartCount > 0;
      missed.push(
        ...peers.filter((peer) =>
          isUnexplained
            ? !this.isUnlikely(peer)
            : lines.some((line) => this.pointsAt(line, peer, !state.running)),
        ),
      );
    }
    return [...new Set(missed)];
  }

  /** An app rarely needs its own workers or callers, and starting them gives the undo up. */
  private isUnlikely({ name, role, calls }: Member): boolean {
    return (
      !this.app.calls.includes(name) &&
      (role === "worker" || role === "proxy" || calls.includes(this.app.name))
    );
  }

  private pointsAt(line: string, peer: Member, hasEnded: boolean): boolean {
    const words = wordsIn(line);
    const names = ({ name, aliases = [] }: Member) =>
      [name, ...aliases].some((one) => words.includes(one));
    if (names(peer) && (noAnswer.test(line) || /waiting for/i.test(line))) return true;
    if (!hasEnded || this.isUnlikely(peer)) return false;
    return names(peer) || (noAnswer.test(line) && !this.group.servers.some(names));
  }
}
