import assert from "node:assert/strict";
import { eventually } from "../../support/eventually";
import { inTurn } from "../../support/order";
import { inApp } from "../support/diary";
import { becomes, commit, delivered, handOver } from "../support/full/argocd";
import { fieldOf, fullLabIsUp, promql } from "../support/full/lab";
import { kubectl } from "../support/lab";

const podOf = (app: string, path: string) =>
  fieldOf("media", `pods --selector app.kubernetes.io/name=${app}`, `.items[*]${path}`);

describe("the media stack, delivered by Argo CD in the cluster", () => {
  inTurn();
  before(() => fullLabIsUp());

  it("is handed over without a restart, and Prometheus sees it", async () => {
    const before = await podOf("radarr", ".metadata.uid");
    await handOver();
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
    await commit({ "cluster.timeZone": "Europe/Oslo" });
    await delivered();
    assert.equal(await inApp("radarr", "echo $TZ", "media"), "Europe/Oslo");
    const ready = await podOf(
      "prowlarr",
      '.status.conditions[?(@.type=="Ready")].lastTransitionTime',
    );
    const begun = await podOf("radarr", ".metadata.creationTimestamp");
    assert.ok(Date.parse(ready) <= Date.parse(begun), `${ready} ${begun}`);
  });
});
