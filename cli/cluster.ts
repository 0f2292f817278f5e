import { Option } from "@commander-js/extra-typings";
import { action, command, hostCommand, hostsOf, seconds, stackCommand, targetOf } from "./command";
import { refuseOutdatedPulumi } from "../operations/lib/pulumi/version";

const kubeconfig = stackCommand(
  "kubeconfig",
  "add the cluster to your kubeconfig, or issue a certificate for somebody else",
  "cluster kubeconfig --stack production",
  "cluster kubeconfig --for guest --role view --hours 8 --file guest.yaml",
)
  .option("--file <path>", "kubeconfig to write to (default: ~/.kube/config)")
  .option("--for <name>", "issue a short-lived certificate for this person")
  .option("--role <role>", "with --for: a role from cluster.people")
  .option("--namespace <namespace>", "with --for: only in this namespace")
  .option("--hours <number>", "with --for: how long it is valid", Number, 8)
  .action(
    action(async (options) => {
      const { kubeconfigCommand } = await import("../operations/cluster/kubeconfig/command.ts");
      return kubeconfigCommand({ ...options, ...(await targetOf(options)) });
    }),
  );

const status = hostCommand(
  "status",
  "show the nodes, the age of each backup, and the apps that are not ready",
  "cluster status --stack production",
)
  .option("-j, --json", "as JSON")
  .addHelpText("after", "\nExit code: 0, 2 when a node or an app is not ready.")
  .action(
    action(async ({ identity, json = false, ...options }) => {
      const { status: run } = await import("../operations/cluster/status/status.ts");
      return run({ ...(await targetOf(options)), identity, json });
    }),
  );

const drift = hostCommand(
  "drift",
  "find where hosts and cluster differ from the stack file, such as changes made by hand",
  "cluster drift",
  "cluster drift --heal",
)
  .option("--heal", "undo the differences")
  .option("--rate", "show how often nothing differed, from earlier runs")
  .option("-j, --json", "as JSON")
  .addHelpText(
    "after",
    "\nExit code: 0, 2 when something differs, 1 when something was not checked.",
  )
  .action(
    action(async ({ heal = false, rate = false, json = false, identity, ...options }) => {
      if (heal) await refuseOutdatedPulumi();
      const { drift: run, driftRate } = await import("../operations/drift/drift.ts");
      const target = await targetOf(options);
      return rate ? driftRate(target) : run({ ...target, identity, heal, json });
    }),
  );

const rebuild = hostCommand(
  "rebuild",
  "rebuild a host on a blank disk, and measure it",
  "cluster drill rebuild pi-2",
)
  .argument("<host>")
  .option("--wipe", "wipe k3s from the disk instead of waiting for a freshly flashed one")
  .option("--within <seconds>", "how long it may take", seconds, 3600)
  .option("-y, --yes", "start without asking")
  .action(
    action(async (node, { wipe = false, within, yes = false, ...options }) => {
      const { drillOf } = await import("../operations/cluster/drill/drill.ts");
      const { rebuild: run } = await import("../operations/cluster/drill/rebuild.ts");
      await refuseOutdatedPulumi();
      const drill = drillOf(await hostsOf(options), yes);
      return run({ ...drill, node, within, disk: wipe ? "wipe" : "reflash" });
    }),
  );

const failover = hostCommand(
  "failover",
  "stop a server, and measure the outages of the API and the apps",
  "cluster drill failover pi-1",
)
  .argument("<server>")
  .addOption(
    new Option("--kind <kind>", "how it stops")
      .choices(["stop", "kill", "poweroff"] as const)
      .default("stop" as const),
  )
  .option("--watch <seconds>", "how long it stays off", seconds, 60)
  .option("-y, --yes", "start without asking")
  .action(
    action(async (server, { kind, watch, yes = false, ...options }) => {
      const { drillOf } = await import("../operations/cluster/drill/drill.ts");
      const { failover: run } = await import("../operations/cluster/drill/failover.ts");
      return run({ ...drillOf(await hostsOf(options), yes), server, kind, watchSeconds: watch });
    }),
  );

const drill = command(
  "drill",
  "practise a failure, and measure the recovery",
  "cluster drill failover pi-1",
)
  .addCommand(rebuild)
  .addCommand(failover);

