import { rmSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { down, type LabHost, sshKeyPath, up, wipe } from "../../../lab/hosts";
import { startRegistry } from "../../../lab/images/registry";
import { type ChosenK3s, chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { labConfig } from "../../../lab/settings";
import type { InProcessConfig } from "../../../operations/lib/stackFile/read";
import { type Hooks, program, type ProgramResult } from "../support/run";
import { hostsOf } from "../support/hosts";

/** The lab that all tests of this tier share. */
export const lab = "bramble-test";

/** Three servers and an agent that plays a Pi make the cluster; the fifth host is for bad days. */
export const clusterNames = ["bramble-1", "bramble-2", "bramble-3", "bramble-4"] as const;

/** The host that bad days happen to: it belongs to no cluster but one of its own. */
export const spare = "bramble-5";

const specs = [...clusterNames, spare].map((name) => ({
  name,
  address: addressOf(name),
  ...(name === "bramble-4" ? { pi: true } : {}),
  // Sparse: it takes no more room than what is written.
  ...(name === spare ? { diskMb: 6000 } : {}),
}));

/** The address of a host of the lab. */
export function addressOf(name: string): string {
  return `10.77.0.1${name.slice(-1)}`;
}

const found = new Map<string, LabHost>();

async function freshLab(): Promise<void> {
  await down(lab);
  for (const host of await up(lab, specs)) found.set(host.name, host);
  await startRegistry(lab);
}

let fresh: Promise<void> | undefined;

/** Brings the lab up with blank hosts, once in a run of this tier. */
export function labUp(): Promise<void> {
  fresh ??= freshLab();
  return fresh;
}

/** Gives hosts blank disks, whatever the tests before have left on them. */
export async function blank(...names: readonly string[]): Promise<void> {
  if (fresh === undefined) return labUp();
  await fresh;
  await Promise.all(names.map(async (name) => found.set(name, await wipe(lab, name))));
}

/** What a stack says of one of its hosts. */
export type HostRow = Readonly<Record<string, unknown>> & {
  readonly name: string;
  readonly role: "server" | "agent";
};

/** The row of a host with its pinned key. */
export function row(name: string, more: Readonly<Record<string, unknown>> = {}): HostRow {
  const role = name === "bramble-4" ? "agent" : "server";
  return { name, address: addressOf(name), hostKey: found.get(name)?.hostKey, role, ...more };
}

/** The k3s under test: that of BRAMBLE_K3S_DIRECTORY, else its stand-in. */
export function testedK3s(): Promise<ChosenK3s> {
  return chosenK3s();
}

/** What one run of the program is told. */
export interface StackOptions {
  /** Which stack: each has tokens and an identity of its own. */
  readonly stack: string;
  readonly hosts: readonly HostRow[];
  /** Values of `bramble:k3s` in place of the usual ones. */
  readonly k3s?: Readonly<Record<string, unknown>>;
  readonly dialAttempts?: number;
  readonly again?: boolean;
  /** The stack's values instead of all the others. */
  readonly values?: Readonly<Record<string, unknown>>;
}

/** The folder in which a stack keeps its state. */
export function stackFolder(stack: string): string {
  return join(labFolder(lab), stack);
}

async function stackConfig({ hosts, k3s, values }: StackOptions): Promise<InProcessConfig> {
  const { version, directory, sha256 } = await testedK3s();
  const { config, secretKeys } = labConfig(
    {
      hosts: [...found.values()],
      k3s: { version, directory, ...(sha256 === undefined ? {} : { sha256 }) },
      workloads: "none",
    },
    sshKeyPath(lab),
  );
  if (values !== undefined) {
    const texts = Object.entries(values).map(([key, value]) => [
      `bramble:${key}`,
      JSON.stringify(value),
    ]);
    const key = { "bramble:sshPrivateKey": config["bramble:sshPrivateKey"] ?? "" };
    return { secretKeys, config: { ...key, ...(Object.fromEntries(texts) as object) } };
  }
  const usual = JSON.parse(config["bramble:k3s"] ?? "{}") as object;
  return {
    secretKeys,
    config: {
      ...config,
      "bramble:hosts": JSON.stringify(hosts),
      "bramble:k3s": JSON.stringify({ ...usual, ...k3s }),
    },
  };
}

/** A real k3s needs a word of the lab's own on each host; a wipe takes it along. */
async function makeFit(hosts: readonly HostRow[]): Promise<void> {
  const k3s = await testedK3s();
  if (!k3s.real) return;
  // A host that is away or refused is what the test is about.
  await Promise.allSettled(hosts.map(({ name }) => prepareForRealK3s(lab, [name], k3s)));
}

/** Drops a stack's state, as if it had never been deployed. */
export function forget(stack: string): void {
  rmSync(stackFolder(stack), { recursive: true, force: true });
}

/** Runs `pulumi up` for a stack on the lab's hosts, without workloads. */
export async function converge(options: StackOptions, hooks: Hooks = {}): Promise<ProgramResult> {
  await labUp();
  await makeFit(options.hosts);
  const { stack, dialAttempts, again } = options;
  return program(
    lab,
    { ...(await stackConfig(options)), folder: stackFolder(stack), dialAttempts, again },
    hooks,
  );
}

export const { tryOn, asRoot, when } = hostsOf(lab);
