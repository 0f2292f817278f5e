import { RunError } from "@pulumi/pulumi";
import type { Config } from "../../config/schema";
import type { GuardedStack } from "../updates/GuardedRun";
import {
  type App,
  type Cluster,
  controllersOf,
  keyOf,
  livePods,
  namesOf,
  podTemplate,
  reachable,
  readSettled,
} from "../updates/deployed";
import { awaitRelease } from "../updates/Stops";
import { outcomeOf } from "../backup/restorer/jobs.ts";
import { type Api, list } from "../cluster/api";
import { Unavailable } from "../cluster/patience.ts";
import { runError } from "../engine/runError";
import { realClock, type Watch } from "../cluster/waiting";
import type { Outside } from "../engine/outside";
import { isOfBackups } from "../backup/restorer/jobs.ts";
import { hasEnded, holdersOf, mounts, type Volume, volumesPath } from "./claims";
import { abandonedCopies, discard, type Incoming } from "./incoming";
import { isOutdated, lostVolumes, reportLoss } from "./lostNfs";
import { type Batch, moveTogether, prepare } from "./moveTogether";
import { changesClaim, type Move, planMoves, refusalOf } from "./plan";
import { placeClaims } from "./rebind";
import { lostClaims, Recovery } from "./Recovery";
import { checkScheduling } from "./scheduling";
import { findSuspects, isRestored, type Suspect } from "./suspects";
import { close, openSwitches, settle } from "./switches";
import { type WantedVolume, wantedVolumes } from "./wanted";

/**
 * Before any app changes, this gives each claim its newest data, and moves the volumes of the user's
 * apps to where the stack file wants them.
 */
export class VolumeMoves {
  private readonly cluster: Cluster;

  /** @param isFirst no earlier cluster of this stack can have left data. */
  constructor(
    private readonly outside: Pick<Outside, "announce" | "isPreview">,
    private readonly config: Config,
    private readonly stack: GuardedStack,
    watch: Watch,
    private readonly isFirst = false,
  ) {
    this.cluster = { ...watch, restorer: stack.restorer };
  }

  /** Whether {@link run} has work, and the claims that get another class or access mode in it. */
  async survey(): Promise<{ isDue: boolean; replaced: string[] }> {
    const { cluster, config } = this;
    const { api } = cluster;
    const suspects = await findSuspects(cluster, config, this.isFirst);
    const { moves, errors, unplaced } = await movesIn(config, api, suspects);
    const [open, abandoned] = [await openSwitches(api), await abandonedCopies(api, moves)];
    const work = [...suspects, ...moves, ...errors, ...unplaced, ...open, ...abandoned];
    const changed = [...moves, ...suspects].flatMap(({ wanted, claim, volume }) =>
      claim && changesClaim({ wanted, claim, volume }) ? claim : [],
    );
    const replaced = [...open.map(({ old }) => old.claim), ...changed].map(keyOf);
    const hasLost = (await list<Volume>(api, volumesPath)).some(await lostVolumes(config, api));
    return { isDue: work.length > 0 || hasLost || (await isRestored(api)), replaced };
  }

  /** In a preview, this only says what it would do. */
  async run(): Promise<void> {
    const { cluster, config, outside } = this;
    const wasRestored = await isRestored(cluster.api);
    await this.resume(wasRestored);
    const suspects = await findSuspects(cluster, config, this.isFirst);
    await new Recovery(outside, config, cluster).run(suspects).catch((error: unknown) => {
      if (RunError.isInstance(error)) throw error;
      throw runError(
        `the recovery of the volumes has failed, and no file is deleted: ${(error as Error).message}`,
      );
    });
    const undecided = outside.isPreview ? suspects : [];
    const { moves, errors, unplaced } = await movesIn(config, cluster.api, undecided);
    if (errors.length > 0) throw runError(errors.join("\n"));
    if (!outside.isPreview) await placeClaims(cluster, config, unplaced);
    // A copy that a snapshot knows as unfinished may have been finished and renamed since.
    const continued = wasRestored ? [] : moves;
    for (const one of outside.isPreview ? [] : await abandonedCopies(cluster.api, continued))
      await discard(cluster, one).catch(this.warning(`the unfinished copy ${one.name} stays`));
    const batches = await this.batchesOf(moves);
    for (const batch of batches) await this.announce(batch);
    if (outside.isPreview) return;
    // No app stops before all volumes are known to fit.
    const copies: Incoming[] = [];
    for (const batch of batches) {
      await awaitRelease(cluster, this.stack, batch.apps, false);
      copies.push(...(await prepare(cluster, batch)));
    }
    for (const batch of batches) await this.move(batch, copies);
  }

