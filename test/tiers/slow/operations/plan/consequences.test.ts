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
      const discarding = (more: object) => ({
        ...cluster,
        media: { storage: { discardVolumes: true, ...more } },
      });
      // The class `nfs-client` retains its volumes even then.
      assert.deepEqual(await lost(discarding({ configClass: "nfs-client" })), []);
      assert.deepEqual(await lost(discarding({ configClass: "local-path" })), [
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

  it("loses nothing with the claims of a NAS that gets other backups, or none", async () => {
    const nas = (path: string) => ({ ops: { appBackups: { nfs: { server: "10.69.1.6", path } } } });
    const off = { ops: { appBackups: { enabled: false } } };
    for (const more of [nas("/c"), { ops: {} }, off]) {
      const found = await changed({ ...ownCluster, ...nas("/b") }, more);
      const touched = [...found.removed, ...found.changed.map((one) => one.resource)];
      assert.ok(touched.some(({ type }) => type.endsWith(":PersistentVolumeClaim")));
      assert.deepEqual([found.losses, found.byHand, found.refusals], [[], [], []]);
    }
  });

  it("loses nothing with the services of a removed app, or with parts that have no data", async () => {
    const uses = ["postgres", "mariadb", "valkey", "hydra"];
    const before = { ...ownCluster, apps: { notes: { image: "notes:1", uses } } };
    const off = { enabled: false };
    const { removed, losses } = await changed(before, {
      apps: {},
      platform: { certManager: off, argocd: off },
      ops: { probes: off, statusPage: off },
    });
    assert.ok(removed.filter(({ type }) => type.endsWith(":Namespace")).length >= 5);
    assert.deepEqual(losses, []);
  });

  it("loses metrics and logs with their parts, and nothing with the agent for logs", async () => {
    const off = { enabled: false };
    const { losses } = await from({ platform: { monitoring: off, logging: off } });
    const names = new Set(losses.map((loss) => loss.split(":")[0]));
    assert.deepEqual([...names].sort(), ["loki", "monitoring"]);
  });

  it("loses nothing by a rotation, but may lose keys of the backups if it is taken back", async () => {
    const day = "2026-01-31";
    const rotated = await planned({
      ...ownCluster,
      k3s: { ...ownCluster.k3s, rotation: { serverToken: 2 } },
      ops: { appBackups: { rotation: 2 } },
      secrets: { rotated: { recoveryKey: day, keepersKey: day, privateAuthority: day } },
    });
    assert.deepEqual(difference(own, rotated).losses, []);
    const names = difference(rotated, own).losses.map((loss) => loss.split(":")[0]);
    assert.deepEqual(names.sort(), ["app-backups-password-2", "recovery-key-20260131"]);
  });

  const allOnNas = { ...ownCluster, media: { storage: { configClass: "nfs-client" } } };

  it("loses what a dead host gives up, and says so once", async () => {
    const dead = (discardVolumes: string[]) =>
      planned({
        ...allOnNas,
        hosts: ownCluster.hosts.map((host, index) =>
          index === 3 ? { ...host, state: "gone", discardVolumes } : host,
        ),
      });
    const alive = await planned(allOnNas);
    assert.deepEqual(difference(alive, await dead([])).losses, []);
    const discarding = await dead(["apps/cache"]);
    assert.match(
      difference(alive, discarding).losses.join(),
      /^apps\/cache: discardVolumes .* pi-4/,
    );
    assert.deepEqual(difference(discarding, discarding).losses, []);
  });

  it("loses what the volumes on a dead host's disk have got since their backups", async () => {
    const volumes = { "/data": { size: "1Gi" }, "/nas": { size: "1Gi", shared: true } };
    const apps = { notes: { image: "notes:1", uses: ["postgres"], volumes } };
    const hosts = ownCluster.hosts.map((host, index) =>
      index === 3 ? { ...host, state: "gone" } : host,
    );
    const dead = await planned({ ...allOnNas, apps, hosts });
    const { losses, removed } = difference(await planned({ ...allOnNas, apps }), dead);
    assert.deepEqual(losses, [
      "pi-4: the volumes on its disk are given up, and go back to their last backups. It may have postgres/postgres, apps/notes-data",
    ]);
    assert.ok(removed.length > 0, "the exit code does not depend on this loss");
    assert.deepEqual(difference(dead, dead).losses, []);
  });

  it("loses what a dead NAS has got since its backups, and refuses no other class then", async () => {
    const nfs = { ...ownCluster.storage.nfs, discardVolumes: ["media/media-storage"] };
    const media = { storage: { mediaClass: "local-path", configClass: "local-path" } };
    for (const more of [
      { storage: { nfs: { ...nfs, server: "10.69.1.6", generation: 2 } } },
      { storage: { nfs: { ...nfs, state: "gone" } }, media },
    ]) {
      const after = await planned({ ...allOnNas, ...more });
      const { losses, refusals, byHand } = difference(await planned(allOnNas), after);
      const names = losses.map((loss) => loss.split(":")[0]);
      assert.deepEqual([names, refusals, byHand], [["storage.nfs", "media/media-storage"], [], []]);
      assert.match(losses[0] ?? "", /on 10\.69\.1\.5 are given up.*media library, are lost/);
    }
  });

  it("loses nothing by an edit of the NAS that leaves `generation` alone, and says so", async () => {
    for (const edit of [
      { server: "10.69.1.6" },
      { path: "/export/new" },
      { discardVolumes: ["media/media-storage"] },
    ]) {
      const nfs = { ...ownCluster.storage.nfs, ...edit };
      const { losses, byHand = [] } = await from({ storage: { nfs } });
      assert.deepEqual(losses, []);
      assert.match(byHand.join(), /if the NAS is dead, raise storage\.nfs\.generation$/);
    }
  });

  it("keeps the media library if its namespace changes, and refuses another class", async () => {
    const moved = await from({ media: { namespace: "films" } });
    assert.deepEqual(moved.losses, []);
    assert.match(moved.byHand?.join() ?? "", /media-storage: the data stays in the old volume/);
    const { losses, refusals } = await from({ media: { storage: { mediaClass: "local-path" } } });
    assert.deepEqual(losses, []);
    assert.match(refusals.join(), /^media-storage: a claim that exists cannot change its class/);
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
