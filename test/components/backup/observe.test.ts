import assert from "node:assert/strict";
import { imageReference, images } from "../../../catalogue/images";
import { compareData, unfinished } from "../../../components/backup/observe";
import { scriptText } from "../../../components/remote/scripts";

/** An API that answers by the last word of a path. */
const apiWith = (answers: Record<string, object | undefined>) => (path: string) => {
  const answer = answers[path.split("/").at(-1) ?? ""];
  return Promise.resolve(answer && JSON.stringify(answer));
};

describe("what `pulumi up` says of the data", () => {
  it("is that an app waits, and why, although no resource has changed", async () => {
    const gate = { name: "await-data-0", env: [{ name: "WAITS_FOR", value: "apps.notes-data" }] };
    const pods = {
      items: [{ metadata: {}, spec: { containers: [], initContainers: [gate] }, status: {} }],
    };
    const ledger = { data: { "waits.apps.notes-data": "no route to host" } };
    const told: string[] = [];
    const things = [{ app: "notes", tag: "apps.notes-data", namespace: "apps", isAwaited: true }];
    const observed = {
      restorer: "restorer",
      things,
      since: 0,
      tell: (line: string) => told.push(line),
    };
    assert.deepEqual(await unfinished(apiWith({ pods, ledger }), observed), [
      { line: "notes waits for its data: no route to host", patience: 240 },
    ]);
    assert.match(told.join(), /bramble apps restore notes --empty$/);
    assert.deepEqual(await unfinished(apiWith({ ledger }), observed), []);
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

describe("moves.sh", () => {
  it("needs no other image than the catalogue's, which an air-gapped registry has", () => {
    assert.ok(scriptText("moves.sh").includes(`helper_image=${imageReference(images.busybox)}\n`));
  });
});
