import assert from "node:assert/strict";
import { difference } from "../../../../../operations/plan/difference";
import { renderDifference } from "../../../../../operations/plan/differenceLines";
import { renderMarkdown } from "../../../../../operations/plan/markdown";
import { planOf } from "../../../../../operations/plan/plan";
import { rightLine, rightsIn } from "../../../../../operations/plan/rights";
import { renderSummary } from "../../../../../operations/plan/summary";
import { rightsStack } from "../../../../support/pods";
import { runProgram } from "../../../../support/program";

const planned = async (more: object, secrets = {}) =>
  planOf("home", (await runProgram({ ...rightsStack, ...more }, { secrets })).registrations);

const notes = (row: object) =>
  planned({ apps: { notes: { image: "example.org/notes:1", node: "pi-1", ...row } } });

describe("the rights of apps in a plan", () => {
  it("are in plain words, also those of sidecars and patches", async () => {
    const plan = await planned({}, { photosPassword: "one", vpnPassword: "two" });
    assert.deepEqual(rightsIn(plan).map(rightLine).sort(), [
      "fetcher: its container sysctls sets net.ipv4.conf.all.src_valid_mark=1 as a privileged container",
      "fetcher: its container vpn has the capability NET_ADMIN",
      "fetcher: its container vpn has the capability NET_RAW",
      "fetcher: its container vpn may run as root",
      "fetcher: sets net.ipv4.tcp_syncookies=1",
      "fetcher: uses the device /dev/net/tun of its host",
      "hub: has the capability NET_RAW",
      "hub: may run as root",
      "hub: uses the network of its host, where no network policy applies",
      "meter: sees all processes of its host",
      "photos: reads /srv/photos of its host",
      "photos: reads and writes /srv/upload of its host",
      "photos: reads the NFS folder nas.lan:/export/photos",
      "stick: is privileged, as a device requires: it can do all that root can on its host",
      "stick: may run as root",
      "stick: uses the device /dev/serial/by-id/usb-stick of its host",
    ]);
    assert.match(renderSummary(plan), /\n\nAPP +RIGHTS\n[^]*\nstick +is privileged, as a device/);
  });

  it("are named in a difference when they are new", async () => {
    const folder = (readOnly: boolean) =>
      notes({
        user: "root",
        volumes: { "/in": { hostPath: "/srv/`in`", readOnly, backup: false } },
      });
    const found = difference(await folder(true), await folder(false));
    assert.deepEqual(renderDifference(found, "main").match(/^NEW RIGHT.*/gm), [
      "NEW RIGHT  notes: reads and writes /srv/`in` of its host",
    ]);
    assert.match(
      renderMarkdown(found, "main"),
      /New rights.\*\*\n> - `notes: reads and writes \/srv\/'in' of its host`\n\n/,
    );
  });
});

describe("the consequences of a change to an app's volumes", () => {
  const data = (more: object = {}) => ({ "/data": { size: "1Gi", ...more } });

  it("are no loss when folders and networks go", async () => {
    const folders = {
      "/a": { hostPath: "/srv/a", backup: false },
      "/b": { nfs: "nas.lan:/b", backup: false },
    };
    const before = await notes({ networks: ["notes"], volumes: { ...data(), ...folders } });
    const { losses, rights } = difference(before, await notes({ volumes: data() }));
    assert.deepEqual([losses, rights], [[], []]);
  });

  it("are none when a volume gets or loses the name that it has", async () => {
    const unnamed = await notes({ volumes: data() });
    const named = await notes({ volumes: data({ name: "notes-data" }) });
    for (const found of [difference(unnamed, named), difference(named, unnamed)]) {
      assert.deepEqual([found.removed, found.losses, found.restarts], [[], [], []]);
    }
  });

  it("are a retained claim when it gets another name, and no loss when it moves", async () => {
    const before = await notes({ volumes: data() });
    const changed = async (more: object) =>
      difference(before, await notes({ volumes: data(more) }));
    const renamed = await changed({ name: "other" });
    assert.deepEqual(
      [renamed.removed.map(({ name }) => name), renamed.losses],
      [["apps-backup-notes-data", "notes-data"], []],
    );
    assert.match(renderDifference(renamed, "main"), /^- \w+ notes-data: retained, /m);
    assert.match(renderMarkdown(renamed, "main"), /^- `\w+ notes-data`: retained, /m);
    const moved = await changed({ storageClass: "fast" });
    assert.ok(moved.changed.some(({ resource }) => resource.name === "notes-data"));
    assert.deepEqual(moved.losses, []);
  });
});
