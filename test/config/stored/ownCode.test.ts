import assert from "node:assert/strict";
import { join } from "node:path";
import fc from "fast-check";
import { ownCode, ownProgram } from "../../../config/stored/ownCode";
import { openRecovery, recoveryContents, sealRecovery } from "../../../config/stored/recoveryFile";
import { recoveredFiles, recoveryNote } from "../../../operations/init/recoveredCode";
import { withFiles } from "../../support/files";

const plain = 'module.exports = require("@bramble-k3s/bramble");\n';

describe("config/stored/ownCode", () => {
  it("finds the file that Pulumi runs, unless it only starts Bramble", async () => {
    const lab = `require("tsx/cjs");\n// Why.\nrequire("/a/program.ts").dropDebuggingAids();\nmodule.exports = require("/a/index.ts");\n`;
    const cases: [Record<string, string>, string?][] = [
      [{}],
      [{ "index.js": plain.replace("\n", "\r\n") }],
      [{ "index.js": lab }],
      [{ "index.js": `${plain}require("./more");` }, "index.js"],
      [{ "index.js": 'module.exports = require("./main");' }, "index.js"],
      [{ "index.ts": "export {};" }, "index.ts"],
      [{ "index.js": plain, "package.json": '{\n\t"main": "a.js"\n}', "a.js": "1" }, "a.js"],
      [{ "index.js": plain, "Pulumi.yaml": "main: src/", "src/index.js": "1" }, "src/index.js"],
    ];
    for (const [files, wanted] of cases) {
      await withFiles(files, (folder) => {
        assert.equal(ownProgram(folder), wanted && join(folder, wanted), JSON.stringify(files));
      });
    }
  });

  it("brings back what the code names, and says what had no room", async () => {
    const named = {
      "index.js": `${plain}require("./lib/more"); read("big.bin", "records", "docs", "Pulumi.home.yaml");`,
      "lib/more.js": 'read(`${__dirname}/site/${page}`, "../manifests/*.yaml", "/etc/hostname");',
      "lib/site/ä b.html": "ü",
      "manifests/a.yaml": "kind: A",
    };
    const files = {
      ...named,
      "big.bin": "x".repeat(300_000),
      "notes.txt": "",
      "docs/runbooks/backup.md": "",
      "records/home.jsonl": "",
      "Pulumi.home.yaml": "",
      "Pulumi.yaml": "name: bramble\nbackend: { url: file:///lost }\n",
      "package.json": '{"dependencies":{"@bramble-k3s/bramble":"file:lost.tgz","a":"1"}}',
    };
    await withFiles(files, (folder) => {
      const { code } = openRecovery(sealRecovery(recoveryContents("home", {}, folder), "k"), "k");
      const back = Object.entries(recoveredFiles(code ?? {}, "file:///here"));
      assert.deepEqual(Object.fromEntries(back.map(([name, text]) => [name, text.toString()])), {
        ...named,
        "Pulumi.yaml": "name: bramble\nbackend:\n  url: file:///here\n",
        "package.json": '{\n  "dependencies": {\n    "a": "1"\n  }\n}\n',
      });
      assert.match(recoveryNote(code, folder), /^big\.bin: NOT restored, too large/m);
      assert.match(recoveryNote({ "index.js": "" }, folder), /^index\.js: NOT restored/);
    });
  });

  it("takes any text for code, and no file from outside the folder", async () => {
    const piece = fc.oneof(
      fc.string({ unit: "binary-ascii" }),
      fc.constantFrom('"', "'", "..", "../outside", "/", ".", "\0", "x".repeat(5000), "index.js/"),
    );
    for (const pieces of fc.sample(fc.array(piece), { seed: 1, numRuns: 100 })) {
      const files = { outside: "", "home/index.js": `1;"${pieces.join('" "')}"` };
      await withFiles(files, (folder) => {
        assert.deepEqual(Object.keys(ownCode(join(folder, "home")) ?? {}), ["index.js"]);
      });
    }
  });
});
