import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { down, type LabHost, sshKeyPath, up } from "../../../lab/hosts";
import { chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { labConfig } from "../../../lab/settings";
import { program, type ProgramResult } from "../support/run";
import { startRegistry } from "../../../lab/images/registry";
import { hostsOf } from "../support/hosts";

/** A lab of its own: its hosts are switched off and on as a whole. */
export const powerLab = "bramble-power";

/** The stack on it. */
export const stack = "home";

/** The servers, in the order of the configuration. */
export const servers = ["power-1", "power-2", "power-3"] as const;

/** A host that only some tests add. */
export const agent = "power-4";

const specs = [...servers, agent].map((name, index) => ({
  name,
  address: `10.77.0.${index + 21}`,
}));

let found: readonly LabHost[] = [];

/** Brings hosts up blank. Default: the servers. */
export async function powerLabUp(names: readonly string[] = servers): Promise<void> {
  await down(powerLab);
  found = await up(
    powerLab,
    specs.filter(({ name }) => names.includes(name)),
  );
  // With a pod that runs, hosts have containers to stop.
  await startRegistry(powerLab);
  const k3s = await chosenK3s();
  if (k3s.real) await prepareForRealK3s(powerLab, names, k3s);
}

/** Ends the lab. */
export function powerLabDown(): Promise<void> {
  return down(powerLab);
}

function directory(): string {
  return join(labFolder(powerLab), "stack");
}

async function stackConfig(more: Readonly<Record<string, object>> = {}) {
  const release = await chosenK3s();
  const { config, secretKeys } = labConfig(
    {
      hosts: [...found],
      k3s: release,
      workloads: "none",
    },
    sshKeyPath(powerLab),
  );
  const k3s = JSON.parse(config["bramble:k3s"] ?? "{}") as object;
  const sections = {
    cluster: { name: stack },
    hosts: found.map(({ name, address, hostKey }) => {
      const role = name === agent ? "agent" : "server";
      return { name, address, hostKey, role };
    }),
    k3s: { ...k3s, drainTimeout: 0 },
    media: { enabled: false },
    ops: { statusPage: { enabled: false } },
    platform: JSON.parse(config["bramble:platform"] ?? "{}") as object,
    ...more,
  };
  const keyed = Object.entries(sections).map(([key, value]) => [`bramble:${key}`, value] as const);
  const texts = keyed.map(([key, value]) => [key, JSON.stringify(value)] as const);
  return { config: { ...config, ...Object.fromEntries(texts) }, secretKeys };
}

/** Runs the whole program, less platform and media, with more sections of the stack file. */
export async function converge(
  more: Readonly<Record<string, object>> = {},
): Promise<ProgramResult> {
  return program(powerLab, { ...(await stackConfig(more)), folder: directory() });
}

export const { asRoot } = hostsOf(powerLab);
