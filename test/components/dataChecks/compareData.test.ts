import assert from "node:assert/strict";
import { compareData } from "../../../components/dataChecks/compareData";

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

  it("names only a former name that the data goes by", async () => {
    const labels = { "app.kubernetes.io/part-of": "apps", "app.kubernetes.io/name": "diary" };
    const spec = { resources: { requests: { storage: "1Gi" } } };
    const items = ["diary-data", "notes-data"].map((name) => ({
      metadata: { name, labels },
      spec,
    }));
    const { warnings } = await compareData(apiWith({ persistentvolumeclaims: { items } }), [], []);
    assert.deepEqual(
      warnings.map((line) => /formerly: (.*?)`/.exec(line)?.[1]),
      ["diary", "<its first name>"],
    );
  });
});
