import { runError } from "../engine/runError";
import { deleteHistory, existingData } from "./checkpoints";
import {
  asWriter,
  type Controller,
  controllersOf,
  keyOf,
  namesOf,
  readSettled,
  tagsOf,
} from "./deployed";
import { noBackupNotice } from "./forecast";
import type { GuardedRun } from "./GuardedRun";
import { lastBackup, noteRemoval } from "./lastBackup";
import { whyNoBackup } from "./plan";
import { hasStorage } from "./ProgramApps";
import { deletionSeconds, Stops } from "./Stops";
import type { Run } from "./Update";

/** Backs up the apps that a run removes, and keeps them stopped until Pulumi deletes them. */
export class Removals {
  private stops: Stops | undefined;

  constructor(private readonly guarded: GuardedRun) {}

  /** Call this before any change in the cluster: a removal also takes the rights of the backup job. */
  async run(): Promise<void> {
    const { apps, backups, outside } = this.guarded;
    const removed = apps.removed().filter(hasStorage);
    if (removed.length === 0) return;
    const names = namesOf(removed.map(({ metadata }) => metadata));
    await this.guarded.beforeChange(`${names} is not removed`, async (cluster) => {
      const why = whyNoBackup(backups);
      if (why !== undefined) await outside.announce(noBackupNotice(names, why));
      else if (!(await this.stopAndBackUp(cluster, removed))) return;
      if (outside.isPreview) return;
      await noteRemoval(cluster, removed);
      for (const { metadata } of removed)
        await deleteHistory(cluster.api, cluster.restorer, metadata.name);
    });
  }

  /**
   * Call this before Pulumi's deletions.
   *
   * @throws RunError if the restorer has started an app again: it has writes that its backup lacks.
   */
  async confirmStopped(): Promise<void> {
    await this.stops?.save().catch((error: unknown) => {
      throw runError(`no app is removed, because ${(error as Error).message}`);
    });
  }

  /** @returns false if the apps have no data in the cluster. */
  private async stopAndBackUp(cluster: Run, removed: readonly Controller[]): Promise<boolean> {
    const { stack, outside } = this.guarded;
    const isRemoved = (app: Controller) =>
      this.guarded.apps.removed().map(keyOf).includes(keyOf(app));
    const namespaces = [...stack.namespaces, ...removed.map((one) => one.metadata.namespace)];
    const { apps } = await readSettled(cluster, { ...stack, namespaces });
    const leaving = apps.filter(({ controllers }) => controllers.some(isRemoved));
    const data = existingData(leaving);
    const users = apps.filter(
      (app) => app.controllers.length > 0 && asWriter(app).data.some((one) => data.includes(one)),
    );
    if (data.length === 0) return false;
    await outside.announce(
      `backup before the removal: ${tagsOf(data)}; this stops ${namesOf(users)}`,
    );
    for (const app of removed) this.guarded.leaving.add(keyOf(app));
    if (outside.isPreview) return true;
    const stops = (this.stops = new Stops(cluster));
    await lastBackup(cluster, stops, users, data, leaving);
    await stops.start(controllersOf(users).filter((one) => !isRemoved(one)));
    stops.seconds = deletionSeconds;
    await stops.save();
    return true;
  }
}
