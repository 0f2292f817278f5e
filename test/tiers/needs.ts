// What tests need of their machine. A tier checks it before it runs, and test/workflows.test.ts
// checks that GitHub's workflows provide it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { alertToolsTrouble } from "../../lab/alertTools";
import { hostPackages, onPath, requirements } from "../../lab/hosts";
import { standinRequirements } from "../../lab/standin";
import { projectDirectory } from "../../operations/lib/ownPackage";
import { sftpServer } from "./backups/bench";

export interface Need {
  /** What meets it: Debian packages, programs from elsewhere, `root`, or Git's `history`. */
  readonly metBy: readonly string[];
  /** Why it is not met here, in one line with the fix; undefined if it is. */
  readonly trouble: () => string | undefined;
}

const need = (name: string, isMet: () => boolean, fix = `install ${name}`): Need => ({
  metBy: [name],
  trouble: () => (isMet() ? undefined : fix),
});

export const program = (name: string, from = name): Need => need(from, () => onPath(name));

export const labHosts: Need = { metBy: ["root", ...hostPackages], trouble: requirements };
export const labPrograms: Need = { metBy: ["micromamba", "go"], trouble: standinRequirements };
export const alertPrograms: Need = { metBy: ["go"], trouble: alertToolsTrouble };
export const micromamba = program("micromamba");
export const sftp = need("openssh-sftp-server", () => existsSync(sftpServer));

export const mounts = need(
  "root",
  () => process.platform === "linux" && process.getuid?.() === 0,
  "it mounts small disks: run it as root on Linux",
);

const firstRelease = "2ccd8a2";

export const history = need(
  "history",
  () => spawnSync("git", ["cat-file", "-e", firstRelease], { cwd: projectDirectory }).status === 0,
  "it runs earlier releases, which this clone lacks: git fetch --unshallow",
);

/** The need of a test that is skipped on the stand-in for k3s. */
export const withRealK3s = ({ metBy, trouble }: Need): Need => ({
  metBy,
  trouble: () => (process.env["BRAMBLE_K3S_DIRECTORY"] ? trouble() : undefined),
});

/** The needs of a tier. With the name of a slot, both functions add the needs of that slot. */
export interface Needs {
  readonly needs: (slot?: string) => readonly Need[];
  /** Why it cannot run here, in one line with the fix; undefined when it can. */
  readonly trouble: (slot?: string) => string | undefined;
  /** The slots that need more than the rest of the tier. */
  readonly ofSlots: Readonly<Record<string, readonly Need[]>>;
}

export function needing(ofAll: readonly Need[], ofSlots: Needs["ofSlots"] = {}): Needs {
  const needs = (slot = "") => [...ofAll, ...(ofSlots[slot] ?? [])];
  const trouble = (slot?: string) => {
    const lines = needs(slot).flatMap((one) => one.trouble() ?? []);
    return lines.length === 0 ? undefined : lines.join("; ");
  };
  return { needs, trouble, ofSlots };
}
