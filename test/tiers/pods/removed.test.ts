import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { diary, inApp, placeOf } from "./support/diary";
import {
  asRoot,
  command,
  deploy,
  folder,
  kubectl,
  up,
  writeApps,
  writeSection,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const notes = { ...diary, uses: ["postgres"] };

async function shown(...words: string[]): Promise<string> {
  const text = await command(...words);
  console.log(`$ bramble ${words.join(" ")}\n${text}`);
  return text;
}

const write = (word: string) =>
  inApp("notes", `echo ${word} >/data/entry; psql -qc "CREATE TABLE ${word} ()"`);

const folders = async () => {
  const list = "find /var/lib/rancher/k3s -maxdepth 2 -name '*_notes-data*'";
  return ((await asRoot("bramble-1", list)) + (await asRoot("bramble-4", list))).trim();
};

describe("a removed app", () => {
  inTurn();
  before(oneServerIsUp);

  it("is named by `pulumi up` with the command that deletes it, and has its backups", async () => {
    await deploy({ notes });
    await write("milk");
    const { node, folder: path } = await placeOf("notes-data");
    // The first old copy has a write that no backup has. The second one is only outdated.
    await asRoot(node, `cp -a ${path} ${path}.unused-20260130T120000Z`);
    await command("apps", "backup", "notes");
    await asRoot(node, `cp -a ${path} ${path}.unused-20260131T120000Z`);
    writeApps({});
    await assert.rejects(command("apps", "delete", "notes", "--yes"), /notes is still deployed/);
    assert.match(await up(), /notes-data belongs to no app.*bramble apps delete notes\s/);
    const table = await shown("apps", "backups", "notes");
    for (const row of [/^notes +volume notes-data /m, /^notes +database notes /m])
      assert.match(table, row);
  });

  it("is deleted with all that it has left, and a copy with unsaved writes once that is named", async () => {
    const said = await shown("apps", "delete", "notes", "--backups", "--yes");
    assert.match(said, /0130T120000Z stays: .* bramble apps delete notes-data$/m);
    assert.match(await folders(), /^\S+\.unused-20260130T120000Z$/);
    await shown("apps", "delete", "notes-data", "--yes");
    assert.equal(await folders(), "");
    assert.doesNotMatch(await kubectl("get pv,pvc --all-namespaces"), /notes/);
    const names = await kubectl(
      "exec --namespace postgres svc/postgres-rw -- psql -qtAc 'SELECT datname FROM pg_database UNION SELECT rolname FROM pg_roles'",
    );
    assert.deepEqual(names.match(/notes|guestbook/g), ["guestbook"]);
    assert.match(await command("log"), /deletion of what notes has left +succeeded/);
  });

  it("starts empty when it comes back", async () => {
    await deploy({ notes });
    const found = await eventually(() =>
      inApp("notes", 'ls /data; psql -qtAc "SELECT relname FROM pg_stat_user_tables"'),
    );
    assert.equal(found, "installation\nentries");
  });

  it("can be downloaded and deleted also if it was the last app", async () => {
    await write("bread");
    writeSection("apps", () => ({}));
    await up();
    const to = join(folder(), "download");
    await shown("apps", "restore", "notes", "--to", to);
    assert.equal(readFileSync(join(to, "notes-data/entry"), "utf8"), "bread\n");
    assert.match(
      await shown("apps", "delete", "notes", "--backups", "--yes"),
      /^1 backup of volume notes-data/m,
    );
    assert.equal(await folders(), "");
    await assert.rejects(command("apps", "backups", "notes"), /notes has no backups/);
  });
});
