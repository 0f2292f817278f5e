import { setTimeout as sleep } from "node:timers/promises";
import { renewableOption } from "../../../components/k3s/volumeOptions";
import type { HostConfig } from "../../../config/schema";
import { pinEdits } from "../../hosts/pins";
import {
  fingerprint,
  formatHostKey,
  type HostKey,
  parseHostKey,
  sameKey,
} from "../../lib/ssh/hostKeys";
import { requireCluster } from "../../lib/kubectl/kubectl";
import { scanKeys } from "../../lib/ssh/scanKeys";
import { type HostAccess, runOnHost } from "../../lib/ssh/run";
import { readStackConfig } from "../../lib/stackFile/read";
import { editStackFile } from "../../lib/stackFile/edit";
import {
  awaitRecovery,
  type ClusterState,
  type DrillOptions,
  drillScript,
  losses,
  otherServer,
  presentHost,
  readRunningCluster,
  recordDrill,
  withDrillScript,
} from "./drill";
import { type ClusterWatch, outageSeconds, outageTable, watchCluster } from "./outages";

export interface RebuildOptions extends DrillOptions {
  readonly node: string;
  /** `reflash`: the disk is flashed by hand; `wipe`: a script removes k3s and Bramble's state. */
  readonly disk: "reflash" | "wipe";
  /** Time limit for the whole drill, in seconds. */
  readonly within: number;
}

/** Maximum API downtime, in seconds. */
export const apiWithin = 20;

const flashPatience = 3600;

/** Asks another server whether the cluster can lose this node. */
async function requireSpare({ access }: RebuildOptions, host: HostConfig, before: ClusterState) {
  const args = ["may-forget", "--node", host.name];
  await runOnHost(access, { host: otherServer(before, host.name), script: "k3s-node.sh", args });
}

/** Waits until the host has a new host key, and pins it. */
async function pinNewKey(
  options: RebuildOptions,
  host: HostConfig,
  old: readonly HostKey[],
): Promise<void> {
  const { stack, directory, config, access, confirm, print } = options;
  const deadline = Date.now() + flashPatience * 1000;
  for (;;) {
    const keys = await scanKeys(config, host, access.identity);
    const key = keys.find(({ type }) => type === old[0]?.type) ?? keys[0];
    if (key !== undefined && !keys.some((one) => old.some((was) => sameKey(one, was)))) {
      print(`${host.name} has the new key ${fingerprint(key)}\n`);
      const question = "Compare it on the host: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub.";
      if (!(await confirm(question, "yes"))) {
        throw new Error(
          `the new key was not pinned: bramble hosts trust --replace ${host.name}, then pulumi up`,
        );
      }
      const pins = new Map([[host.name, formatHostKey(key)]]);
      editStackFile(stack, pinEdits(readStackConfig(stack, directory), pins), directory);
      return;
    }
    if (Date.now() > deadline) {
      throw new Error(`${host.name} had no new host key in ${flashPatience / 60} minutes`);
    }
    await sleep(1000);
  }
}

/** SSH access with the new host key from the stack file. */
function accessNow({ access, stack, directory }: RebuildOptions): HostAccess {
  return { ...access, config: readStackConfig(stack, directory) };
}

async function rebuildNode(
  options: RebuildOptions,
  host: HostConfig,
  before: ClusterState,
  phase: <T>(name: string, work: () => Promise<T>) => Promise<T>,
): Promise<ClusterState> {
  const { stack, directory, config, engine, atHost, print } = options;
  const access = withDrillScript(options.access);
  const other = otherServer(before, host.name);
  const drain = { host: other, script: drillScript, args: ["drain", "--node", host.name] };
  await phase("drain", () => runOnHost(access, drain));
  const args = ["evacuate", "--node", host.name, ...renewableOption];
  const move = { host: other, script: "k3s-node.sh", args };
  await phase("move volumes", () =>
    runOnHost(access, { ...move, timeoutSeconds: 86_400 }).then(print),
  );
  // Raise the generation before the disk is erased, so that the next `pulumi up` sets the host up
  // again even if this drill is interrupted.
  const row = `hosts.${config.hosts.indexOf(host)}`;
  editStackFile(stack, { [`${row}.generation`]: host.generation + 1 }, directory);
  await phase("fresh disk", async () => {
    if (options.disk === "wipe") {
      await runOnHost(access, { host, script: drillScript, args: ["wipe"] });
    } else {
      const pinned = host.hostKey === undefined ? [] : [parseHostKey(host.hostKey)];
      const old = [...pinned, ...(await scanKeys(config, host, access.identity))];
      await atHost("reflash", host);
      await pinNewKey(options, host, old);
    }
  });
  await phase("pulumi up", () => engine.up());
  return phase("recovery", () => awaitRecovery(accessNow(options), before, print));
}

/**
 * Rebuilds one node of a running cluster on a blank disk and measures the time.
 *
 * @returns the exit code: 1 if something was lost or a target was missed.
 * @throws Error with one line per reason if the drill cannot start.
 */
export async function rebuild(options: RebuildOptions): Promise<number> {
  const { node, confirm, within } = options;
  const host = presentHost(options, node);
  // Check now that `pulumi up` can run. A missing passphrase must not show only after the disk is
  // wiped.
  await requireCluster(options.stack, options.directory);
  return recordDrill(options, "rebuild", [node], async ({ phase }) => {
    const before = await phase("inspect", () => readRunningCluster(options.access));
    await phase("check", () => requireSpare(options, host, before));
    const gone = options.disk === "wipe" ? "k3s and Bramble's state" : "everything on its disk";
    if (!(await confirm(`${node} loses ${gone}.`, node))) throw new Error("no changes made");
    const began = Date.now();
    const watching: ClusterWatch = await watchCluster(options, before, node);
    let after: ClusterState;
    try {
      after = await rebuildNode(options, host, before, phase);
    } finally {
      await watching.end();
    }
    const seconds = (Date.now() - began) / 1000;
    return {
      targets: [
        { name: "rebuildSeconds", measured: seconds, within },
        {
          name: "apiAwaySeconds",
          measured: outageSeconds(watching.apiOutages()),
          within: apiWithin,
        },
      ],
      losses: losses(before, after),
      tables: [outageTable(watching)],
    };
  });
}
