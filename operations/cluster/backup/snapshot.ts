import { hasSnapshotCopies } from "../../../config/keepers";
import { noClusterError } from "../../lib/kubectl/noCluster";
import { recordRun } from "../../lib/records/records";
import { type HostContext, runOnHost } from "../../lib/ssh/run";
import { lookAtHosts } from "../../lib/inspect/hostStates";
import { messageOf } from "../../lib/messageOf";
import type { HostConfig } from "../../../config/schema";
import { fullStackName } from "../../lib/pulumi/stackName";

export interface SnapshotOptions extends HostContext {
  /** Only this server. Default: all servers, since any of them may be lost. */
  readonly host?: string;
}

/**
 * Takes an etcd snapshot on each server and copies it off the host if the stack has a destination.
 * A failure on one server does not stop the others.
 *
 * @returns the exit code.
 */
export async function backupSnapshot(options: SnapshotOptions): Promise<number> {
  const { access, print, host: only } = options;
  const seen = await lookAtHosts(access);
  const { states, lost } = seen;
  const running = states.filter(({ role, active }) => role === "server" && active);
  if (running.length === 0) throw await noClusterError(access, seen);
  const isWanted = ({ name }: HostConfig) => only === undefined || name === only;
  const servers = running.map(({ host }) => host).filter(isWanted);
  if (servers.length === 0) {
    const reasons = lost.map(({ reason }) => reason);
    throw new Error([`no k3s server answers on ${only ?? ""}`, ...reasons].join("\n"));
  }
  const run = { stack: access.stack, kind: "backup", directory: options.directory } as const;
  const offHost = hasSnapshotCopies(access.config);
  const args = offHost ? ["export", "--fresh", "yes"] : ["save"];
  const failures = lost
    .filter(({ host }) => host.role === "server" && isWanted(host))
    .map(({ reason }) => reason);
  const nodes = servers.map(({ name }) => name);
  await recordRun({ ...run, nodes }, async ({ phase }) => {
    for (const host of servers) {
      const call = { host, script: "k3s-snapshot.sh", args, timeoutSeconds: 3600 };
      await phase(`snapshot ${host.name}`, async () => {
        print(`${host.name}: ${(await runOnHost(access, call)).trim()}\n`);
      }).catch((error: unknown) => {
        failures.push(messageOf(error));
      });
    }
    const next = `not every server was backed up: run bramble doctor -s ${fullStackName(access.stack)}`;
    if (failures.length > 0) throw new Error([...failures, next].join("\n"));
  });
  if (!offHost) {
    print("Nothing left the hosts: set k3s.snapshots.offHost for encrypted copies elsewhere.\n");
  }
  return 0;
}
