import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { storeImages } from "../../../lab/images/registry";
import { type StackEdits } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { inApp, placeOf } from "./support/diary";
import { domain, routed } from "./support/imported";
import { asRoot, command, edit, kubectl, lab, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";
import { type Answer, startClients } from "./support/projects/clients";
import { projectImages } from "./support/projects/images";

const urls = {
  albums: `https://albums.${domain}/write`,
  board: `https://board.${domain}/write`,
  films: `https://films.${domain}/write`,
  hub: "http://10.77.0.14:8080/write",
  frame: `https://frame.${domain}/`,
  player: `https://player.${domain}/`,
};
type Called = keyof typeof urls;

const answers: Answer[] = [];
const answersOf = (app: Called) => answers.filter((one) => one.app === app);

/** The app, the UID and the restarts of each pod of a Deployment. */
async function pods(): Promise<string[]> {
  const fields = "{.spec.containers[0].name} {.metadata.uid} {..restartCount}";
  const list = `'jsonpath={range .items[*]}${fields}{"\\n"}{end}'`;
  return (await kubectl(`get pods -n apps --selector pod-template-hash -o ${list}`)).split("\n");
}

/** The version of an app's next answer. */
async function versionOf(app: Called): Promise<string | undefined> {
  const { length } = answersOf(app);
  return (await eventually(() => answersOf(app)[length], Boolean, 60))?.entry.split(" ")[0];
}

/** Runs `pulumi up` with these edits, and keeps its output in the lab's folder. */
async function update(edits: StackEdits) {
  edit(edits);
  const [before, began] = [await pods(), Date.now()];
  const { said, hasFailed } = await up().then(
    (text) => ({ said: text, hasFailed: false }),
    (error: unknown) => ({ said: (error as Error).message, hasFailed: true }),
  );
  writeFileSync(join(labFolder(lab), "projects.log"), said, { flag: "a" });
  const after = await pods();
  const gone = before.filter((pod) => !after.includes(pod));
  return {
    said,
    hasFailed,
    stopped: gone.map((pod) => pod.replace(/ .*/, "")).sort(),
    /** The longest time without an answer since the run began, in seconds. */
    downtime: (app: Called) => {
      const times = answersOf(app).flatMap(({ time }) => (time > began ? time : []));
      const gaps = [...times, Date.now()].map((time, index) => time - (times[index - 1] ?? began));
      return Math.round(Math.max(...gaps) / 1000);
    },
  };
}

const volume = (claim: string) => async () => {
  const { node, folder } = await placeOf(claim);
  return asRoot(node, `cat ${folder}/entries`);
};

async function database(): Promise<string> {
  await routed("albums", "save");
  return inApp("albums", 'psql -tAc "TABLE entries"');
}

/** Asserts that these places have each write that an app has ever acknowledged, and says how many. */
async function assertWhole(app: Called, ...places: (() => Promise<string>)[]): Promise<string> {
  const acknowledged = answersOf(app).map(({ entry }) => entry);
  assert.ok(acknowledged.length > 0);
  for (const read of places) {
    const stored = new Set((await read()).split("\n"));
    const lost = acknowledged.filter((entry) => !stored.has(entry));
    assert.equal(lost.length, 0, `${app} has lost ${lost.length} of ${acknowledged.length} writes`);
  }
  return `all ${acknowledged.length} writes kept`;
}

const show = (...facts: string[]) => {
  console.log(`      ${facts.join("; ")}`);
};

// One run updates several projects, since runs take the time. The slot `every-project` has the
// variants, on the fake cluster.
describe("updates of imported projects, while clients write", () => {
  let endClients: (() => Promise<void>) | undefined;
  let run: Awaited<ReturnType<typeof update>>;
  const down = (app: Called) => `${app} down for ${run.downtime(app)} s`;

  before(async () => {
    await oneServerIsUp();
    await storeImages(lab, projectImages);
    const projects = ["albums", "board", "library", "hub"];
    const files = projects.map((name) => join(__dirname, "support/projects", name));
    await command("apps", "import", ...files, "--offline", "--yes", "--answer=hub.node=bramble-4");
    await up();
    endClients = startClients(urls, answers);
    for (const app of Object.keys(urls) as Called[]) assert.equal(await versionOf(app), "1");
  });

  after(() => endClients?.());

  describe("to good versions", () => {
    before(async () => {
      run = await update({
        "apps.albums.environment.VERSION": "2",
        "apps.board.environment.VERSION": "2",
      });
      assert.ok(!run.hasFailed, run.said);
    });

    it("let a client save what it has buffered, before its database stops", async () => {
      assert.match(run.said, /albums: updated/);
      assert.equal(await versionOf("albums"), "2");
      const kept = await assertWhole("albums", database, volume("albums-photos"));
      show("albums: updated", kept, down("albums"));
    });

    it("start the peer without which a new version ends", async () => {
      assert.match(run.said, /board: the update stops board, board-api\. A crash would not be/);
      assert.match(run.said, /board: updated/);
      assert.equal(await versionOf("board"), "2");
      show("board: updated", await assertWhole("board", volume("board-posts")), down("board"));
    });

    it("stop neither a cache nor a reader", () => {
      assert.deepEqual(run.stopped, ["albums", "albums-db", "board", "board-api"]);
    });
  });

  describe("to bad versions", () => {
    before(async () => {
      run = await update({
        "apps.albums.environment.VERSION": "crash",
        "apps.hub.environment.VERSION": "unfit",
        "apps.subtitles.environment.VERSION": "hang",
        "apps.subtitles.startMinutes": 1,
      });
      assert.ok(run.hasFailed, run.said);
    });

    it("are undone with volume and database, although a cache keeps running", async () => {
      assert.match(
        run.said,
        /albums: the update stops albums, albums-db\. A crash would be undone with its data\. That would briefly stop frame/,
      );
      assert.match(run.said, /the entries are destroyed/);
      assert.match(run.said, /albums: undone/);
      assert.doesNotMatch(run.said, /^ *But /m);
      assert.deepEqual([await versionOf("albums"), await versionOf("frame")], ["2", "1"]);
      assert.ok(run.downtime("frame") < run.downtime("albums") - 20, down("frame"));
      const kept = await assertWhole("albums", database, volume("albums-photos"));
      show("albums: undone", kept, down("albums"), `its reader ${down("frame")}`);
    });

    it("are left if clients reach the new version before it is ready", async () => {
      assert.match(run.said, /hub: the update stops hub\. A crash would not be .*hostNetwork/);
      assert.match(run.said, /is not undone, because hub may have served meanwhile/);
      assert.match(run.said, /hub: left/);
      const { length } = answersOf("hub").filter(({ entry }) => entry.startsWith("unfit"));
      assert.ok(length > 0);
      const kept = await assertWhole("hub", volume("hub-data"));
      show("hub: left", kept, `${length} of them by the version that was never ready`);
    });

    it("are left if the new version hangs, while a reader of its volume serves", async () => {
      assert.match(run.said, /subtitles: the update stops films, subtitles\./);
      assert.match(run.said, /subtitles: left/);
      assert.equal(await versionOf("films"), "1");
      assert.ok(run.downtime("player") < 10, down("player"));
      const kept = await assertWhole("films", volume("films-media"));
      show("subtitles: left", kept, down("films"), `the reader ${down("player")}`);
    });

    it("stop a reader only if its volume is restored", () => {
      assert.deepEqual(run.stopped, ["albums", "albums-db", "films", "frame", "hub", "subtitles"]);
    });
  });
});
