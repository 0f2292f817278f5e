import { readFile } from "node:fs/promises";
import { adopt } from "../adopt/adopt";
import { urnsBefore } from "../adopt/releases";
import { restoreApp } from "../../apps/restore";
import { withKubectl } from "../../lib/kubectl/kubectl";
import { pulumiCli, runPulumi, stackState } from "../../lib/pulumi/cli";
import { storedKeys } from "../../lib/pulumi/recoveryKey";
import { recordRun } from "../../lib/records/records";
import { ownAmong, stackRegistrations } from "../../plan/plan";
import { status } from "../status/status";
import type { RestoreCommandOptions } from "./options";
import { interruptedSnapshot, lookAtHosts } from "../../lib/inspect/hostStates";
import { ageOf, takeInventory } from "./inventory";
import { restore } from "./restore";
import { skipVariable } from "../../../components/backup/settings";
import { keyringResource } from "../../../components/keyring/Keyring";
import { apiThrough } from "../../../components/cluster/kubectl";
import { readLedger, restoredSince } from "../../../components/backup/observe";
import { recordedVersion } from "../../../components/k3s/recordedVersion";
import { requireDeployable } from "../../lib/stackFile/read";
import { keepVersion } from "../keepVersion";
import { replacedState } from "../../../components/engine/state";
import { backupNameEntry, backupNameOf } from "../../../config/stored/backupName";
import { recoveryKeyMistakes, formsOf, ownerOf } from "../../../config/stored/keyring";
import { backupsByNamespace, restorerNamespace } from "../../../components/workloads/backups";
import { confirmUnless } from "../../lib/terminal";

type Options = RestoreCommandOptions & { readonly recoveryKey: string };

/** Installs k3s on the blank hosts, without anything in the cluster. */
async function startHosts({ stack, directory }: Options): Promise<void> {
  const registrations = await stackRegistrations(stack, directory);
  const later = registrations.filter(
    // Skip the snapshot schedule: snapshots of the blank cluster would push out those to restore
    // from. Skip the keyring: the blank cluster's new keys must not get into a stack file that has
    // none yet.
    ({ type, name }) =>
      type.startsWith("kubernetes:") || name.endsWith("-snapshots") || name === keyringResource,
  );
  // Skip the resources of the user's own code. The state of this run is thrown away, so they would
  // be created twice.
  const own = await ownAmong(registrations, stack, directory);
  const urns = urnsBefore(registrations, [...later, ...own]);
  const targets = urns.flatMap((urn) => ["--target", urn]);
  await runPulumi(["up", "--stack", stack, "--yes", "--skip-preview", ...targets], directory);
}

/**
 * Chooses the snapshot: that of an interrupted restore, else the named or the newest off-host copy.
 */
async function chooseCopy(options: Options): Promise<string> {
  const { stack, directory, access, print, snapshot, recoveryKey } = options;
  const { states } = await lookAtHosts(access);
  const begun = interruptedSnapshot(states);
  if (begun !== undefined) return begun;
  const { rows, problems } = await takeInventory(access, states);
  const copies = rows.filter(({ from }) => from === "off-host");
  const keys = await storedKeys({ stack, directory, reason: "to find the stack's own copies" });
  const backupName = backupNameOf(stack, keys[backupNameEntry]);
  const owner = ownerOf(backupName, formsOf(await readFile(recoveryKey, "utf8")).open);
  // Prefer this stack's own copies, then those of format 1 and 2, whose names contain no owner.
  const newest =
    copies.find(({ name }) => name.includes(`.${owner}.`)) ??
    copies.find(({ name }) => name.split(".").length === 5) ??
    copies[0];
  const copy = snapshot === undefined ? newest : copies.find(({ name }) => name === snapshot);
  if (copy === undefined) {
    const reason = problems.join("\n") || "the destination of the backups has no such copy";
    throw new Error(`nothing was restored: ${reason}`);
  }
  for (const problem of problems) print(`warning: a newer copy may be missing: ${problem}\n`);
  print(`newest copy of the cluster: ${copy.name}, ${ageOf(copy.taken, Date.now())} old\n`);
  if (snapshot === undefined && copies[0] !== undefined && copies[0] !== copy) {
    print(
      `warning: ${copies[0].name} is newer, but of another stack or key. If this stack was renamed, see docs/runbooks/key-custody.md#rename-a-stack\n`,
    );
  }
  return copy.name;
}

/** Makes Pulumi forget what the lost hosts had. */
async function emptyState({ stack, directory }: Options): Promise<void> {
  const empty = replacedState(await stackState(stack, directory), []);
  await pulumiCli(["stack", "import", "--stack", stack], directory, {}, empty);
}

/**
 * Adopts the restored cluster into an empty state. Its Secrets have the passwords that the state
 * lacks, including the password of the apps' backups.
 */
