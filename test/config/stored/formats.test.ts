import assert from "node:assert/strict";
import { appendFileSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import * as fc from "fast-check";
import { format } from "../../../config/format";
import { openRecovery, sealRecovery } from "../../../config/stored/recoveryFile";
import { addRecord, readRecords, recordsOf } from "../../../operations/lib/records/records";
import { withFolder } from "../../support/folders";
import { runSourced } from "../../support/shell";

const fixture = (...path: string[]) => join(__dirname, "../../fixtures", ...path);
const note = (text: string) =>
  ({ type: "note", time: "2026-03-01T18:04:05.000Z", operator: "admin", text }) as const;
const notesIn = (folder: string) => recordsOf("note", "home", folder).map(({ text }) => text);
const newer = /has format 4, and this Bramble reads up to 3: update Bramble/;

describe("stored files", () => {
  let printed: string;
  beforeEach(() => {
    printed = "";
    mock.method(process.stderr, "write", (text: string) => (printed += text));
  });
  afterEach(() => {
    mock.restoreAll();
  });

  it("give all records of format 1", () => {
    const shown = readRecords("home", fixture("format-1")).map((one) =>
      Object.values(one)
        .filter((value) => typeof value === "string" && !/\d-\w/.test(value))
        .join("|"),
    );
    assert.deepEqual(shown, [
      "drift|admin",
      "access|admin|hosts|SHA256:example|pi|1",
      "access|admin|cluster|guest|view in media|0A",
      "secrets|admin|rotated|due",
      "secrets|admin|rekey|new passphrase; failed",
      "run|admin|bootstrap|succeeded",
    ]);
    assert.equal(printed, "");
  });

  it("give all records of format 2, also the one in the line of a torn one", () => {
    assert.deepEqual(notesIn(fixture("format-2")), ["before the power cut", "after the power cut"]);
    assert.match(printed, /home\.jsonl:2 has something that is no record/);
    assert.equal(recordsOf("run", "home", fixture("format-2"))[0]?.outcome, "succeeded");
  });

  it("lose only the torn record, wherever it is torn and whatever it says", () => {
    const text = fc.oneof(
      fc.string({ unit: "binary", minLength: 1 }),
      fc.constant('{"type":"note","format":9}\r\n'),
    );
    const property = fc.property(text, fc.integer({ min: 2, max: 80 }), (words, cut) =>
      withFolder((folder) => {
        addRecord("home", note(words), folder);
        const file = addRecord("home", note(words), folder);
        truncateSync(file, readFileSync(file).length - cut);
        addRecord("home", note("next"), folder);
        writeFileSync(file, `\uFEFF${readFileSync(file, "utf8").replaceAll("\n", "\r\n")}`);
        assert.deepEqual(notesIn(folder), [words, "next"]);
      }),
    );
    return fc.assert(property, { seed: 26 });
  });

  it("take unknown fields of a record, and refuse a newer format", () =>
    withFolder((folder) => {
      const file = addRecord("home", note("one"), folder);
      assert.match(readFileSync(file, "utf8"), /"format":3/);
      appendFileSync(file, `${JSON.stringify({ ...note("two"), mood: "fine" })}\n`);
      assert.deepEqual(notesIn(folder), ["one", "two"]);
      appendFileSync(file, JSON.stringify({ ...note("three"), format: 4 }));
      assert.throws(() => notesIn(folder), newer);
    }));

  it("open a recovery file of format 2 or 3, and refuse a newer one", () => {
    const contents = openRecovery(
      readFileSync(fixture("format-2/home.recovery"), "utf8"),
      "example key",
    );
    assert.deepEqual(contents, { stack: "home", stackFile: "config: {}\n", passphrase: "example" });
    const sealed = sealRecovery(contents, "key", "0a1b2c3d");
    assert.deepEqual(openRecovery(`\uFEFF${sealed.replaceAll("\n", "\r\n")}`, "key"), contents);
    assert.throws(() => openRecovery(sealed.replace("format=3", "format=4"), "key"), newer);
  });

  it("keep every script off a host that a newer Bramble has set up", () =>
    withFolder((folder) => {
      assert.equal(runSourced([], 'say "$stored_format"', folder).stdout, `${format}\n`);
      writeFileSync(join(folder, "format"), "4\n");
      const { stdout, stderr } = runSourced([], "say ran", folder);
      assert.equal(stdout, "");
      assert.match(stderr, newer);
    }));
});
