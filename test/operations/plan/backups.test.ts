import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import { backupChanges, backupsIn } from "../../../operations/plan/backups";
import { difference } from "../../../operations/plan/difference";
import { renderDifference } from "../../../operations/plan/differenceLines";
import { renderMarkdown } from "../../../operations/plan/markdown";
import { existingCluster, ownCluster } from "../../support/program";

const hostKey = `ssh-ed25519 ${"A".repeat(68)}`;
const nas = { nfs: { server: "nas.lan", path: "/b" } };
const bucket = (more = {}) => ({ s3: { endpoint: "https://s3.lan", bucket: "b", ...more } });
const box = { ssh: { host: "box.lan", user: "me", path: "/b", hostKey } };
const all = (offHost: object) => ({ k3s: { ...ownCluster.k3s, snapshots: { offHost } } });
const apps = (appBackups: object) => ({ ops: { appBackups } });
const notes = (more = {}) => ({
  apps: { notes: { image: "notes:1", volumes: { "/data": { size: "1Gi", ...more } } } },
});

function backupsOf(sections: object) {
  const values = { ...ownCluster, media: { enabled: false }, ...notes(), ...sections };
  const { draft, problems } = parseConfig(values);
  return backupsIn(draft ?? assert.fail(JSON.stringify(problems)));
}

const lines = (before: object, after: object) => backupChanges(backupsOf(before), backupsOf(after));

const moved = (what: string, to: string, from: string) =>
  `${what} go to ${to} from now on, and no new ones go to ${from}; Bramble does not delete the earlier ones`;
const [ofApps, ofCluster] = ["the apps' backups", "the cluster's snapshots"];

describe("what a plan says of the backups", () => {
  it("is that a destination for the apps replaces the NAS, which still gets the snapshots", () => {
    const plan = (sections: object) => ({
      stack: "home",
      resources: [],
      backups: backupsOf(sections),
    });
    const found = difference(plan(all(nas)), plan({ ...all(nas), ...apps(bucket()) }));
    const wanted = [
      moved(ofApps, "https://s3.lan/b", "nas.lan:/b"),
      `${ofCluster} still go to nas.lan:/b`,
    ];
    assert.deepEqual(found.backups, wanted);
    assert.deepEqual(
      renderDifference(found, "main").split("\n").slice(2, 4),
      wanted.map((line) => `BACKUPS  ${line}`),
    );
    const listed = wanted.map((line) => `> - \`${line}\``).join("\n");
    assert.ok(renderMarkdown(found, "main").includes(`> **Backups.**\n${listed}`));
  });

  it("names both places for each change of the destination", () => {
    const places = Object.entries({
      "nas.lan:/b": all(nas),
      "nas.lan:/c": all({ nfs: { ...nas.nfs, path: "/c" } }),
      "box.lan:/b": all(box),
      "https://s3.lan/b": all(bucket()),
      "https://s3.lan/c": all(bucket({ bucket: "c" })),
      "https://s3.lan/b/home": all(bucket({ prefix: "home" })),
      "pi-1, pi-2, pi-3, pi-4": {},
    });
    for (const [from, before] of places)
      for (const [to, after] of places) {
        const at = (count: string) => (to.startsWith("pi") ? `${count} of the hosts ${to}` : to);
        const wanted = [moved(ofApps, at("two"), from), moved(ofCluster, at("some"), from)];
        assert.deepEqual(lines(before, after), from === to ? [] : wanted);
      }
  });

  it("names a host that is no keeper any more", () => {
    const [removed = ""] = lines({}, { hosts: ownCluster.hosts.slice(0, 3) });
    assert.equal(removed, moved(ofApps, "two of the hosts pi-1, pi-2, pi-3", "pi-4"));
    const [ignored = ""] = lines({}, apps({ ignoredPlaces: ["pi-1", "pi-2"] }));
    assert.match(
      ignored,
      /go to pi-3 and pi-4 from now on, .* pi-1, pi-2; .* nor reads the earlier/,
    );
  });

  it("says that backups stop, and of what", () => {
    assert.deepEqual(lines(all(nas), { ...all(nas), ...apps({ enabled: false }) }), [
      `${ofApps} stop, and no new ones go to nas.lan:/b; Bramble does not delete the earlier ones`,
      `${ofCluster} still go to nas.lan:/b`,
      "no longer backed up: apps/notes-data, monitoring/grafana",
    ]);
    const ignoredPlaces = ["pi-1", "pi-2", "pi-3", "pi-4"];
    const [first = "", second = ""] = lines({}, apps({ ignoredPlaces }));
    assert.match(first, /^the apps' backups stop, /);
    assert.match(second, /^the cluster's snapshots are no longer copied off the servers, /);
    assert.deepEqual(lines({ media: {} }, { media: {}, ...notes({ backup: false }) }), [
      "no longer backed up: apps/notes-data",
    ]);
  });

  it("has no snapshots on an existing cluster", () => {
    const existing = { ...existingCluster, hosts: [], k3s: {} };
    assert.deepEqual(lines(existing, { ...existing, ...apps(nas) }), [
      `${ofApps} go to nas.lan:/b from now on`,
    ]);
  });

  it("names a new folder by the cluster's name, and fewer backups, but not another login", () => {
    assert.match(lines({}, { cluster: { name: "attic" } }).join(), /under attic .* under home are/);
    assert.deepEqual(lines({}, apps({ keep: { daily: 9, monthly: 1 } })), [
      "ops.appBackups.keep.monthly: 6 becomes 1, so older backups are deleted",
    ]);
    assert.deepEqual(lines(all(box), all({ ssh: { ...box.ssh, user: "you" } })), []);
  });

  it("does not guess where they went before", () => {
    assert.match(backupChanges(undefined, backupsOf({})).join(), /no earlier place is known/);
  });
});
