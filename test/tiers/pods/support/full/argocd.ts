import type { StackEdits } from "../../../../../operations/lib/stackFile/edit";
import { eventually } from "../../../support/eventually";
import { gitIn, repository, serveRepository } from "../../../support/git";
import { command, edit, folder, kubectl, lab } from "../lab";
import { fieldOf } from "./lab";

export const git = (...args: string[]) => gitIn(folder(), ...args);
export const application = (path: string) => fieldOf("argocd", "application media-stack", path);
export const becomes = (read: () => Promise<string>, wanted: string) =>
  eventually(read, (found) => found === wanted);

export async function commit(edits: StackEdits): Promise<void> {
  edit(edits);
  await command("gitops", "render");
  await git("add", "--all", "gitops", "Pulumi.local.yaml");
  await git("commit", "--quiet", "--message", "Render");
}

/** As a Git server's webhook would. Otherwise Argo CD looks every three minutes. */
const refresh = () =>
  kubectl("annotate --namespace argocd application media-stack argocd.argoproj.io/refresh=normal");

export async function delivered(): Promise<void> {
  await refresh();
  const head = (await git("rev-parse", "HEAD")).trim();
  const fields = [
    "operationState.syncResult.revision",
    "operationState.phase",
    "sync.status",
    "health.status",
  ];
  await becomes(
    () => application(fields.map((field) => `.status.${field}`).join("} {")),
    `${head} Succeeded Synced Healthy`,
  );
}

/** Hands the media stack over to Argo CD. */
export async function handOver(edits: StackEdits = {}): Promise<void> {
  await serveRepository(lab, folder());
  await commit({ "delivery.repository": repository, ...edits });
  await command("gitops", "handover");
  await delivered();
  await git("commit", "--quiet", "--all", "--message", "Hand over");
}
