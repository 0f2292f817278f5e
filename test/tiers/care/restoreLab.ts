import { bramble } from "../support/bramble";
import { spawn, spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { inside, type LabHost, sshKeyPath, up, wipe } from "../../../lab/hosts";
import { chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { labConfig } from "../../../lab/settings";
import { passwordsOf, program, type ProgramResult } from "../support/run";
import { type Finished } from "../support/finish";
import { type ProvisioningRun, recordsOf } from "../../../operations/lib/records/records";
import { startRegistry } from "../../../lab/images/registry";
import { hostsOf } from "../support/hosts";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/** A lab of its own: three servers, and a machine that takes their copies. */
export const vaultLab = "bramble-vault";

/** The servers. */
export const servers = ["bramble-1", "bramble-2", "bramble-3"] as const;

/** The machine that takes copies; no part of the cluster. */
export const vault = "vault";

const specs = [...servers, vault].map((name, index) => ({
  name,
  address: `10.77.0.1${String(index + 1)}`,
}));

const found = new Map<string, LabHost>();

/** The last run that succeeded, with its stack. */
let deployed: { readonly wanted: Stack; readonly up: ProgramResult } | undefined;

/** Brings the cluster up on blank hosts, unless an earlier test of this slot has. */
export async function clusterUp() {
  if (deployed) return deployed;
  for (const host of await up(vaultLab, specs)) found.set(host.name, host);
  await startRegistry(vaultLab);
  const wanted = await sshDestination();
  return { wanted, up: await converge(wanted) };
}

/** Gives a server a blank disk. */
export async function blank(name: string): Promise<void> {
  found.set(name, await wipe(vaultLab, name));
}

export const { tryRoot, asRoot, when } = hostsOf(vaultLab);

/** Keys of a new SSH pair. */
function newKey(file: string): { readonly secret: string; readonly open: string } {
  rmSync(file, { force: true });
  spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
  return { secret: readFileSync(file, "utf8"), open: readFileSync(`${file}.pub`, "utf8") };
}

/** The values of a stack, and its secrets. */
export interface Stack {
  /** `k3s.snapshots.offHost`. */
  readonly offHost: object;
  readonly secrets: Readonly<Record<string, string>>;
  readonly generations?: Readonly<Record<string, number>>;
  /** `k3s.rotation`. */
  readonly rotation?: object;
}

/** A destination by SSH: an account on the vault that may do SFTP alone. */
async function sshDestination(): Promise<Stack> {
  const { secret, open } = newKey(join(labFolder(vaultLab), "copies-key"));
  await asRoot(
    vault,
    `useradd --create-home copies
     install -d -o copies -g copies -m 0700 /home/copies/.ssh /home/copies/store
     echo 'restrict,command="internal-sftp" ${open.trim()}' >/home/copies/.ssh/authorized_keys
     chown copies: /home/copies/.ssh/authorized_keys`,
  );
  const { address = "", hostKey = "" } = found.get(vault) ?? {};
  return {
    offHost: {
      ssh: { host: address, user: "copies", path: "/home/copies/store", hostKey },
      retention: 3,
    },
    secrets: { snapshotSshKey: secret },
  };
}

/** The folder in which the S3 store keeps what it was given. */
export const storeFolder = (): string => join(labFolder(vaultLab), "store");

/** A destination by S3: a small store inside the lab's network. */
export async function s3Destination(): Promise<Stack> {
  const secret = "s3cr3t-canary/of+the=store";
  const script = join(__dirname, "../support/s3.ts");
  const [file = "", ...args] = inside(vaultLab, [
    ...[process.execPath, "--import", "tsx", script, storeFolder(), "9000", "ACCESSKEY"],
  ]);
  // It ends with the slot.
  const store = spawn(file, args, { cwd: projectDirectory, stdio: ["pipe", "pipe", "inherit"] });
  store.stdin.end(`${secret}\n`);
  await new Promise((resolve) => store.stdout.once("data", resolve));
  return {
    offHost: {
      s3: { endpoint: "http://10.77.0.1:9000", bucket: "copies", prefix: "home/pi" },
      retention: 3,
    },
    secrets: { snapshotS3AccessKey: "ACCESSKEY", snapshotS3SecretKey: secret },
  };
}

const directory = (): string => join(labFolder(vaultLab), "stack");

/** Name of the stack; its file is in the lab's folder. */
export const stack = "home";

/** Runs the whole program on the servers, and leaves the stack's file for operator commands. */
export async function converge(wanted: Stack): Promise<ProgramResult> {
  const k3s = await chosenK3s();
  const there = servers.filter((name) => found.has(name));
  if (k3s.real) await prepareForRealK3s(vaultLab, there, k3s);
  const { config, secretKeys } = labConfig(
    {
      hosts: [...found.values()],
      k3s,
      workloads: "none",
    },
    sshKeyPath(vaultLab),
  );
  const usual = JSON.parse(config["bramble:k3s"] ?? "{}") as object;
  const sections = {
    cluster: { name: "home" },
    hosts: there.map((name) => ({
      ...{ name, role: "server", address: found.get(name)?.address },
      hostKey: found.get(name)?.hostKey,
      generation: wanted.generations?.[name] ?? 1,
    })),
    k3s: {
      ...{ ...usual, drainTimeout: 0, snapshots: { offHost: wanted.offHost } },
      rotation: wanted.rotation ?? {},
    },
    media: { enabled: false },
    ops: { statusPage: { enabled: false } },
  };
  const texts = Object.entries(prefixed(sections)).map(([key, value]) => [
    key,
    JSON.stringify(value),
  ]);
  const result = await program(vaultLab, {
    folder: directory(),
    stack,
    secretKeys: [...secretKeys, ...Object.keys(prefixed(wanted.secrets))],
    config: { ...config, ...prefixed(wanted.secrets), ...(Object.fromEntries(texts) as object) },
  });
  deployed = { wanted, up: result };
  return result;
}

function prefixed<T>(values: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => [`bramble:${key}`, value]),
  );
}

/** The file with the private half of the recovery key, as an operator keeps it. */
export function recoveryKeyFile({ registrations }: ProgramResult): string {
  const key = registrations.find(({ name }) => name === "recovery-key")?.outputs;
  const file = join(directory(), "recovery-key");
  rmSync(file, { force: true });
  writeFileSync(file, String(key?.["privateKeyOpenssh"]), { mode: 0o600 });
  return file;
}

/** Every random secret of the stack, and what its destination was given. */
export function secretsOf(wanted: Stack, run: ProgramResult): string[] {
  const given = Object.entries(wanted.secrets)
    .filter(([name]) => name !== "snapshotS3AccessKey")
    .map(([, value]) => value.split("\n")[2] ?? value);
  return [...passwordsOf(run), ...given];
}

/** Runs a `bramble` command inside the lab's network. */
export function command(...words: string[]): Promise<Finished> {
  return bramble(vaultLab, stack, directory(), words);
}

/** Runs a command of `bramble cluster`. */
export const operator = (...words: string[]) => command("cluster", ...words);

/** The runs that operator's commands have recorded. */
export function runs(): ProvisioningRun[] {
  return recordsOf("run", stack, directory());
}
