import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { keepOverseerr } from "../../../../components/media/wiring/keepOverseerr";
import { withFolder } from "../../../support/folders";

const script = join(__dirname, "../../../../components/media/wiring/keepOverseerr.ts");

type Files = Readonly<Record<string, string>>;

function write(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function filesIn(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(
    paths.map((path) => [path.slice(folder.length + 1), readFileSync(path, "utf8")]),
  );
}

const data = {
  "settings.json": JSON.stringify({ clientId: "a", main: { apiKey: "key" } }),
  "db/db.sqlite3": "requests",
  "db/db.sqlite3-wal": "the newest requests",
};

const copied = Object.fromEntries(
  Object.entries(data).map(([name, text]) => [`before-seerr/${name}`, text]),
);

const given = (files: Files, test: (folder: string) => void) => () =>
  withFolder((folder) => {
    write(folder, files);
    test(folder);
    return Promise.resolve();
  });

describe("before a start of Seerr", () => {
  const logs = { "logs/overseerr.log": "a line" };

  it(
    "Overseerr's settings and database are copied, also after a copy that was cut short",
    given({ ...data, ...logs, "before-seerr.partial/db/half": "" }, (folder) => {
      keepOverseerr(folder);
      assert.deepEqual(filesIn(folder), { ...data, ...logs, ...copied });
    }),
  );

  it(
    "a half-converted database does not replace the copy",
    given({ ...data, ...copied, "db/db.sqlite3": "half converted" }, (folder) => {
      keepOverseerr(folder);
      assert.partialDeepStrictEqual(filesIn(folder), copied);
    }),
  );

  for (const [what, files] of Object.entries<Files>({
    "a new folder": {},
    "Seerr's own data": { ...data, "settings.json": '{"main":{"mediaServerType":1}}' },
  }))
    it(
      `${what} stays as it is`,
      given(files, (folder) => {
        keepOverseerr(folder);
        assert.deepEqual(filesIn(folder), files);
      }),
    );

  it(
    "the settings of an Overseerr that has never run are removed",
    given({ "settings.json": '{"main":{"apiKey":"key"}}' }, (folder) => {
      keepOverseerr(folder);
      assert.deepEqual(filesIn(folder), {});
    }),
  );

  it(
    "settings that cannot be read keep Seerr from starting",
    given({ "settings.json/folder": "" }, (folder) => {
      const { status, stdout } = spawnSync(process.execPath, ["--import=tsx", script, folder], {
        encoding: "utf8",
      });
      assert.equal(status, 1);
      assert.match(stdout, /^Overseerr's data cannot be copied: EISDIR/);
    }),
  );
});
