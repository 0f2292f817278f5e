import * as pulumi from "@pulumi/pulumi";
import { readinessOf } from "../cluster/ClusterProvider";
import type { Watch } from "../cluster/waiting";
import { valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import { checksum } from "../shared/checksum";
import { runJob } from "./runJobs";
import { renderProof } from "./renderJobs";
import { type AppBackupSettings, skipVariable } from "./settings";

/** A destination, and a checksum that changes with its settings and its credentials. */
export interface Access {
  readonly name: string;
  readonly checksum: string;
  /** The proof must not make one; see `Standing`. */
  readonly hasRepository?: boolean;
}

/** The users to try. Only an NFS server tells them apart: elsewhere all jobs have one login. */
function usersOf({ repository, backedUp, userId }: AppBackupSettings): number[] {
  const owners = repository.nfs ? backedUp.flatMap((one) => ("claim" in one ? one.user : [])) : [];
  return [...new Set([userId, ...owners])];
}

/** What the state keeps of a user's proof. */
const receiptOf = ({ repository, groupId }: AppBackupSettings, access: Access, user: number) =>
  checksum({
    access: access.checksum,
    location: repository.location,
    user: repository.nfs ? `${user}:${groupId}` : "",
  });

/** @param receipts what {@link prove} has last returned. */
export const unprovenUsers = (settings: AppBackupSettings, access: Access, receipts = "") =>
  usersOf(settings).filter((user) => !receipts.includes(receiptOf(settings, access, user)));

/**
 * Writes to the destination, reads and deletes, as each user that has not done so yet.
 *
 * @returns the receipts of all users, and one for the repository.
 * @throws Error with the last line of the job that has failed.
 */
export async function prove(
  watch: Watch & { readonly warn: (line: string) => void },
  settings: AppBackupSettings,
  access: Access,
  receipts = "",
): Promise<string> {
  const place = checksum({ name: access.name, location: settings.repository.location });
  for (const user of unprovenUsers(settings, access, receipts)) {
    watch.tell(`testing ${access.name} for the backups of ${settings.namespace}`);
    const job = renderProof(
      settings,
      user,
      access.hasRepository === true || receipts.includes(place),
    );
    const { result, notes } = await runJob(watch, job);
    if (result === "failed")
      throw new Error(
        `${access.name} cannot take the backups: ${notes.join("; ")}\n→ fix that, or go on without backups: ${skipVariable}=true`,
      );
    for (const note of notes) watch.warn(`${access.name}: ${note}`);
  }
  return usersOf(settings)
    .map((user) => receiptOf(settings, access, user))
    .concat(place)
    .join(" ");
}

interface ProofArgs {
  readonly settings: AppBackupSettings;
  readonly access: pulumi.Output<Access>;
  /** Resolves when the jobs may start. */
  readonly turn: Promise<unknown>;
}

/**
 * Adds the task that proves a new or changed destination for a namespace. A proof that has failed,
 * was killed or was skipped leaves no receipt, so it is due again.
 *
 * @returns a promise that resolves when Pulumi is done with the task, and rejects if the proof fails.
 */
export function addProof(name: string, args: ProofArgs, opts: pulumi.ResourceOptions) {
  const [{ settings }, readiness] = [args, readinessOf(opts)];
  const known = args.turn.then(() => valueOf(args.access));
  let receipts: string | undefined;
  const isDue = async (result: string | undefined) => {
    receipts = result;
    const access = await known;
    return access !== undefined && unprovenUsers(settings, access, receipts).length > 0;
  };
  const run = async () => {
    const [access, rollouts] = [await known, await readiness?.rollouts];
    if (access === undefined || rollouts === undefined) return undefined;
    if (readiness?.isSkipped === true || process.env[skipVariable] === "true") {
      const variable = readiness?.isSkipped === true ? "BRAMBLE_SKIP_AWAIT" : skipVariable;
      rollouts.warn(
        `${access.name} is not tested. If it is new, it gets no backups until you run pulumi up without ${variable}`,
      );
      return undefined;
    }
    await rollouts.dnsReady();
    return prove(rollouts, settings, access, receipts);
  };
  // The engine skips the task if a dependency has failed. The job would test the former credentials.
  const { parent, dependsOn } = opts;
  return valueOf(new Task(name, { isDue, run }, { parent, dependsOn }).urn);
}
