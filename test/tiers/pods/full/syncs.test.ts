import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { receiverUrl } from "../../../../lab/full/receiver";
import { eventually } from "../../support/eventually";
import { inTurn } from "../../support/order";
import { application, becomes, git, handOver } from "../support/full/argocd";
import { fullLabIsUp, hasReplicas, messages } from "../support/full/lab";
import { edit, folder, kubectl, pulumi, up } from "../support/lab";

describe("Argo CD, once it has the media stack,", () => {
  inTurn();
  before(async () => {
    await fullLabIsUp();
    await pulumi(["config", "set", "--secret", "gitopsNotificationUrl"], `${receiverUrl}/argocd`);
    await handOver({ "delivery.notifications": "webhook" });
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
  before(() => fullLabIsUp());

  it("has lost it again by now", () => hasReplicas(1, 600));
});
