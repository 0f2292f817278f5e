import assert from "node:assert/strict";
import { compareData } from "../../../components/dataChecks/compareData";
import { emptyApp } from "../../../config/apps/schema";

/** An API that answers by the last word of a path. */
const apiWith = (answers: Record<string, object | undefined>) => (path: string) => {
  const answer = answers[path.split("/").at(-1) ?? ""];
  return Promise.resolve(answer && JSON.stringify(answer));
};

describe("what `pulumi up` says of unused data", () => {
  it("is that the volumes of media apps that are turned off stay, without backups", async () => {
    const labels = { "app.kubernetes.io/part-of": "media-stack" };
    const [on, off] = ["radarr", "lidarr"].map((name) => ({ name, namespace: "media", labels }));
    const items = [on, off].map((metadata) => ({ metadata }));
    const wanted = [{ name: "radarr", namespace: "media", size: "1Gi", path: "size" }];
    const api = apiWith({ persistentvolumeclaims: { items } });
    const { warnings } = await compareData(api, wanted, []);
    assert.match(warnings.join(), /no longer uses lidarr\. .* not backed up any more; they stay/);
  });

  it("is to put the line back if the app is still there, and not otherwise", async () => {
    const labels = { "app.kubernetes.io/part-of": "apps", "app.kubernetes.io/name": "notes" };
    const items = [{ metadata: { name: "notes-uploads", labels } }];
    const api = apiWith({ persistentvolumeclaims: { items } });
    const said = async (apps = {}) => (await compareData(api, [], [], undefined, apps)).warnings;
    assert.deepEqual(await said({ notes: emptyApp("acme/notes:1") }), [
      "The volume notes-uploads is kept, but notes no longer uses it, so it gets no more backups. To use it again, put its line back. To delete only what notes does not use: bramble apps delete notes",
    ]);
    assert.deepEqual(await said(), [
      "The volume notes-uploads belongs to no app. It is kept, but gets no more backups. To delete it: bramble apps delete notes",
    ]);
  });
});
