import assert from "node:assert/strict";
import { difference } from "../../../../../operations/plan/difference";
import { type Plan, planOf } from "../../../../../operations/plan/plan";
import {
  existingCluster,
  ownCluster,
  runProgram,
  type Sections,
} from "../../../../support/program";

const planned = async (sections: Sections) =>
  planOf("home", (await runProgram(sections)).registrations);

const changed = async (before: Sections, more: Sections) =>
  difference(await planned(before), await planned({ ...before, ...more }));

describe("what a change of Bramble's own program is said to do", () => {
  let own: Plan;
  const from = async (more: Sections) => difference(own, await planned({ ...ownCluster, ...more }));

  before(async () => {
    own = await planned(ownCluster);
  });

  it("removes a host, and loses nothing: its volumes move", async () => {
    const { removed, losses } = await from({ hosts: ownCluster.hosts.slice(0, 3) });
    assert.ok(removed.some(({ name }) => name === "pi-4-membership"));
    assert.deepEqual(losses, []);
  });

  for (const [where, cluster] of Object.entries({ own: ownCluster, existing: existingCluster })) {
    it(`loses the media stack's volumes only if they were to be discarded: ${where}`, async () => {
      const off = { media: { enabled: false } };
      const lost = async (before: Sections) =>
        (await changed(before, off)).losses.filter((loss) => loss.startsWith("media"));
      assert.deepEqual(await lost(cluster), []);
      assert.deepEqual(await lost({ ...cluster, media: { storage: { discardVolumes: true } } }), [
        "media: the namespace is deleted, with any claims in it",
      ]);
    });
  }

  it("loses nothing with a release of the user, whose volumes are kept", async () => {
    const wiki = { chart: "wiki", repository: "https://charts.example.org", version: "1.0.0" };
    const { removed, losses } = difference(
      await planned({ ...ownCluster, releases: { wiki } }),
      own,
    );
    assert.ok(removed.some(({ type }) => type.endsWith(":Release")));
    assert.deepEqual(losses, []);
  });

  it("names the runbook for a new address of the NAS, and of a host that is not rebuilt", async () => {
    const edits = [{ address: "10.69.1.21" }, { address: "10.69.1.22", generation: 2 }];
    const { byHand: [hosts = "", nas = ""] = [] } = await from({
      hosts: ownCluster.hosts.map((host, index) => ({ ...host, ...edits[index] })),
      storage: { nfs: { server: "10.69.1.6", path: "/export/media" } },
    });
    assert.match(hosts, /^hosts: pi-1 moves from \S+ to 10\.69\.1\.21, which .*new-addresses\.md/);
    assert.match(nas, /10\.69\.1\.5 becomes 10\.69\.1\.6, .*#the-nas-has-a-new-address/);
    assert.deepEqual(difference(own, own).byHand, []);
  });

  it("loses the traces with their claim", async () => {
    const { losses } = await from({ platform: { tracing: { enabled: false } } });
    assert.deepEqual(losses, [
      "jaeger: the claim is deleted, and its data too unless its volume is retained",
      "tracing: the namespace is deleted, with any claims in it",
    ]);
  });

  it("replaces a release for a value that it declares as fixed, and for no other", async () => {
    assert.deepEqual((await from({ platform: { logging: { storage: "30Gi" } } })).losses, [
      "loki: the release is uninstalled, with any claims that its chart does not keep",
    ]);
    const { changed: some } = await from({ platform: { logging: { retention: "30d" } } });
    assert.equal(some.find(({ resource }) => resource.name === "loki")?.replaced, false);
  });

  it("restarts k3s for a version, a changed file and a new file", async () => {
    const nodes = ["pi-1", "pi-2", "pi-3", "pi-4"].map((name) => `k3s on ${name}`);
    const restarts = async (k3s: object) =>
      (await from({ k3s: { ...ownCluster.k3s, ...k3s } })).restarts.filter((one) =>
        one.startsWith("k3s"),
      );
    assert.deepEqual(await restarts({ version: "v1.34.1+k3s1" }), nodes);
    assert.deepEqual(await restarts({ virtualIp: "10.69.1.9" }), nodes.slice(0, 3));
    const mirrors = { "docker.io": { endpoints: ["https://mirror.example.org"] } };
    assert.deepEqual(await restarts({ registries: { mirrors } }), nodes);
  });

  it("restarts no k3s for a label, a timeout or the text of a script", async () => {
    const hosts = ownCluster.hosts.map((host) => ({ ...host, labels: { zone: "attic" } }));
    const found = await from({ hosts, k3s: { ...ownCluster.k3s, drainTimeout: 60 } });
    assert.deepEqual(found.restarts, []);
    const revised = JSON.parse(JSON.stringify(own).replaceAll(/ # \w{12}/g, " # other")) as Plan;
    const { changed: commands, restarts } = difference(own, revised);
    assert.ok(commands.some(({ resource }) => resource.name === "pi-1-k3s"));
    assert.deepEqual(restarts, []);
  });
});