  private async resume(wasRestored: boolean): Promise<void> {
    const { cluster, outside } = this;
    for (const { name } of await openSwitches(cluster.api))
      await outside.announce(`the move of ${name} was interrupted, and this run ends it`);
    if (outside.isPreview) return;
    const failure = await settle(cluster);
    if (failure) await this.warning("the interrupted move is taken back")(failure);
    await this.closeSwitches(wasRestored);
  }

  private async move(batch: Batch, copies: readonly Incoming[]): Promise<void> {
    await moveTogether(this.cluster, batch, copies).catch((error: unknown) => {
      if (RunError.isInstance(error)) throw error;
      const names = namesOf(batch.moves.map(({ wanted }) => wanted));
      throw runError(
        `the move of ${names} has failed, and all its data is kept: ${(error as Error).message}`,
      );
    });
    await this.closeSwitches();
    for (const { wanted, from, to, copy } of batch.moves) {
      const { name, app } = wanted;
      const line = `the volume ${name} has moved to ${to}. Its old copy stays on ${from}; to delete that: bramble apps delete ${app}`;
      if (copy) await this.outside.announce(line, "info");
    }
  }

  /**
   * The apps run by now, so a failure does not end the run.
   *
   * @param isStale the records are from a snapshot, so their old folders may have the newest data.
   */
  private async closeSwitches(isStale = false): Promise<void> {
    const isOnLostNfs = await lostVolumes(this.config, this.cluster.api);
    for (const one of await openSwitches(this.cluster.api)) {
      const isLost = one.isLost === true || isStale || isOnLostNfs(one.old.volume);
      await close(this.cluster, { ...one, isLost }).catch(
        this.warning(`the next run has to put the old copy of ${one.name} aside`),
      );
    }
  }

  private warning(what: string) {
    return (error: unknown) =>
      error instanceof Unavailable
        ? Promise.reject(error)
        : this.outside.announce(`${what}: ${(error as Error).message}`);
  }

  /** Groups the moves that stop the same apps: those that mount a volume, and a server's clients. */
  private async batchesOf(moves: readonly Move[]): Promise<Batch[]> {
    if (moves.length === 0) return [];
    const { apps, awaited } = await readSettled(this.cluster, this.stack);
    const usersOf = ({ wanted, claim }: Move) => {
      const near = apps.filter(({ namespace }) => namespace === claim.metadata.namespace);
      const isMounted = ({ controllers }: App) =>
        controllers.some((one) => mounts(podTemplate(one), wanted.name));
      const names = near.filter(isMounted).map(({ name }) => name);
      return near.filter(
        ({ name, servers, controllers }) =>
          controllers.length > 0 && [name, ...servers].some((one) => names.includes(one)),
      );
    };
    const linkedTo = (move: Move) =>
      moves.filter((other) => usersOf(other).some((app) => usersOf(move).includes(app)));
    const batches: Batch[] = [];
    for (const move of moves) {
      const obstacle = await this.obstacleOf(move, usersOf(move), awaited);
      if (obstacle !== undefined) throw runError(refusalOf(move, obstacle));
      if (batches.some((batch) => batch.moves.includes(move))) continue;
      const together = [move, ...reachable(move, linkedTo)];
      batches.push({ moves: together, apps: [...new Set(together.flatMap(usersOf))] });
    }
    return batches;
  }

