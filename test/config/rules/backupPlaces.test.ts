import assert from "node:assert/strict";
import { backupsByNamespace } from "../../../components/workloads/backups";
import { problemLine } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { existingCluster, hostRow, ownCluster, type Sections } from "../../support/program";

const notes = (volume: object = {}) => ({
  media: { enabled: false },
  apps: { notes: { image: "acme/notes:1", volumes: { "/data": { size: "1Gi", ...volume } } } },
});

const refusals = (sections: Sections) => parseConfig(sections).problems.map(problemLine).join("\n");

describe("a stack with data and no setting for backups", () => {
  const { network } = ownCluster;

  it("backs up on its only host", () => {
    const { config } = parseConfig({ hosts: [hostRow(1, "server")], network, ...notes() });
    const [{ settings } = assert.fail("no backups")] = backupsByNamespace(config ?? assert.fail());
    assert.deepEqual(
      settings.backedUp.map(({ tag }) => tag),
      ["apps.notes-data"],
    );
    assert.match(JSON.stringify(settings.repository), /10\.69\.1\.11/);
  });

  for (const [what, stack, fix] of [
    ["an existing cluster", { ...existingCluster, ops: {} }, /backups: name ops\.appBackups\.nfs/],
    [
      "a host without a pinned key",
      { hosts: [hostRow(1, "server", { hostKey: undefined })], ssh: { requireHostKeys: false } },
      /give a host its hostKey, name/,
    ],
    [
      "hosts that are all ignored",
      { hosts: [hostRow(1, "server")], ops: { appBackups: { ignoredPlaces: ["pi-1"] } } },
      /shorten ops\.appBackups\.ignoredPlaces/,
    ],
  ] as const)
    it(`is refused on ${what}, unless the owner wants no backups`, () => {
      const sections = { network, ...stack, ...notes() };
      assert.match(refusals(sections), /^bramble:ops\.appBackups: .* or set enabled: false; .*$/);
      assert.match(refusals(sections), fix);
      assert.equal(refusals({ ...sections, ...notes({ backup: false }) }), "");
      assert.equal(refusals({ ...sections, ops: { appBackups: { enabled: false } } }), "");
    });
});

describe("backups on the NFS server that has the data", () => {
  const { server } = ownCluster.storage.nfs;
  const hostKey = (hostRow(1, "server") as { hostKey: string }).hostKey;

  for (const [kind, place] of Object.entries({
    nfs: { server, path: "/copies" },
    ssh: { host: server, user: "copies", path: "/copies", hostKey },
    s3: { endpoint: `http://${server}:9000`, bucket: "copies" },
  }))
    it(`are refused by ${kind}, but not for data that is elsewhere or has no backups`, () => {
      const stack = { ...ownCluster, ops: { appBackups: { [kind]: place } } };
      assert.equal(
        refusals({ ...stack, ...notes({ shared: true }) }),
        `bramble:ops.appBackups.${kind}: ${server} would hold both notes-data and the backups, and lose them together: name another destination, or remove this one to use the hosts`,
      );
      for (const volume of [{}, { shared: true, backup: false }])
        assert.equal(refusals({ ...stack, ...notes(volume) }), "");
    });

  it("are refused for the media apps' settings, also at the destination of the snapshots", () => {
    const k3s = { ...ownCluster.k3s, snapshots: { offHost: { nfs: { server, path: "/copies" } } } };
    const withClass = (configClass: string) =>
      refusals({ ...ownCluster, k3s, media: { storage: { configClass } } });
    assert.match(withClass("nfs-client"), /^bramble:k3s\.snapshots\.offHost: .*media apps' sett/);
    assert.equal(withClass("local-path-retain"), "");
  });

  it("are refused if one of the hosts is that server", () => {
    const storage = { nfs: { host: "pi-2", path: "/srv/nfs" } };
    const ops = { appBackups: { nfs: { server: "pi-2", path: "/srv/nfs" } } };
    assert.match(
      refusals({ ...ownCluster, storage, ops, ...notes({ storageClass: "nfs-client" }) }),
      /pi-2 would hold both notes-data and the backups/,
    );
  });
});
