import assert from "node:assert/strict";
import { refusedSettingsClass } from "../../../components/dataChecks/settingsClass";
import { configSchema } from "../../../config/schema";

const claim = (name: string, storageClassName: string) => ({
  metadata: { name },
  spec: { storageClassName },
});

const radarrOn = (claimName: string) => ({
  metadata: { name: "radarr" },
  spec: {
    template: {
      spec: {
        containers: [{ name: "radarr", volumeMounts: [{ name: "config" }] }],
        volumes: [{ name: "config", persistentVolumeClaim: { claimName } }],
      },
    },
  },
});

/** @param objects what the cluster has, by the last word of its path. */
async function refusal(file: object, objects: Record<string, object[]>): Promise<string> {
  const api = (path: string) =>
    Promise.resolve(
      JSON.stringify({ items: objects[/(\w+)(\?.*)?$/.exec(path)?.[1] ?? ""] ?? [] }),
    );
  return (await refusedSettingsClass(configSchema.parse(file), api)).join("\n");
}

const withClass = (configClass: string) => ({ media: { storage: { configClass } } });

describe("the storage class of the media apps' settings", () => {
  const shared = claim("media-configs", "nfs-client");
  const own = claim("media-configs-radarr", "local-path");
  const onNfs = { deployments: [radarrOn("media-configs")], persistentvolumeclaims: [shared] };

  it("cannot change while the apps run, in either direction", async () => {
    assert.match(await refusal({}, onNfs), /behind in media-configs: write `configClass: nfs-cl/);
    const onDisk = { deployments: [radarrOn(own.metadata.name)], persistentvolumeclaims: [own] };
    assert.match(await refusal(withClass("nfs-client"), onDisk), /`configClass: local-path` to/);
    assert.equal(await refusal(withClass("nfs-client"), onNfs), "");
  });

  it("may change once the apps are removed", async () => {
    assert.equal(await refusal({}, { persistentvolumeclaims: [shared] }), "");
  });

  it("holds up no adoption", async () => {
    assert.equal(await refusal({ media: { adopted: { radarr: ["Deployment"] } } }, onNfs), "");
    assert.equal(await refusal({}, { ...onNfs, persistentvolumeclaims: [shared, own] }), "");
  });

  it("must be named on an existing cluster that lacks the default", async () => {
    const cluster = { source: "existing" };
    const having = (name: string) => ({ storageclasses: [{ metadata: { name } }] });
    assert.match(
      await refusal({ cluster }, having("standard")),
      /no storage class local-path-retain \(it has standard\): name one/,
    );
    assert.equal(await refusal({ cluster }, having("local-path-retain")), "");
    assert.equal(await refusal({ cluster, ...withClass("nfs-client") }, {}), "");
    assert.equal(await refusal({ cluster, media: { enabled: false } }, {}), "");
  });
});
