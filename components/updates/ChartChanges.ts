import { isDeepStrictEqual } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { valueOf } from "../engine/outside";
import { keyOf, releaseType } from "../engine/past";
import {
  awaitClaimJobs,
  backUpChart,
  readChart,
  type ReleaseName,
  restoreLost,
  stopsForBackup,
} from "./charts";
import { existingData } from "./checkpoints";
import { tagsOf } from "./deployed";
import { noBackupNotice } from "./forecast";
import type { GuardedRun } from "./GuardedRun";
import { whyNoBackup } from "./plan";

/**
 * The inputs that decide what Helm installs. A repair changes only the description. A rotation changes
 * only the pods' annotations, and its backup job would have a password that the server does not know yet.
 */
export async function contentOf(inputs: Readonly<Record<string, unknown>>) {
  const { chart, version, checksum, values } = (await valueOf(inputs)) ?? inputs;
  return [chart, version, checksum, { ...(values as object), podAnnotations: undefined }];
}

/** Backs up the volumes of a Helm release before it is upgraded or removed. */
export class ChartChanges {
  private readonly wanted = new Set<string | undefined>();

  constructor(private readonly guarded: GuardedRun) {}

  /** Notes a release of the program. */
  add(release: ReleaseName): void {
    this.wanted.add(keyOf({ type: releaseType, inputs: release }));
  }

  /** The releases that have left the program, and whose namespace has backups. */
  removed(): ReleaseName[] {
    const recorded = this.guarded.outside.past?.resources ?? [];
    const withJobs = recorded.flatMap(({ inputs }) =>
      inputs?.kind === "CronJob" ? inputs.metadata?.namespace : [],
    );
    return recorded.flatMap((one) => {
      const { name = "", namespace = "" } = one.inputs ?? {};
      // A release of the user's own code may be registered later.
      const isOwn = one.type === releaseType && one.urn.includes("$bramble:helm:ChartRelease$");
      const isRemoved = isOwn && keyOf(one) !== undefined && !this.wanted.has(keyOf(one));
      return isRemoved && withJobs.includes(namespace) ? { name, namespace } : [];
    });
  }

  async beforeUpgrade(release: ReleaseName, step: pulumi.ResourceHookArgs): Promise<void> {
    const { oldInputs, newInputs = {} } = step;
    if (oldInputs === undefined) return;
    if (!isDeepStrictEqual(await contentOf(oldInputs), await contentOf(newInputs)))
      await this.backUp(release, "upgrade", `${release.name} is not upgraded`);
  }

  async beforeRemoval(): Promise<void> {
    for (const release of this.removed())
      await this.backUp(release, "removal", `${release.name} is not removed`);
  }

  private backUp(release: ReleaseName, change: "upgrade" | "removal", refusal: string) {
    const { backups, outside } = this.guarded;
    const { name } = release;
    return this.guarded.beforeChange(refusal, async (cluster) => {
      const why = whyNoBackup(backups);
      if (why === undefined && !outside.isPreview) await awaitClaimJobs(cluster, release);
      const chart = await readChart(cluster, release);
      const data = existingData([chart]);
      if (data.length === 0) return;
      if (why !== undefined) return outside.announce(noBackupNotice(name, why));
      const isStopped = await stopsForBackup(cluster, chart);
      const cost = isStopped ? `; this briefly stops ${name}` : "";
      await outside.announce(`backup before the ${change} of ${name}: ${tagsOf(data)}${cost}`);
      if (outside.isPreview) return;
      // The backup would refuse a volume that has lost its data.
      await restoreLost(cluster, chart, (line) => void outside.announce(line));
      await backUpChart(cluster, chart, isStopped);
    });
  }
}
