// Moves the volumes of some apps, with one stop of those apps.
import { madeEntries } from "../updates/checkpoints";
import {
  type App,
  type Cluster,
  type Controller,
  controllerPath,
  controllersOf,
  namesOf,
  podTemplate,
} from "../updates/deployed";
import { pullOnHost } from "../updates/Pulls";
import { stoppedWithHolds, Stops } from "../updates/Stops";
import { appsIn } from "../backup/restorer/stopped.ts";
import { read } from "../cluster/api";
import { Unavailable } from "../cluster/patience.ts";
import { runError } from "../engine/runError";
import { timeoutOf } from "../cluster/waiting";
import { mounts, readClaim, release, vacate, type Volume } from "./claims";
import { claimSpecOf, Incoming } from "./incoming";
import { isLocal, type Move, namedClassAnnotation, refusalOf } from "./plan";
import { type Binding, record, settle, type Switch } from "./switches";

/** Volumes that move at once, and the apps that stop for them. */
export interface Batch {
  readonly moves: readonly Move[];
  readonly apps: readonly App[];
}

/** Turns an error into the line that names the move's key in the stack file. */
const blame = (move: Move) => (error: unknown) => {
  if (error instanceof Unavailable) throw error;
  throw runError(refusalOf(move, (error as Error).message));
};

/**
 * Lets the restorer start the apps that a killed run has stopped, or it might do that just as this
 * run stops them. If it takes longer, `Stops` takes them over.
 */
async function awaitRestorer(cluster: Cluster, apps: readonly App[]): Promise<void> {
  await timeoutOf(cluster, `waiting for the run that has stopped ${namesOf(apps)}`, async () =>
    (await stoppedWithHolds(cluster))
      .flatMap(([, one]) => appsIn(one))
      .filter(({ name }) => apps.some((app) => app.name === name))
      .map(({ name }) => ({ line: `${name} is stopped`, patience: 45 })),
  );
}

/** Does all that can be done while the apps run. Returns the copies. */
export async function prepare(cluster: Cluster, { moves, apps }: Batch): Promise<Incoming[]> {
  await awaitRestorer(cluster, apps);
  const [copies, pulled] = [[] as Incoming[], new Set<Controller>()];
  for (const move of moves) {
    const { copy, storageClass, from, wanted } = move;
    if (copy === undefined) continue;
    const incoming = new Incoming(cluster, move, copy);
    await incoming.prepare().catch(blame(move));
    copies.push(incoming);
    for (const app of isLocal(storageClass) && from !== copy.host ? controllersOf(apps) : []) {
      if (pulled.has(app) || !mounts(podTemplate(app), wanted.name)) continue;
      pulled.add(app);
      await pullOnHost(cluster, app, copy.host);
    }
  }
  return copies;
}

function nextBinding(move: Move, copied: Volume | undefined): Binding {
  const { wanted, claim, volume, storageClass } = move;
  const annotations = {
    ...claim.metadata.annotations,
    "bramble.dev/moves-with": wanted.movesWith,
    // Pulumi could never remove an annotation that this run has written.
    "bramble.dev/backup": undefined,
    [namedClassAnnotation]: wanted.storageClass,
  };
  // Only its driver can grow a volume that stays, which it does when Pulumi changes the claim.
  const size = volume && !copied && { resources: claim.spec?.resources };
  return {
    claim: {
      metadata: { ...claim.metadata, annotations },
      spec: { ...claimSpecOf(move), ...size },
    },
    volume: copied ?? volume,
    policy: storageClass.reclaimPolicy,
  };
}

/** A text that changes if anybody starts one of the apps, even for a moment. */
async function generationsOf({ api }: Cluster, apps: readonly App[]): Promise<string> {
  const live = controllersOf(apps).map((one) => read<Controller>(api, controllerPath(one)));
  return (await Promise.all(live)).map((one) => one?.metadata.generation).join();
}

/** Completes the copies, deletes the old claims, and records which volumes the new ones get. */
async function handOver(cluster: Cluster, batch: Batch, copies: readonly Incoming[], stops: Stops) {
  const stopped = await generationsOf(cluster, batch.apps);
  const confirm = async (writer?: string) => {
    await stops.save();
    if (writer === undefined && stopped === (await generationsOf(cluster, batch.apps))) return;
    const who = writer === undefined ? "an app" : `pod ${writer}`;
    throw new Error(`${who} was started after the copy had begun\n→ run this again`);
  };
  const switches: Switch[] = [];
  for (const move of batch.moves) {
    const { wanted, claim, volume } = move;
    const { name, app, pin } = wanted;
    await vacate(cluster, name, { confirm });
    if ((await readClaim(cluster.api, name))?.spec?.volumeName !== volume?.metadata.name)
      throw runError(refusalOf(move, "its claim has changed meanwhile: run this again"));
    const incoming = copies.find((one) => one.move === move);
    const backup = await incoming?.complete().catch(blame(move));
    if (backup && move.copy) await stops.save(madeEntries([[move.copy.data.tag, backup]]));
    const old = { claim, volume, policy: volume?.spec?.persistentVolumeReclaimPolicy };
    const next = nextBinding(move, await incoming?.volume());
    switches.push({ name, app, pin, time: cluster.clock.now(), old, next });
  }
  await confirm();
  for (const one of switches) {
    await record(cluster, { ...one, next: undefined });
    // No pod can start without its claim, so what is confirmed now stays true.
    await confirm(await release(cluster, one.name));
  }
  for (const one of switches) await record(cluster, one);
}

/** Stops the apps, switches their volumes, and starts them: after a failure, on the old volumes. */
export async function moveTogether(cluster: Cluster, batch: Batch, copies: readonly Incoming[]) {
  const stops = new Stops(cluster);
  const work = async () => {
    await handOver(cluster, batch, copies, stops);
    const failure = await settle(cluster);
    if (failure) throw failure;
  };
  try {
    await stops.during(batch.apps, work, {
      onFailure: () => settle(cluster).then(() => undefined),
    });
    await stops.start();
  } finally {
    stops.abandon();
  }
}
