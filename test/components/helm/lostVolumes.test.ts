import assert from "node:assert/strict";
import { onGoneHosts, startedEmpty } from "../../../components/helm/lostVolumes";

const wiki = { name: "wiki", namespace: "docs", backup: { claims: ["data"] } };

const apiOf = (answers: Readonly<Record<string, object>>) => (path: string) =>
  Promise.resolve(JSON.stringify(answers[path.split("/").at(-1) ?? ""] ?? {}));

describe("a release's volume that is backed up", () => {
  it("is named before it is lost with its host", async () => {
    const volume = (namespace: string, name: string, host: string, phase = "Bound") => {
      const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }];
      const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
      return { spec: { claimRef: { namespace, name }, nodeAffinity }, status: { phase } };
    };
    const items = [
      volume("docs", "data", "pi-2"),
      volume("docs", "data", "pi-3", "Released"),
      volume("docs", "cache", "pi-3"),
      volume("apps", "data", "pi-3"),
    ];
    const api = apiOf({ persistentvolumes: { items } });
    assert.deepEqual(await onGoneHosts(api, wiki, ["pi-3"]), []);
    assert.deepEqual(await onGoneHosts(api, wiki, ["pi-2"]), [
      "wiki starts empty: its volume data is on pi-2, which is gone. After pulumi up, and before the next backup: bramble apps restore wiki",
    ]);
  });

  it("is named when it is newer than its backup, unless it is a volume that was kept", async () => {
    const saved = "2026-03-02T03:00:00Z";
    const lines = (creationTimestamp: string, volumeName: string, more = {}) => {
      const metadata = { name: "data", uid: "new", creationTimestamp };
      const api = apiOf({
        persistentvolumeclaims: { items: [{ metadata, spec: { volumeName } }] },
        ledger: { data: { "saved.releases.docs.data": saved, ...more } },
      });
      return startedEmpty(api, wiki, "restorer");
    };
    const [before, after] = ["2026-03-01T12:00:00Z", "2026-03-02T12:00:00Z"];
    assert.deepEqual(await lines(after, "pvc-new"), [
      `wiki has started empty: its volume data is newer than its backup of ${saved}. Unless you have done so: bramble apps restore wiki`,
    ]);
    assert.deepEqual(await lines(before, "pvc-new"), []);
    assert.deepEqual(await lines(after, "pvc-old"), []);
    assert.deepEqual(await lines(after, "pvc-new", { "emptied.releases.docs.data": after }), []);
    assert.deepEqual(await lines(after, "pvc-new", { "saved.releases.docs.data": undefined }), []);
  });
});
