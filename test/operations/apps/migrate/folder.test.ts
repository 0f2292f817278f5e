import assert from "node:assert/strict";
import { partsOf, type Target } from "../../../../operations/apps/migrate/folder/layout";
import { type Entry, folderIn } from "../../../../operations/apps/migrate/folder/source";

const volume = (name: string, at: string, folder = "") => ({
  name,
  label: name,
  mounts: [{ at, folder }],
});
const data = volume("notes-data", "/data");
const database = { name: "postgres-notes", label: "", mounts: [], dumpFile: "database.dump" };
const all = [data, volume("notes-films", "/data/films", "own"), database];

/** These files, and the folders above them. */
function listing(names: string, mode = 0o640): Entry[] {
  const files = names.split(" ");
  const paths = files.flatMap((file) =>
    file.split("/").map((_, at, words) => words.slice(0, at + 1).join("/")),
  );
  return [...new Set(paths)].map((path) => ({
    path,
    type: files.includes(path) ? "f" : "d",
    mode,
    size: 1,
    time: 0,
    link: "",
  }));
}

const placed = (names: string, path?: string, targets: readonly Target[] = all) =>
  partsOf(listing(names), targets, path)
    .flatMap(({ target, entries }) =>
      entries.flatMap(({ type, to }) => (type === "f" ? `${target.name}:${to}` : [])),
    )
    .join(" ");

describe("where apps migrate puts a folder", () => {
  it("tells a folder from the host of an old app", () => {
    for (const host of ["nas", "pi@nas.lan", "ssh://pi@nas:2222", "pi@fd00::1", "::1"])
      assert.equal(folderIn(host), undefined, host);
    for (const path of [".", "./a:b", "/mnt/c/My Photos", "~", "photos/"])
      assert.deepEqual(folderIn(path), { path });
    assert.deepEqual(folderIn("pi@nas:/mnt/a:b"), { host: "pi@nas", path: "/mnt/a:b" });
    assert.deepEqual(folderIn("pi@[fd00::1]:photos"), { host: "pi@fd00::1", path: "photos" });
  });

  it("takes --path as the app sees it or in its volume", () => {
    assert.equal(placed("a", undefined, [data, database]), "notes-data:a");
    assert.equal(placed("a", "photos/", [data]), "notes-data:photos/a");
    assert.equal(placed("a", "/data//films/new/"), "notes-films:own/new/a");
    assert.equal(placed("a", "/data/films2"), "notes-data:films2/a");
  });

  it("gives each subfolder of a download to its volume or database", () => {
    const names = "notes-data/a notes-data/b/c notes-data/.bramble postgres-notes/database.dump";
    assert.equal(placed(names), "notes-data:a notes-data:b/c postgres-notes:database.dump");
    assert.equal(placed(names, "/data/b"), "notes-data:b/c");
  });

  it("never replaces more than the path that was downloaded", () => {
    const names = ["a", "a-wal", "b/c", "b/c-wal", "b/d/e", "my-journal/f", "my-journal/g"];
    for (let subset = 1; subset < 2 ** names.length; subset += 1) {
      const files = names.filter((_, bit) => subset & (1 << bit));
      for (const { path } of listing(files.join(" "))) {
        const got = files.filter(
          (one) => `${one}/`.startsWith(`${path}/`) || one === `${path}-wal`,
        );
        const [part] = partsOf(
          listing(got.map((one) => `notes-data/${one}`).join(" ")),
          all,
          undefined,
        );
        assert.ok(`${part?.whole ?? ""}/`.startsWith(`${path}/`), `${path} of ${files.join()}`);
      }
    }
  });

  it("gives usual modes to the files of a disk that has none", () => {
    const [part] = partsOf(listing("a/b", 0o777), [data], undefined);
    assert.deepEqual(
      part?.entries.map(({ mode }) => mode),
      [0o755, 0o644],
    );
  });

  for (const [names, path, reason] of [
    ["a", undefined, /--path: name a folder in \/data or \/data\/films/],
    ["a", "/date", /--path \/date: name a folder/],
    ["a", "/data/.restoring", /name a folder/],
    ["a", "/data/../etc", /has \.\. in it/],
    ["films/a", "/data", /would hide films/],
    ["incomplete-download/a", undefined, /has not ended/],
    ["notes-data/a diary-data/a", undefined, /diary-data is none of notes-data/],
    ["notes-data/a", "/data/b", /no files at \/data\/b/],
    ["postgres-notes/roles.sql", undefined, /database\.dump is missing/],
    ["notes-data/.dump-to-load", undefined, /the key dump/],
  ] as const)
    it(`refuses ${names} for ${path ?? "the app"}`, () => {
      assert.throws(() => placed(names, path), reason);
    });
});
