import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { databasesIn } from "../../../config/derived";
import { problemLine } from "../../../config/problems/problems";
import { checkRules } from "../../../config/rules/all";
import { configSchema } from "../../../config/schema";
import { ownCluster } from "../../support/program";

const volumes = { "/data": { name: "notes", size: "1Gi" } };
const notes = { image: "acme/notes:1", port: 80, uses: ["postgres"] };
const job = { image: "acme/notes:1", uses: ["postgres"], schedule: "0 3 * * *" };

const refusals = (apps: object) =>
  checkRules(configSchema.parse({ ...ownCluster, apps }))
    .problems.map(problemLine)
    .filter((line) => line.includes(".database"));

describe("a job that gets another database than its app", () => {
  it("is refused with both choices", () => {
    assert.deepEqual(refusals({ "notes-nightly": job, notes }), [
      "bramble:apps.notes-nightly.database: notes-nightly has the image of notes, but a database of its own: set `database: { name: notes }` to use that of notes, or `database: { name: notes-nightly }` to keep its own",
    ]);
  });

  for (const [what, apps, advice] of [
    ["another tag", { notes, job: { ...job, image: "acme/notes:2" } }, /name: notes }` to use/],
    [
      "only a volume in common",
      { notes: { ...notes, volumes }, job: { ...job, image: "acme/tools:1", volumes } },
      /job has a volume of notes/,
    ],
    [
      "MariaDB",
      { notes: { ...notes, uses: ["mariadb"] }, job: { ...job, uses: ["mariadb"] } },
      /name: notes }` to use/,
    ],
    [
      "a worker that has the image of the app, and Valkey",
      {
        notes: { ...notes, uses: ["valkey"] },
        worker: { image: notes.image, uses: ["valkey"] },
      },
      /^bramble:apps.worker.database: .*name: notes }` to use/,
    ],
    ["a renamed app", { notes: { ...notes, formerly: "diary" }, job }, /name: diary }` to use/],
    ["a renamed job", { notes, job: { ...job, formerly: "cron" } }, /name: cron }` to keep/],
    [
      "two apps of its image, of which one has its volume",
      { diary: notes, notes: { ...notes, volumes }, job: { ...job, volumes } },
      /name: notes }` to use/,
    ],
    [
      "a worker that has both the image and a volume of the app",
      { worker: { ...job, schedule: undefined, volumes }, notes: { ...notes, volumes } },
      /^bramble:apps.worker.database: .*name: notes }` to use/,
    ],
  ] as const)
    it(`gets one refusal with ${what}`, () => {
      const found = refusals(apps);
      assert.equal(found.length, 1, found.join("\n"));
      assert.match(found[0] ?? "", advice);
    });

  for (const [what, apps] of [
    ["it names the app's database", { notes, job: { ...job, database: { name: "notes" } } }],
    ["it names its own", { notes, job: { ...job, database: { name: "job" } } }],
    ["the app names the job's", { notes: { ...notes, database: { name: "job" } }, job }],
    ["it is another program", { notes, job: { ...job, image: "acme/report:1" } }],
    ["it uses another server", { notes, job: { ...job, uses: ["mariadb"] } }],
    ["it uses no database", { notes, job: { ...job, uses: [] } }],
    ["it is disabled", { notes, job: { ...job, enabled: false } }],
    ["it is a second installation", { notes, diary: notes }],
    ["two workers have only their image in common", { notes, bot: { ...notes, port: undefined } }],
    ["both are jobs", { daily: job, weekly: job }],
  ] as const)
    it(`gets none if ${what}`, () => {
      assert.deepEqual(refusals(apps), []);
    });
});

describe("the manual's nightly job", () => {
  const page = readFileSync(join(__dirname, "../../../docs/apps.md"), "utf8");
  const [, block = ""] = /## A nightly job[^]*?```yaml\n([^]*?)```/.exec(page) ?? [];
  const apps = (parse(block) as { "bramble:apps": Record<string, object> })["bramble:apps"];

  it("is valid, and has the database of its app", () => {
    const config = configSchema.parse({ ...ownCluster, apps });
    assert.deepEqual(checkRules(config).problems, []);
    assert.deepEqual([...databasesIn(config, "postgres")], [["notes", ["notes", "notes-nightly"]]]);
    assert.deepEqual(refusals(apps), []);
  });

  it("gets the refusal that the page shows without its `database`", () => {
    const forgotten = { ...apps["notes-nightly"], database: undefined };
    const [refusal = "none"] = refusals({ ...apps, "notes-nightly": forgotten });
    assert.ok(page.includes(`\n${refusal}\n`), refusal);
  });
});
