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

describe("what `pulumi up` refuses for a volume", () => {
  const claim = { namespace: "apps", name: "notes-data" };
  const wanted = { ...claim, size: "1Gi", path: "size", classPath: "storageClass" };

  it("is another host than the one with its disk, unless that one is gone", async () => {
    const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["pi-1"] }];
    const spec = {
      claimRef: claim,
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    };
    const api = apiWith({ persistentvolumes: { items: [{ spec, status: { phase: "Bound" } }] } });
    const errors = async (name: string, ...gone: string[]) =>
      (
        await compareData(api, [{ ...wanted, node: { name, path: "node" } }], [], gone)
      ).errors.join();
    assert.match(
      await errors("pi-2"),
      /^bramble:node: pi-2 does not have .* disk of pi-1: .*#move-a-volume$/,
    );
    assert.deepEqual([await errors("pi-1"), await errors("pi-2", "pi-1")], ["", ""]);
  });

  it("is another class, or none in place of a named one", async () => {
    const refuses = async (storageClass: string | undefined, fieldsV1: object = {}) => {
      const metadata = { ...claim, managedFields: [{ manager: "pulumi-kubernetes-1", fieldsV1 }] };
      const items = [{ metadata, spec: { storageClassName: "local-path" } }];
      const api = apiWith({ persistentvolumeclaims: { items } });
      return (await compareData(api, [{ ...wanted, storageClass }], [])).errors.length;
    };
    const named = { "f:spec": { "f:storageClassName": {} } };
    assert.deepEqual(
      await Promise.all([
        refuses("fast"),
        refuses(undefined, named),
        refuses("local-path"),
        refuses(undefined),
      ]),
      [1, 1, 0, 0],
    );
  });
});
