import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { loadSettings } from "../../../stacks/loadSettings";
import { valuesIn } from "../../../config/problems/problems";
import { parseGoYaml } from "../../../config/read/goYaml";
import { BeyondLimit, stackFileLimits } from "../../../config/read/yamlLimits";
import { runInProcess } from "../../../operations/lib/program/inProcess";
import { editStackFile, stackTextValue } from "../../../operations/lib/stackFile/edit";
import { readStackFile } from "../../../operations/lib/stackFile/read";
import { planAt } from "../../../operations/plan/against";
import { writeFiles } from "../../support/files";
import { withFolder } from "../../support/folders";

const read = (text: string) => parseGoYaml(Buffer.from(text), "file")[0]?.value;
const lines = (length: number, line: (index: number) => string) =>
  Array.from({ length }, (_, index) => `${line(index)}\n`).join("");

/** Lists of aliases of the list before. */
const nested = (widths: readonly number[], leaf = "[]") =>
  `a0: &a0 ${leaf}\n` +
  lines(widths.length, (at) => `a${at + 1}: &a${at + 1} [${`*a${at},`.repeat(widths[at] ?? 0)}]`);

describe("the limits of a stack file", () => {
  for (const [limit, most, fileOf] of [
    ["1,000,000 bytes", 1_000_000, (size: number) => "#".repeat(size)],
    ["100,000 lines", 100_000, (size: number) => "\n".repeat(size)],
    ["2,000 keys", 2000, (size: number) => lines(size, (at) => `k${at}:`)],
    ["50 levels", 50, (size: number) => `${"[".repeat(size)}a${"]".repeat(size)}`],
    ["100 documents", 100, (size: number) => "---\n".repeat(size)],
    ["50,000 values", 498, (size: number) => nested([size], `[${"a,".repeat(99)}]`)],
    ["5,000 aliases", 49, (size: number) => nested([99, size])],
  ] as const) {
    it(`allow ${limit}, and no more`, () => {
      read(fileOf(most));
      const message = new RegExp(`^file has more than ${limit}.*: .*$`);
      assert.throws(() => read(fileOf(most + 1)), { message });
    });
  }

  it("count the text and the levels that aliases add, and brackets that stay open", () => {
    assert.throws(() => read(nested([100], "a".repeat(10_000))), /written out, has .* bytes/);
    assert.throws(() => read(nested(Array<number>(60).fill(1))), /50 levels.*line 50/);
    assert.throws(() => read("[".repeat(500_000)), /50 levels/);
  });

  it("leave room for any number of closing quotes as the Pulumi CLI writes them", () => {
    const values = read(lines(500, (at) => `k${at}: ['a\n\n']`)) as object;
    assert.deepEqual(Object.values(values), Array(500).fill(["a\n"]));
  });

  it("refuse nested aliases exactly if they are too many", async () => {
    const shapes = fc.array(fc.integer({ min: 1, max: 20 }), { maxLength: 8 });
    const property = fc.property(shapes, fc.constantFrom("[]", "{}", "a", ""), (widths, leaf) => {
      let [inLast, aliases] = [0, 0];
      for (const width of widths) aliases += inLast = width * (1 + inLast);
      const size = () => [...valuesIn(read(nested(widths, leaf)))].length;
      if (aliases > stackFileLimits.aliases) assert.throws(size, BeyondLimit);
      else assert.equal(size(), 2 + widths.length + aliases);
    });
    await fc.assert(property, { seed: Number(process.env["BRAMBLE_SEED"] ?? 1), numRuns: 40 });
  });

  it("hold for commands, edits, the program and another revision", () =>
    withFolder(async (folder) => {
      const [text, refusal] = [nested([20, 20, 20]), /has more than 5,000 aliases/];
      writeFiles(folder, { "Pulumi.home.yaml": text });
      assert.throws(() => readStackFile("home", {}, folder), refusal);
      assert.throws(() => editStackFile("home", { a: 1 }, folder), refusal);
      assert.throws(() => stackTextValue(text, "a"), refusal);
      const program = () => {
        assert.throws(() => loadSettings(folder), refusal);
      };
      const make = () => Promise.resolve({});
      await runInProcess(program, {
        stack: "home",
        config: {},
        secretKeys: [],
        preview: true,
        make,
      });
      for (const words of ["init -q", "add .", "-c user.name=a -c user.email=a@b commit -qm a"])
        execFileSync("git", words.split(" "), { cwd: folder });
      await assert.rejects(planAt("home", "HEAD", folder), refusal);
    }));
});
