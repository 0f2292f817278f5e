import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { parse } from "yaml";
import { readPulumiConfig } from "../../../config/read/pulumiConfig";
import { ownCode, ownProgram } from "../../../config/stored/ownCode";
import {
  lackWarning,
  openRecovery,
  recoveryContents,
  sealRecovery,
} from "../../../config/stored/recoveryFile";
import { recoveredFiles, recoveryNote } from "../../../operations/init/recoveredCode";
import { withFiles, writeFiles } from "../../support/files";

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
      [{ "Pulumi.json": '{\n\t"main": "a.js"\n}', "a.js": "1" }, "a.js"],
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

  it("takes no file beside the folder for its program", async () => {
    for (const beside of ["home.json", "home.js", "home.ts"]) {
      await withFiles({ [beside]: "{}", "home/index.js": "mine();" }, (parent) => {
        const folder = join(parent, "home");
        assert.deepEqual(Object.keys(ownCode(folder) ?? {}), ["index.js"]);
        writeFiles(folder, { "index.js": plain });
        assert.equal(ownProgram(folder), undefined);
      });
    }
  });

  it("has nothing for a folder as `init` makes it", async () => {
    for (const rest of ["", "config: stacks", "config: {}", "backend: { url: s3://state }"]) {
      const files = { "index.js": plain, "package.json": "{}", "Pulumi.yaml": `name: a\n${rest}` };
      await withFiles(files, (folder) => {
        assert.equal(ownCode(folder), undefined, rest);
      });
    }
  });

  it("brings back the settings of the project file, as Pulumi reads them", async () => {
    const scalar = fc.constantFrom(
      ...`0755 1.10 1e3 0x1F 12345678901234567890 yes ~ true "1" 2027-01-03 1_000 '' +1 .5`.split(
        " ",
      ),
      "",
      "a b ".repeat(40),
    );
    const samples = await fc.sample(fc.tuple(scalar, scalar, fc.constantFrom("\n", "\r\n", "\r")), {
      seed: 1,
      numRuns: 60,
    });
    for (const [first, second, newline] of samples) {
      const project =
        `name: bramble\nmain: src/\nconfig:\n  bramble:apps:\n    value:\n      a: &a ${first}\n      b: *a\n      c: { d: ${second} }\n`.replaceAll(
          "\n",
          newline,
        );
      const stackFile = { "Pulumi.home.yaml": "config: {}" };
      await withFiles({ ...stackFile, "Pulumi.yaml": project, "src/index.js": plain }, (lost) => {
        const back = Object.entries(recoveredFiles(ownCode(lost) ?? {}, "file:///here"));
        const folder = join(lost, "new");
        writeFiles(folder, stackFile);
        for (const [name, text] of back) writeFiles(folder, { [name]: text.toString() });
        const [before, after] = [lost, folder].map((one) => readPulumiConfig("home", one)?.values);
        assert.deepEqual(after, before, project);
        assert.equal(readFileSync(join(folder, "src/index.js"), "utf8"), plain);
      });
    }
  });

  it("brings a project file in JSON back as YAML", () => {
    const json = JSON.stringify({ config: { "a:b": { value: [1, "1", true] } } }, null, "\t");
    const back = recoveredFiles({ "Pulumi.yaml": Buffer.from(json).toString("base64") }, undefined);
    assert.deepEqual(parse(String(back["Pulumi.yaml"])), JSON.parse(json));
  });

  it("does not call a project file or a manifest restored that the folder had already", async () => {
    const lost = {
      "index.js": plain,
      "Pulumi.yaml": "name: bramble\nconfig: { bramble:apps: { value: {} } }",
      "package.json": '{"dependencies":{"a":"1"}}',
    };
    const code = await withFiles(lost, (folder) => ownCode(folder));
    const verdicts = (files: Record<string, string>) =>
      withFiles({ ...lost, ...files }, (folder) =>
        recoveryNote(code, folder)
          .match(/.*(?=: NOT)/g)
          ?.filter(Boolean),
      );
    assert.equal(
      await verdicts({ "package.json": '{"dependencies":{"a":"2","b":"1"}}' }),
      undefined,
    );
    assert.deepEqual(await verdicts({ "Pulumi.yaml": "name: bramble", "package.json": "{}" }), [
      "Pulumi.yaml",
      "package.json",
    ]);
  });

  it("has each file that settings, code and manifests name, or warns of it in one line", async () => {
    const inside = {
      "index.js": `${plain}require("../shared/names"); readFileSync("/etc/passwd"); mount("/etc/group");`,
      "package.json":
        '{"dependencies":{"a":"file:sdks/a","b":"link:../b","@bramble-k3s/bramble":"file:b.tgz"}}',
      "tsconfig.json": '{ // Why.\n"extends": "./base" }',
      "base.json": "{}",
      "sdks/a/index.js": "",
      "Pulumi.ca.yaml": "named by a setting",
      "charts/small.tgz": "",
    };
    const others = {
      "charts/large.tgz": "x".repeat(300_000),
      "b.tgz": "",
      "../shared/names.js": "",
    };
    const files = Object.entries({ ...inside, ...others }).map(
      ([name, text]) => [join("home", name), text] as const,
    );
    await withFiles(Object.fromEntries(files), (parent) => {
      const folder = join(parent, "home");
      const named = [join(folder, "charts"), join(folder, "Pulumi.ca.yaml"), "~/k3s"];
      const contents = recoveryContents("home", {}, folder, undefined, named);
      const back = Object.keys(recoveredFiles(contents.code ?? {}, undefined));
      assert.deepEqual(back.sort(), Object.keys(inside).sort());
      assert.equal(
        lackWarning(contents),
        "the recovery file lacks ~/k3s, ../shared/names.js, /etc/passwd, ../b (outside the stack's folder); charts/large.tgz (unreadable, or beyond 256 kB in all): keep a copy that outlasts this machine",
      );
      assert.match(recoveryNote(contents.code, folder), /^~\/k3s: NOT restored, outside/m);
    });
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
    for (const pieces of await fc.sample(fc.array(piece), { seed: 1, numRuns: 100 })) {
      const files = { outside: "", "home/index.js": `1;"${pieces.join('" "')}"` };
      await withFiles(files, (folder) => {
        const code = Object.entries(ownCode(join(folder, "home")) ?? {});
        assert.deepEqual(
          code.flatMap(([name, content]) => (content === null ? [] : [name])),
          ["index.js"],
        );
      });
    }
  });
});