  private async obstacleOf(move: Move, users: readonly App[], awaited: readonly string[]) {
    const [{ api }, { name }] = [this.cluster, move.wanted];
    if (move.copy && isOutdated(this.config, move.storageClass))
      return "the new NFS server is not set up yet: set it as it was for one run";
    if (move.copy && awaited.includes(move.copy.data.tag))
      return "it waits for its data: set it as it was until its app runs";
    if (!this.outside.isPreview && (await openSwitches(api)).some((one) => one.name === name))
      return "the old copy from its last move is not put aside yet: fix that first";
    const holders = await holdersOf(api, name);
    const own = await Promise.all(controllersOf(users).map((one) => livePods(api, one)));
    const other = holders.find(
      (pod) =>
        !(hasEnded(pod) || isOfBackups(pod) || pod.metadata.deletionTimestamp) &&
        !own.flat().some(({ metadata }) => metadata.uid === pod.metadata.uid),
    );
    return other && `pod ${other.metadata.name} uses it too: stop what runs that pod, and repeat`;
  }

  private async announce({ moves, apps }: Batch): Promise<void> {
    const cost = apps.length > 0 ? `this stops ${namesOf(apps)}` : "no app stops";
    for (const { wanted, from, to, copy } of moves) {
      const size = [wanted.size, ...(await savedSize(this.cluster.api, wanted.name))].join(", ");
      const what = copy ? `moves from ${from} to ${to}` : `gets the class ${to}, without a copy`;
      await this.outside.announce(`the volume ${wanted.name} (${size}) ${what}; ${cost}`);
    }
    const delivered = apps.filter(({ application }) => application !== undefined);
    if (delivered.length > 0 && moves.some(({ wanted }) => wanted.pin))
      await this.outside.announce(
        `Argo CD keeps the \`node\` that Git has for ${namesOf(delivered)}: commit the output of \`bramble gitops render\` with this move`,
      );
  }
}

/**
 * The moves that the stack file asks for, a line for each that cannot be done, and the new volumes
 * that have to be made on a certain host.
 *
 * @param suspects the claims that `Recovery` has yet to look at. Their place may change.
 */
async function movesIn(config: Config, api: Api, suspects: readonly Suspect[]) {
  const gone = config.hosts.flatMap(({ name, state }) => (state === "gone" ? name : []));
  const switching = (await openSwitches(api)).map(({ name }) => name);
  const isOpen = ({ name }: WantedVolume) =>
    suspects.some(({ why, wanted }) => wanted.name === name && (why === "stale" || why === "lost"));
  const known = wantedVolumes(config).filter((one) => !isOpen(one));
  const { moves, errors } = await planMoves(api, known, gone, switching);
  const { conflicts, unplaced } = await checkScheduling(api, config, known, moves);
  return { moves, errors: [...errors, ...conflicts], unplaced };
}

/** A line for each thing that the stack file asks of the volumes, and that cannot be done. */
export async function refusedMoves(config: Config, api: Api, clock = realClock): Promise<string[]> {
  const suspects = await findSuspects({ api, clock }, config, false);
  const { errors } = await reportLoss({ api, clock }, config, lostClaims(suspects));
  return [...errors, ...(await movesIn(config, api, suspects)).errors];
}

/** A preview starts no Job that could measure a volume, so it asks the pod of the last backup. */
async function savedSize(api: Api, claim: string): Promise<string[]> {
  return (await holdersOf(api, claim))
    .filter((pod) => isOfBackups(pod) && hasEnded(pod))
    .sort((a, b) =>
      (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? ""),
    )
    .flatMap((pod) => (outcomeOf(pod) as { readonly bytes?: number }).bytes ?? [])
    .slice(-1)
    .map((bytes) =>
      bytes < 2 ** 30 ? `${Math.ceil(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`,
    )
    .map((size) => `with ${size} used at its last backup`);
}
