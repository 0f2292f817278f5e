// The script that `pulumi destroy` runs first, without the program: it stops the apps and backs
// them up. Users' states name it by its former path, which cli/moves.json leads here.
import { text } from "node:stream/consumers";
import { manualPage } from "../../config/problems/manual";
import { skipVariable } from "../backup/settings";
import { foreignApi, ownApi } from "../cluster/api";
import { otherCluster, readUid } from "../cluster/identity";
import { Unavailable } from "../cluster/patience.ts";
import { realClock } from "../cluster/waiting";
import { cancelIfRunContinues } from "../engine/cancel";
import { readSettled } from "./deployed";
import { lastBackup, notBackedUp } from "./lastBackup";
import { deletionSeconds, Stops } from "./Stops";

/** The script's standard input, as JSON. */
export interface DestroyedStack {
  readonly kubeconfig: string;
  readonly source: "k3s" | "existing";
  readonly context?: string | undefined;
  /** That of an existing cluster; see cluster/identity.ts. */
  readonly uid?: string | undefined;
  readonly restorer: string;
  readonly namespaces: readonly string[];
  /** The apps that can reach a database server or a queue. Earlier releases did not record them. */
  readonly clients?: readonly string[] | undefined;
}

/** The destroy ends for another reason than its backup. */
class Refused extends Error {}

async function main(): Promise<void> {
  const {
    kubeconfig,
    source,
    context,
    uid,
    restorer,
    namespaces,
    clients = [],
  } = JSON.parse(await text(process.stdin)) as DestroyedStack;
  const patience = { mayBeOff: true };
  const api =
    source === "k3s" ? ownApi(kubeconfig, patience) : foreignApi(kubeconfig, context, patience);
  const isSkipped = process.env[skipVariable] === "true";
  if (uid !== undefined) {
    const found = await readUid(api).catch((error: unknown) => {
      // The variable is also the way past a cluster that is lost for good.
      if (isSkipped) return uid;
      throw new Refused(
        `Nothing is destroyed, because ${(error as Error).message}\n→ if the cluster is lost for good, set ${skipVariable}=true`,
      );
    });
    const refusal = otherCluster(uid, found, context);
    if (refusal !== undefined) throw new Refused(refusal);
  }
  if (source === "existing" && (isSkipped || namespaces.length === 0)) return;
  const cluster = { api, restorer, clock: realClock, tell: console.log };
  const { apps, data } = await readSettled(cluster, { namespaces });
  const callers = apps.filter(({ name }) => clients.includes(name));
  await lastBackup(cluster, new Stops(cluster, deletionSeconds), apps, data, callers);
}

main().catch(async (error: unknown) => {
  console.error(
    error instanceof Refused ? error.message : notBackedUp("Nothing is destroyed", error),
  );
  if (error instanceof Unavailable)
    console.error(
      `→ if the cluster is lost for good, see ${manualPage("updates.md#the-backup-before-a-change")}`,
    );
  process.exitCode = 1;
  await cancelIfRunContinues();
});
