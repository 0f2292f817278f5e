import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withFolder } from "../../support/folders";
import { renderVerify } from "../../../components/backup/renderJobs";
import { configSchema } from "../../../config/schema";
import { backupsIn, type Inventory, printBackups } from "../../../operations/apps/backups";
import { backupsNear } from "../../../operations/apps/moments";
import { downloadApp } from "../../../operations/apps/download";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { ownCluster } from "../../support/program";
import { dataNamespaces } from "../../../components/workloads/backups";

const [files, rows] = ["apps.notes-data", "postgres-notes"];

const snapshot = (id: string, tag: string, hour: number, more: object = {}) => ({
  id,
  tag,
  of: tag.replace(/-before-update$/, ""),
  generation: hour,
  time: `2026-01-31T${hour}:00:00Z`,
  version: "",
  bytes: 2048,
  whole: true,
  repository: "sftp:host.pi-2:/store/app-configs/home",
  ...more,
});

const inventory: Inventory = {
  unread: ["/repository/app-configs/home: it cannot be read: no route"],
  snapshots: [
    snapshot("aaaa1", files, 10, { version: "1.2", bytes: 5 * 2 ** 20 }),
    snapshot("bbbb1", files, 10, {
      version: "1.2",
      bytes: 5 * 2 ** 20,
      repository: "sftp:former-1a2b3c.old.lan:/b/app-configs/home",
    }),
    snapshot("aaaa2", `${files}-before-update`, 20),
    snapshot("dddd", `${files}+draft`, 19),
    snapshot("cccc", `${rows}-before-restore`, 11, { bytes: null }),
    snapshot("eeee", rows, 12, { whole: false }),
    snapshot("ffff", rows, 13),
    snapshot("9999", `${rows}-before-update`, 21),
    snapshot("8888", "radarr", 14),
  ],
};

async function backupsOfNotes(found: Inventory): Promise<string> {
  const config = configSchema.parse({
    ...ownCluster,
    apps: {
      notes: { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } }, uses: ["postgres"] },
    },
    ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
  });
  const answers: Record<string, unknown> = {
    "get cronjob": dataNamespaces(config).map(renderVerify)[0],
    "get --raw": { metadata: {}, status: { conditions: [{ type: "Complete", status: "True" }] } },
  };
  const kubectl: Kubectl = (args) =>
    Promise.resolve(
      args[0] === "logs"
        ? `a warning of ssh\n${JSON.stringify(found)}\n`
        : JSON.stringify(answers[args.slice(0, 2).join(" ")] ?? {}),
    );
  let printed = "";
  const print = (text: string) => void (printed += text);
  // Pulumi's history has an update in which the app had one more volume.
  const volumes = { "/data": { size: "1Gi" }, "/photos": { size: "1Gi" } };
  const value = JSON.stringify({ notes: { image: "acme/notes:1", volumes } });
  const history = JSON.stringify([{ config: { "bramble:apps": { value } } }]);
  await withFolder(async (directory) => {
    const engine = join(directory, "pulumi");
    writeFileSync(engine, `#!/bin/sh\necho '${history}'\n`, { mode: 0o755 });
    process.env["BRAMBLE_ENGINE"] = engine;
    await printBackups({ stack: "home", directory, config, kubectl, print }, "notes").finally(
      () => delete process.env["BRAMBLE_ENGINE"],
    );
  });
  return printed;
}

describe("bramble apps backups", () => {
  it("prints each backup of an app once, the newest first, with the names of its places", async () => {
    const printed = await backupsOfNotes(inventory);
    assert.equal(
      printed,
      `nas.lan:/copies: it cannot be read: no route
APP    DATA               ID     TIME                  REASON               VERSION  SIZE     PLACES
notes  database notes     9999   2026-01-31T21:00:00Z  before update        -        2.0 KiB  pi-2
notes  volume notes-data  aaaa2  2026-01-31T20:00:00Z  before update        -        2.0 KiB  pi-2
notes  database notes     ffff   2026-01-31T13:00:00Z  regular              -        2.0 KiB  pi-2
notes  database notes     eeee   2026-01-31T12:00:00Z  regular, incomplete  -        2.0 KiB  pi-2
notes  database notes     cccc   2026-01-31T11:00:00Z  before restore       -        -        pi-2
notes  volume notes-data  aaaa1  2026-01-31T10:00:00Z  regular              1.2      5.0 MiB  old.lan:/b, pi-2
`,
    );
  });

  it("also lists those of a volume that was taken out of the app, and says how to get them", async () => {
    const snapshots = [snapshot("1234", "apps.notes-photos-before-update", 10)];
    assert.match(
      await backupsOfNotes({ unread: [], snapshots }),
      /volume notes-photos +1234 .* before update[^]*bramble apps restore notes-photos --to /,
    );
  });

  it("pairs the backup of an ID with the nearest ones, also incomplete ones, and a safety copy with none", () => {
    const tags = [files, rows];
    const at = (id: string) =>
      Object.fromEntries(backupsNear(backupsIn(inventory, [...tags, "radarr"]), id, tags));
    assert.deepEqual(at("bbbb"), { [files]: "@10", [rows]: "@12" });
    assert.deepEqual(at("9999"), { [files]: "@20", [rows]: "@21" });
    assert.deepEqual(at("cccc"), { [rows]: "@11" });
    assert.deepEqual([at("dddd"), at("8888")], [{}, {}]);
    assert.throws(() => at("aaaa"), /names several backups/);
  });

  it("does not take the backups of a database named like another's empty ones for those", () => {
    const snapshots = [snapshot("aaaa", `${rows}-empty`, 10)];
    const [backup] = backupsIn({ unread: [], snapshots }, [`${rows}-empty`, rows]);
    assert.deepEqual([backup?.tag, backup?.reason], [`${rows}-empty`, "regular"]);
  });
});

describe("bramble apps restore --to", () => {
  const to = "no-such-folder";
  for (const [wish, line] of [
    [{ app: "notes", path: "/data" }, /^--path needs --to/],
    [{ app: "notes", to, empty: true }, /--empty .* choose one$/],
    [{ to }, /^--to needs the name of one app$/],
    [{ app: "notes", to: __dirname }, /is not an empty folder/],
    [{ app: "notes", to: __filename }, /is not an empty folder/],
    [{ app: "notes", to, copy: "yesterday" }, /^--copy: yesterday names no backup/],
    [{ app: "notes", to, path: "../databases" }, /^--path: \S+ has \.\. in it/],
  ] as const) {
    it(`refuses before it reads the stack: ${line.source}, with ${JSON.stringify(wish).replace(__dirname, ".")}`, () => {
      const target = { stack: "none", directory: ".", print: () => undefined };
      assert.throws(() => downloadApp({ ...target, ...wish }), { message: line });
    });
  }
});
