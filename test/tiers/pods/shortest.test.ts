import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { inApp, placeOf } from "./support/diary";
import {
  ask,
  asRoot,
  assertSettled,
  callWhile,
  command,
  kubectl,
  up,
  writeSection,
} from "./support/lab";
import { notesUrl, writeShortestStack, written } from "./support/shortest";

const { notes, db } = written["bramble:apps"];
const { wiki } = written["bramble:releases"];
const size = "1Gi";

/** Shows the lines of a run that tell the story, and returns all of them. */
function shown(said: string): string {
  const summary = said.slice(said.lastIndexOf("Diagnostics:"));
  const lines = summary.match(
    /^ *(error: |The update|warning: (backup|notes|memo|wiki|The vol)).*/gm,
  );
  console.log([...new Set(lines)].join("\n"));
  return summary;
}

let acknowledged = 0;

/** Deploys these apps beside the database while a client writes. Returns what the run has said. */
async function upWhileWriting(apps: object, outcome: "succeeds" | "fails"): Promise<string> {
  writeSection("apps", () => ({ db, ...apps }));
  let said = "";
  const run = async () => {
    if (outcome === "succeeds") said = await up();
    else await assert.rejects(up(), ({ message }: Error) => Boolean((said = message)));
  };
  const { answered } = await callWhile(`${notesUrl}write`, run, 5000);
  assert.ok(answered > 0, "no write was acknowledged");
  acknowledged += answered;
  return shown(said);
}

/** The writes in the database, and then those in each volume. */
const counts = () => eventually(async () => JSON.parse(await ask(notesUrl)) as number[]);

/** @param inPhotos the writes from while the app had that volume. */
async function assertWhole(inPhotos = acknowledged): Promise<void> {
  const found = await counts();
  console.log(`    database and volumes have ${found.join(", ")} of ${acknowledged} writes`);
  const [inDatabase = 0, inData = 0, photos = 0] = found;
  assert.ok(Math.min(inDatabase, inData) >= acknowledged && photos >= inPhotos);
}

const inWiki = (text: string) => inApp("wiki", text, "wiki");
const wikiData = () => eventually(() => inWiki("cat /data/installation /data/pages"));

/** Starts the job that the night would start, and returns how it has ended. */
async function nightlyBackup(name: string): Promise<string> {
  await kubectl(`create job --namespace wiki ${name} --from cronjob/backup-wiki-pages`);
  const ended = `--selector job-name=${name} --output 'jsonpath={.items[0].status.containerStatuses[0].state.terminated.message}'`;
  const message = await eventually(
    () => kubectl(`get pods --namespace wiki ${ended}`),
    (text) => text !== "",
  );
  await kubectl(`delete job --namespace wiki ${name} --cascade=foreground`);
  return message;
}

describe("the shortest stack file, on one host", () => {
  inTurn();
  /** The app as it has last been deployed. */
  let app = notes;

  before(async () => {
    await writeShortestStack();
    await up();
    await counts();
  });

  it("backs up every volume, and leaves Pulumi nothing to do", async () => {
    const jobs = await kubectl("get cronjobs --all-namespaces --output name");
    for (const name of ["notes-data", "notes-photos", "db-[\\w-]+", "wiki-pages"])
      assert.match(jobs, new RegExp(`/backup-${name}$`, "m"));
    await assertSettled();
    await up("--expect-no-changes");
  });

  it("keeps every write through an update that destroys them and crashes", async () => {
    const said = await upWhileWriting({ notes: { ...app, image: "example/notes:2" } }, "fails");
    assert.match(said, /notes: undone/);
    await assertWhole();
  });

  it("keeps every write through a changed mount path", async () => {
    const moved = (more: object) => ({
      ...app,
      environment: { DATA: "/app/data" },
      volumes: { "/app/data": { size, ...more }, "/photos": { size } },
    });
    const said = await upWhileWriting({ notes: moved({}) }, "fails");
    assert.match(said, /`name: notes-data`/);
    assert.doesNotMatch(said, /apps delete/);
    app = moved({ name: "notes-data" });
    await upWhileWriting({ notes: app }, "succeeds");
    await assertWhole();
  });

  it("keeps every write through a rename without `formerly`", async () => {
    assert.match(await upWhileWriting({ memo: app }, "fails"), /`formerly: notes`/);
    app = { ...app, formerly: "notes" };
    await upWhileWriting({ memo: app }, "succeeds");
    await assertWhole();
  });

  it("keeps every write to a volume that is taken out and put back", async () => {
    const volumes = { "/app/data": { size, name: "notes-data" } };
    const before = acknowledged;
    const said = await upWhileWriting({ memo: { ...app, volumes } }, "succeeds");
    assert.match(said, /backup before the update: .*apps\.notes-photos/);
    const { folder } = await placeOf("notes-photos");
    const left = Number(await asRoot("bramble-1", `stat -c %s ${folder}/entries`));
    assert.ok(left >= before);
    await upWhileWriting({ memo: app }, "succeeds");
    await assertWhole(left);
  });

  it("backs a chart up before its upgrade, and restores its volume when the folder is lost", async () => {
    await inWiki("echo first >>/data/pages");
    const saved = await wikiData();
    writeSection("releases", () => ({ wiki: { ...wiki, version: "1.1.0" } }));
    assert.match(shown(await up()), /backup before the upgrade of wiki/);
    const { folder } = await placeOf("wiki-pages");
    await asRoot("bramble-1", `rm -r ${folder}; install -d -m 777 ${folder}`);
    await kubectl("delete pods --namespace wiki --selector app=wiki");
    assert.notEqual(await wikiData(), saved);
    assert.match(await nightlyBackup("refused"), /not saved: the volume has lost the data/);
    assert.match(shown(await up()), /wiki-pages had lost its data, and is restored/);
    assert.equal(await wikiData(), saved);
  });

  it("restores that volume from the nightly backup when its claim is deleted too", async () => {
    await inWiki("echo second >>/data/pages");
    const saved = await wikiData();
    assert.match(await nightlyBackup("nightly"), /"result":"saved"/);
    const { folder } = await placeOf("wiki-pages");
    const volume = await kubectl("get pvc -n wiki wiki-pages --output jsonpath={.spec.volumeName}");
    await kubectl("delete pvc --namespace wiki wiki-pages --wait=false");
    await kubectl("delete pods --namespace wiki --selector app=wiki");
    await kubectl(`delete pv ${volume} --timeout 120s`);
    await asRoot("bramble-1", `rm -rf ${folder}`);
    assert.match(shown(await up()), /wiki-pages had lost its data, and is restored/);
    assert.equal(await wikiData(), saved);
    await up("--expect-no-changes");
  });

  it("backs the chart up before its removal, and refuses a run that would leave that out", async () => {
    const rows = async () =>
      (await command("apps", "backups", "wiki")).match(/wiki-pages/g)?.length;
    const before = (await rows()) ?? 0;
    writeSection("releases", () => ({}));
    await assert.rejects(
      up("--target", "**Release::wiki", "--target-dependents"),
      /could remove wiki without a backup/,
    );
    assert.match(shown(await up()), /backup before the removal of wiki/);
    await eventually(
      () => kubectl("get cronjobs,pvc --namespace wiki --output name"),
      (text) => text === "",
    );
    assert.equal(await rows(), before + 1);
  });
});
