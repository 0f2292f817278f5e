// The slots that must pass before a release, and what has passed of them.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { digestOf, folderFor } from "../../lab/cache";
import { projectDirectory } from "../../operations/lib/ownPackage";
import { decides } from "./changed";
import type { Outcome } from "./runFiles";
import { type Slot, slotsNamed } from "./slots";

/** Each promise with the slots that test it. The main story is the first. */
const promises = {
  "update from the last release, and rebuild": "core",
  "first install, quorum and upgrade": "first-cluster",
  "media wiring, an alert, a sync by Argo CD": "whole-platform",
  "the undo of a bad update": "undo",
  "dead host": "dead-host",
  "who gets in": "public access",
  "the tutorial": "tutorial",
  "what older releases have stored": "old-releases",
  "the model tests": "stories every-step every-move every-lifetime",
  "the scripts": "host-scripts repositories full-volumes untidy-data",
  "a sample of the power cuts": "cuts-store",
};

export const releaseSlots: readonly Slot[] = Object.values(promises)
  .flatMap((names) => names.split(" "))
  .flatMap(slotsNamed);

/** A slot's run, with its minutes. */
export type Row = Outcome & {
  readonly name: string;
  readonly minutes: number;
  readonly setUp: number;
};

/** These variables exchange parts of the lab, or the cases of the random tests. */
const variables = /^(BRAMBLE_(K3S_\w+|LAB_PLUGINS|LAB_CHARTS|SEED|TINYAUTH)|DEBIAN_SUITE)$/;

/** The file that says that a slot has passed with the sources as they are now. */
export function recordOf(slot: Slot, clone = projectDirectory): string {
  const listed = execFileSync("git", ["ls-files", "-coz", "--exclude-standard"], {
    cwd: clone,
    encoding: "utf8",
  });
  const sources = listed
    .split("\0")
    .filter((path) => path !== "" && existsSync(join(clone, path)) && decides(path, slot))
    .sort()
    .map((path) => [path, digestOf(join(clone, path))]);
  const settings = Object.entries(process.env).filter(([name]) => variables.test(name));
  return `${folderFor(`passed/${slot.name}`, [slot.files, sources, settings.sort()])}.json`;
}

export function remember(record: string, row: Row): void {
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(record, JSON.stringify(row, undefined, 2));
}

export const remembered = (record: string): Row | undefined =>
  existsSync(record) ? (JSON.parse(readFileSync(record, "utf8")) as Row) : undefined;
