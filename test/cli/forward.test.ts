import * as fc from "fast-check";
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { formerScripts } from "../../cli/formerScripts";
import { translate } from "../../cli/forward";
import { run } from "../../components/shared/run";
import { stackFilePath } from "../../operations/lib/stackFile/read";
import { refused } from "../support/commandLine";
import { withFolder } from "../support/folders";
import { matchesGolden } from "../support/golden";
import { projectDirectory } from "../../operations/lib/ownPackage";

const textOf = (file: string) => readFileSync(join(projectDirectory, file), "utf8");

const released = `test unit check check:types check:lint check:format test:hosts test:care
  test:cluster test:alerts test:engine test:import lab plan hosts kubeconfig urls drill drift access
  ssh secrets adopt bench rollout power doctor score charts backup restore gitops rehearse policy
  scan hooks docs format`.split(/\s+/);

function today(line: string): string[] {
  const words = (line.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ""));
  return translate(words[0] ?? "", words.slice(1));
}

describe("the npm scripts of the first release", () => {
  it("all exist, and those of the table go through it", () => {
    const { scripts } = z
      .object({ scripts: z.record(z.string(), z.string()) })
      .parse(JSON.parse(textOf("package.json")));
    assert.deepEqual(
      released.filter((name) => !(name in scripts)),
      [],
    );
    for (const [name = ""] of Object.keys(formerScripts).map((key) => key.split(" "))) {
      assert.equal(scripts[name], `./bramble --npm-script ${name}`);
    }
  });

  // The golden file has every command line of that release's docs, and its other options.
  it("become the reviewed commands, which today's parser accepts", () => {
    const lines = textOf("test/golden/formerScripts.txt").match(/^\S.*/gm) ?? assert.fail();
    const results = lines.map((line) => {
      let words: string[];
      try {
        words = today(line);
      } catch (error) {
        assert.match(String(error), /no changes made: (use|see) \w+[^\n]*$/, line);
        return `${line}\n    ${String(error)}\n`;
      }
      if (words[0] !== "charts") assert.deepEqual(refused(words), []);
      if (words[1] === "run") assert.deepEqual(refused(words.slice(words.indexOf("--") + 1)), []);
      return `${line}\n    ${words.join(" ")}\n`;
    });
    matchesGolden("formerScripts.txt", results.join(""));
  });

  for (const line of [
    "restore production",
    "restore production snapshot --list",
    "restore production snapshot --reset-only --on pi-1",
    "restore production snapshot --on --dry-run",
    "restore production snapshot --yes=no",
    "restore production app-configs radarr --dry-run",
    "drill production rebuild pi-2",
    "drill production rebuild pi-2 --wipe --reflash",
    "drift production rate --heal",
    "drift production --format yaml",
    "secrets production rotate grafanaPassword --due",
    "backup snapshot",
  ]) {
    it(`do not guess what is meant by: ${line}`, () => {
      assert.throws(() => today(line), /no changes made|^Error: (usage:|--format)/);
    });
  }

  it("pass any text on as text", async () => {
    const text = fc.oneof(fc.string(), fc.constantFrom("--yes", "<name>", "$&", "#"));
    const property = fc.property(text, text, text, (stack, name, reason) => {
      const words = translate("secrets", [`--reason=${reason}`, "--", stack, "show", name]);
      const end = name.startsWith("-") ? ["--", name] : [name];
      assert.deepEqual(words, [
        "secrets",
        "show",
        `--stack=${stack}`,
        `--reason=${reason}`,
        ...end,
      ]);
    });
    await fc.assert(property, { seed: 1 });
  });

  const npm = (...words: readonly string[]) =>
    run("npm", ["run", "--silent", ...words], {
      cwd: projectDirectory,
      environment: { BRAMBLE_ENGINE: "false" },
    });

  it("run without a terminal, add no output, and pass the exit code on", () =>
    withFolder(async (folder) => {
      const hosts = "[{ name: pi-1, address: 10.69.1.11, role: server }]";
      const text = `config:\n  bramble:hosts: ${hosts}\n  bramble:media: { enabled: false }\n`;
      writeFileSync(stackFilePath("home", folder), text);
      const { code, stdout, stderr } = await npm(
        "secrets",
        "--",
        "home",
        "list",
        "--directory",
        folder,
      );
      assert.deepEqual([code, stderr], [2, ""]);
      assert.match(stdout, /^SECRET [^]*sshPrivateKey is missing/);
    }));

  it("refuse when npm has taken --dry-run for itself", async () => {
    const { code, stderr } = await npm("restore", "nowhere", "snapshot", "--dry-run");
    assert.equal(code, 1);
    assert.match(stderr, /^npm took --dry-run for itself; no changes made/);
  });
});
