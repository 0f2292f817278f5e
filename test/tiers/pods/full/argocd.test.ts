import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { receiverUrl } from "../../../../lab/full/receiver";
import type { StackEdits } from "../../../../operations/lib/stackFile/edit";
import { eventually } from "../../support/eventually";
import { gitIn, repository, serveRepository } from "../../support/git";
import { inTurn } from "../../support/order";
import { inApp } from "../support/diary";
import { command, edit, folder, kubectl, lab, pulumi, up } from "../support/lab";
import { fieldOf, fullLabIsUp, hasReplicas, messages, promql } from "../support/full/lab";

const git = (...args: string[]) => gitIn(folder(), ...args);
const application = (path: string) => fieldOf("argocd", "application media-stack", path);
const podOf = (app: string, path: string) =>
  fieldOf("media", `pods --selector app.kubernetes.io/name=${app}`, `.items[*]${path}`);
const becomes = (read: () => Promise<string>, wanted: string) =>
  eventually(read, (found) => found === wanted);

async function commit(edits: StackEdits): Promise<void> {
  edit(edits);
  await command("gitops", "render");
  await git("add", "--all", "gitops", "Pulumi.local.yaml");
  await git("commit", "--quiet", "--message", "Render");
}

/** As a Git server's webhook would. Otherwise Argo CD looks every three minutes. */
const refresh = () =>
  kubectl("annotate --namespace argocd application media-stack argocd.argoproj.io/refresh=normal");

async function delivered(): Promise<void> {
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

const revert = () => git("revert", "--no-edit", "HEAD").then(delivered);

describe("the media stack, delivered by Argo CD in the cluster", () => {
  inTurn();
  before(async () => {
    await fullLabIsUp();
    await serveRepository(lab, folder());
    await pulumi(["config", "set", "--secret", "gitopsNotificationUrl"], `${receiverUrl}/argocd`);
  });

  it("is handed over without a restart, and Prometheus sees it", async () => {
    const before = await podOf("radarr", ".metadata.uid");
    await commit({ "delivery.repository": repository, "delivery.notifications": "webhook" });
    await command("gitops", "handover");
    await delivered();
    await git("commit", "--quiet", "--all", "--message", "Hand over");
    assert.equal(await podOf("radarr", ".metadata.uid"), before);
    await eventually(async () => (await promql('argocd_app_info{sync_status="Synced"}')).length);
  });

  it("undoes changes by hand", async () => {
    await kubectl("delete --namespace media ingress radarr");
    await kubectl(
      `patch --namespace media configmap media-common-config --patch 'data: { PUID: "7" }'`,
    );
    await becomes(() => fieldOf("media", "configmap media-common-config", ".data.PUID"), "1000");
    await becomes(() => fieldOf("media", "ingress radarr", ".metadata.name"), "radarr");
  });

  it("changes an app only when the wave before it is ready", async () => {
    await commit({ "media.timeZone": "Europe/Oslo" });
    await delivered();
    assert.equal(await inApp("radarr", "echo $TZ", "media"), "Europe/Oslo");
    const ready = await podOf(
      "prowlarr",
      '.status.conditions[?(@.type=="Ready")].lastTransitionTime',
    );
    const begun = await podOf("radarr", ".metadata.creationTimestamp");
    assert.ok(Date.parse(ready) <= Date.parse(begun), `${ready} ${begun}`);
  });

  it("prunes an app that is turned off, and a revert brings it back with its data", async () => {
    await inApp("radarr", "echo unsaved >/config/word", "media");
    await commit({ "media.apps.radarr.enabled": false });
    await delivered();
    assert.equal(await fieldOf("media", "deployment,service radarr", "..uid"), "");
    await revert();
    assert.equal(await inApp("radarr", "cat /config/word", "media"), "unsaved");
  });

  /** Has a commit synced that Argo CD has no rights for. Unlike an automated sync, this one is not repeated. */
  async function failSync(): Promise<string> {
    await git("checkout", "--quiet", "-B", "forbidden");
    const list = join(folder(), "gitops/local/kustomization.yaml");
    writeFileSync(list, `${readFileSync(list, "utf8")}secretGenerator: [{ name: forbidden }]\n`);
    await git("commit", "--quiet", "--message", "Add a Secret", list);
    const revision = (await git("rev-parse", "HEAD")).trim();
    await git("checkout", "--quiet", "main");
    const patch = JSON.stringify({ operation: { sync: { revision } } });
    await kubectl(
      `patch --namespace argocd application media-stack --type merge --patch '${patch}'`,
    );
    const result = ".status.operationState.syncResult.revision} {.status.operationState.phase";
    await becomes(() => application(result), `${revision} Error`);
    return revision;
  }

  it("reports a failed sync while notifications are on", async () => {
    assert.deepEqual(messages("/argocd", 0), []);
    await failSync();
    const [message] = await eventually(
      () => messages("/argocd", 0),
      (found) => found.length > 0,
    );
    const said = JSON.parse(message?.body ?? "") as Record<string, string>;
    assert.equal(said["application"], "media-stack");
    assert.match(said["message"] ?? "", /cannot get resource "secrets"/);
  });

  it("reports nothing once they are off", async () => {
    edit({ "delivery.notifications": undefined });
    await up();
    await failSync();
    // The controller then starts, and looks at each Application.
    await kubectl(
      "delete pods -n argocd -l app.kubernetes.io/name=argocd-notifications-controller",
    );
    await eventually(
      () => kubectl("logs --namespace argocd deployment/argocd-notifications-controller"),
      (log) => log.includes("Processing completed"),
    );
    assert.equal(messages("/argocd", 0).length, 1);
  });
});

describe("an app that got another pod under load", () => {
  before(fullLabIsUp);

  it("has lost it again by now", () => hasReplicas(1, 600));
});
