import assert from "node:assert/strict";
import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readInput } from "../../../operations/import/input";
import { withFolder } from "../../support/folders";

describe("the input of an import", () => {
  it("reads the same in UTF-8 and UTF-16, without the byte order mark", () =>
    withFolder((folder) => {
      const [path, wide] = [join(folder, "a"), () => Buffer.from("\uFEFFé: 1\n", "utf16le")];
      for (const bytes of [Buffer.from("\uFEFFé: 1\n"), wide(), wide().swap16()]) {
        writeFileSync(path, bytes);
        assert.equal(readInput(path), "é: 1\n");
      }
    }));

  it("is refused when it is too large, no text, no file or missing", () =>
    withFolder((folder) => {
      const path = join(folder, "a");
      assert.throws(() => readInput(path), /a does not exist: check the path$/);
      assert.throws(() => readInput(folder), /is a folder/);
      assert.throws(() => readInput("/dev/null"), /is no regular file/);
      writeFileSync(path, Buffer.from("é", "latin1"));
      assert.throws(() => readInput(path), /save it as UTF-8/);
      truncateSync(path, 50_000_000);
      assert.throws(() => readInput(path), /has 50 MB, and the import reads at most 5 MB/);
    }));
});
