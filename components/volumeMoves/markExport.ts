// A volume's folder on the NFS export is named after its claim alone, so two stacks on one export would
// write to the same files. The first stack marks the export, and any other is refused.
import { posix } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { Config } from "../../config/schema";
import type { Readiness } from "../cluster/rollout/Readiness";
import { realClock, type Watch } from "../cluster/waiting";
import { valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import type { Keyring } from "../keyring/Keyring";
import { type Folder, nameOfFolder } from "./folders";
import { runIn } from "./jobs";
import { presentExport } from "./search";

const markFile = ".bramble-stack";

/** @throws Error if the export has the mark of another stack, or cannot be read. */
async function markExport(watch: Watch, folder: Folder, id: string): Promise<void> {
  const name = nameOfFolder(folder);
  const step = { claim: "mark-export", doing: `checking that no other stack uses ${name}` };
  const args = ["own", markFile, id, pulumi.getStack()];
  const { names = [] } = await runIn(watch, step, folder, args).catch((error: unknown) => {
    throw new Error(
      `bramble:storage.nfs: whether another stack uses ${name} is unknown, because ${(error as Error).message}`,
    );
  });
  const [owner, stack = "unknown"] = names;
  if (owner === id) return;
  throw new Error(
    `bramble:storage.nfs.path: ${name} has the volumes of another stack (${stack}), and both would write to them: give this stack a path of its own\n→ if that stack is gone, and this one is to get its data, delete ${posix.join(folder.path, markFile)} on the NFS server`,
  );
}

/**
 * Registers the task that marks the export of `storage.nfs`, once for each export. Returns the function
 * that lets it run, and waits for it. Call that before anything looks for volumes there.
 */
export function registerExportMark(config: Config, keyring: Keyring) {
  const folder = presentExport(config);
  if (folder === undefined) return undefined;
  const id = keyring.stackId();
  // A new generation is a new server, also at the same address.
  const wanted = [nameOfFolder(folder), config.storage.nfs?.generation, id].join(" ");
  let begin: (watch: Watch | undefined) => void;
  const turn = new Promise<Watch | undefined>((resolve) => (begin = resolve));
  const state = { isMarked: false };
  const task = new Task("mark-export", {
    isDue: async (marked) => {
      state.isMarked = marked === wanted;
      await turn;
      return !state.isMarked;
    },
    run: async () => {
      const watch = await turn;
      if (watch === undefined) return undefined;
      await markExport(watch, folder, id);
      state.isMarked = true;
      return wanted;
    },
  });
  return async ({ outside, rollouts: reached }: Readiness): Promise<void> => {
    const rollouts = await reached;
    begin(rollouts && { api: rollouts.api, tell: rollouts.tell, clock: realClock });
    const urn = await valueOf(task.urn);
    if (rollouts && !outside.isPreview && !state.isMarked)
      outside.warn(
        `this run does not check that ${nameOfFolder(folder)} is this stack's; with --target, that needs the target ${urn ?? ""}`,
      );
  };
}