const backup = hostCommand(
  "backup",
  "back up the cluster's objects now: an etcd snapshot of each server",
  "cluster backup",
)
  .option("--host <host>", "only this host")
  .action(
    action(async ({ host, ...options }) => {
      const { backupObjects, isExistingCluster } =
        await import("../operations/cluster/backup/objects.ts");
      const target = await targetOf(options);
      if (host === undefined && isExistingCluster(target)) return backupObjects(target);
      const { backupSnapshot } = await import("../operations/cluster/backup/snapshot.ts");
      return backupSnapshot({ ...(await hostsOf(options)), host });
    }),
  );

const restore = hostCommand(
  "restore",
  "bring the cluster back from an etcd snapshot; without one, list the snapshots",
  "cluster restore",
  "cluster restore etcd-snapshot-pi-1-1766000000 --dry-run",
  "cluster restore --everything --recovery-key recovery-key.txt",
)
  .argument("[snapshot]")
  .option("--on <server>", "the server that restores (default: one that has the snapshot)")
  .option("--without <hosts...>", "hosts that are dead")
  .option("--reset-only", "with --on: keep that server's own data, and make it the only member")
  .option("--everything", "on blank hosts: the cluster, then the volumes and databases of all apps")
  .option("--recovery-key <file>", "file with the recovery key (default: from the stack)")
  .option("--dry-run", "only show the steps")
  .option("-y, --yes", "start without asking")
  .addHelpText(
    "after",
    "\nOn a cluster that Bramble did not create, it creates missing objects from the newest backup.\nGive a day in place of the snapshot for an older one.",
  )
  .action(
    action(async (snapshot, flags) => {
      const { isExistingCluster, restoreObjects } =
        await import("../operations/cluster/backup/objects.ts");
      const target = await targetOf(flags);
      const { on, without, resetOnly, everything, dryRun = false, yes = false } = flags;
      if (!(on ?? without ?? resetOnly ?? everything) && isExistingCluster(target)) {
        return restoreObjects({ ...target, snapshot, dryRun, yes });
      }
      if (everything) await refuseOutdatedPulumi();
      const { restoreCommand } = await import("../operations/cluster/restore/command.ts");
      return restoreCommand({ ...flags, ...(await hostsOf(flags)), snapshot });
    }),
  );

const adopt = hostCommand(
  "adopt",
  "read a running cluster into an empty Pulumi state, for example on a new laptop",
  "cluster adopt --dry-run",
  "cluster adopt --recovery-key recovery-key.txt",
)
  .option("--recovery-key <file>", "file with the recovery key (default: a new key)")
  .option("--dry-run", "only show what can be taken over")
  .option("--state-only", "fill the state, and change no host yet")
  .action(
    action(async ({ identity, recoveryKey, dryRun = false, stateOnly, ...options }) => {
      await refuseOutdatedPulumi();
      const { adopt: run } = await import("../operations/cluster/adopt/adopt.ts");
      return run({ ...(await targetOf(options)), identity, recoveryKey, dryRun, stateOnly });
    }),
  );

const off = hostCommand(
  "off",
  "shut the hosts down in the right order",
  "cluster off --stack production",
)
  .option("--hosts-stay-on", "stop only k3s")
  .option("--force", "even when the cluster is not healthy")
  .option("-y, --yes", "start without asking")
  .action(
    action(async ({ hostsStayOn = false, force = false, yes = false, ...options }) => {
      const { powerOff } = await import("../operations/cluster/power/off.ts");
      const { confirmUnless, ...context } = await hostsOf(options);
      return powerOff({ ...context, hostsStayOn, force, confirm: confirmUnless(yes) });
    }),
  );

const on = hostCommand(
  "on",
  "start the cluster again after the hosts were switched on",
  "cluster on --stack production",
)
  .option("--patience <seconds>", "how long to wait for a majority of the servers", seconds, 900)
  .option("--grace <seconds>", "how long to wait for the other hosts", seconds, 180)
  .action(
    action(async ({ patience, grace, ...options }) => {
      const { powerOn } = await import("../operations/cluster/power/on.ts");
      const context = await hostsOf(options);
      return powerOn({ ...context, patienceSeconds: patience, graceSeconds: grace });
    }),
  );

export const cluster = command(
  "cluster",
  "check, back up, restore, stop and start the cluster",
  "cluster status",
)
  .addCommand(status)
  .addCommand(kubeconfig)
  .addCommand(drift)
  .addCommand(drill)
  .addCommand(backup)
  .addCommand(restore)
  .addCommand(adopt)
  .addCommand(off)
  .addCommand(on);