async function adoptRestored(options: Options): Promise<void> {
  await emptyState(options);
  const { identity } = options.access;
  // The stack file may be newer than the snapshot, so `pulumi up` may change apps. Skip the backup
  // before such a change: the apps have no data yet.
  const watch = (args: readonly string[], environment = {}) =>
    runPulumi(args, options.directory, { ...environment, [skipVariable]: "true" });
  await adopt({ ...options, identity, dryRun: false, isRestored: true, watch });
}

/**
 * Restores the volumes and databases that the restorer has skipped because they were not empty: old
 * data was still there, or an app from a snapshot of format 1 or 2 has started with new data.
 * Backups since `began` could contain that data, so only older ones count. Data that has gone on
 * from its backup stays, as on a NAS or a data disk that has outlived the hosts.
 */
async function restoreRest({ stack, directory, print, access: { config } }: Options, began: Date) {
  const ledger = await withKubectl(stack, config, directory, (kubectl) =>
    readLedger(apiThrough(kubectl), restorerNamespace(config)),
  );
  const fills = [...restoredSince(ledger ?? {}, began.getTime())];
  const filled = new Map(fills.filter(([, { result }]) => result === "restored"));
  const snapshot = began.toISOString().slice(0, 19);
  return restoreApp({ stack, directory, print, yes: true, filled, snapshot });
}

/**
 * Waits up to five minutes for the apps. A timeout is no error: the status at the end lists the
 * apps that are not ready.
 */
function awaitApps({ stack, directory, access }: Options): Promise<unknown> {
  const wait = ["wait", "deployments", "--all", "--all-namespaces"];
  const ready = ["--for", "condition=Available", "--timeout", "300s"];
  return withKubectl(stack, access.config, directory, (kubectl) =>
    kubectl([...wait, ...ready]),
  ).catch(() => undefined);
}

/**
 * `bramble cluster restore --everything`: brings cluster, volumes and databases back on blank
 * hosts. After an interruption, the same command resumes.
 *
 * @returns the exit code: that of `bramble cluster status` at the end.
 */
export async function restoreEverything(options: Options): Promise<number> {
  const { stack, directory, access, print } = options;
  const [mistake] = recoveryKeyMistakes(await readFile(options.recoveryKey, "utf8"));
  if (mistake !== undefined)
    throw new Error(`${options.recoveryKey} ${mistake}: name your copy of the recovery key`);
  requireDeployable(stack, directory);
  const { states, lost } = await lookAtHosts(access);
  if (lost.length > 0) {
    const reasons = lost.map(({ reason }) => reason);
    const fix =
      "nothing was changed: every host must answer; a dead one gets state: gone in its entry";
    throw new Error([fix, ...reasons].join("\n"));
  }
  const isBegun = states.some(({ restoring }) => restoring !== undefined);
  const running = states.filter(({ data, restoring }) => data && restoring === undefined);
  const { resources } = await stackState(stack, directory);
  if (running.length > 0 && resources.length === 0) {
    const names = running.map(({ host }) => host.name).join(", ");
    throw new Error(
      `${names}: a cluster is here that Pulumi's state does not know: run bramble cluster adopt --recovery-key <file>, and then bramble apps restore if a restore was interrupted`,
    );
  }
  const nodes = access.config.hosts.map(({ name }) => name);
  const hasApps = backupsByNamespace(access.config).length > 0;
  print(`1. install k3s on ${nodes.join(", ")}
2. restore the cluster's objects from the newest copy off the hosts
3. pulumi up, which keeps the restored passwords
${hasApps ? "4. restore the volumes and databases of all apps\n" : ""}`);
  if (options.dryRun) return 0;
  const question =
    "The cluster on the hosts is replaced by the backups. Data that is newer than its backup stays.";
  if (!(await options.confirmUnless(options.yes === true)(question, stack))) return 1;
  const began = new Date();
  await recordRun({ stack, kind: "restore", nodes, directory }, async ({ phase }) => {
    keepVersion(options, recordedVersion(resources, access.config.hosts));
    if (running.length === 0 && !isBegun) await emptyState(options);
    if (!isBegun) await phase("hosts", () => startHosts(options));
    const snapshot = await chooseCopy(options);
    const recoveryKey = () => readFile(options.recoveryKey, "utf8");
    const common = {
      ...options,
      snapshot,
      without: [],
      dryRun: false,
      confirm: confirmUnless(true),
    };
    await phase("cluster", () => restore({ ...common, recoveryKey, isAllLost: true }));
    // One app with a damaged backup fails `pulumi up`. Restore the other apps before that error is
    // thrown.
    const deployed = phase("pulumi up", () => adoptRestored(options));
    await Promise.allSettled([deployed]);
    if (hasApps) await phase("apps", () => restoreRest(options, began)).finally(() => deployed);
    await deployed;
    await phase("start", () => awaitApps(options));
  });
  return status({ stack, directory, print, identity: access.identity, json: false });
}
