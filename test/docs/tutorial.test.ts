import assert from "node:assert/strict";
import { join } from "node:path";
import { imageReference } from "../../catalogue/images";
import { imagesFor } from "../../lab/images/images";
import { readStackConfig } from "../../operations/lib/stackFile/read";
import { withFolder } from "../support/folders";
import {
  hasSettings,
  missingLines,
  readSections,
  scriptOf,
  tutorialPage,
} from "../support/tutorial";
import { finish } from "../tiers/support/finish";

const block = (language: string, text: string) => `\`\`\`${language}\n${text}\n\`\`\``;

describe("the tutorial", () => {
  const page = tutorialPage();
  const commands = readSections(page)
    .flatMap(({ steps }) => steps.map((step) => step.commands))
    .join("\n");

  it("shows output in each of its seven steps, and says what differs on Pis", () => {
    const steps = page.split(/^## /m).filter((text) => /^\d\./.test(text));
    assert.equal(steps.length, 7);
    for (const text of steps) assert.match(text, /```text[^]*\*\*On Pis,\*\*/);
  });

  it("has no command with kubectl", () => {
    assert.doesNotMatch(commands, /kubectl/);
  });

  it("uses an image that a lab without Internet access serves", () => {
    const [, image = "none"] = /image: (\S+)/.exec(commands) ?? [];
    const served = imagesFor(readStackConfig("local")).map(({ replaces }) =>
      imageReference(replaces),
    );
    assert.ok(served.includes(image), image);
  });
});

describe("the test of the tutorial", () => {
  it("gives each block of commands its own output, settings and comments", () => {
    const page = [
      "# Title",
      "## One",
      "<!-- fails -->",
      block("sh", "# no heading\nfalse"),
      block("text", "a\n\nb"),
      "### Two",
      "<!-- needs: tinyauth -->",
      block("sh", "true"),
      block("yaml", "a: 1"),
    ];
    assert.deepEqual(readSections(page.join("\n\n")), [
      {
        title: "One",
        steps: [{ commands: "# no heading\nfalse", fails: true, shown: ["a", "b"], settings: [] }],
      },
      {
        title: "Two",
        needs: "tinyauth",
        steps: [{ commands: "true", fails: false, shown: [], settings: [{ a: 1 }] }],
      },
    ]);
  });

  it("refuses what it would not check", () => {
    const indented = block("sh", "true").replaceAll(/^/gm, "  ");
    for (const part of [block("text", "a"), block("bash", "true"), indented, "<!-- fail -->"])
      assert.throws(() => readSections(`# Title\n${part}`), /no test checks/);
  });

  it("accepts other times, sizes and column widths, and what the page leaves out", () => {
    const shown = ["notes  2027-01-02T10:00:00Z  1.5 kB in 3 s", "… done (…)"];
    const output = "first\n notes 2028-11-12T23:59:01Z 900 B in 12.5 s\r\nmore\nall done (7)\n";
    assert.deepEqual(missingLines(shown, output), []);
  });

  it("misses another status, a part of a line, another order and a second occurrence", () => {
    assert.deepEqual(missingLines(["HTTP 200"], "HTTP 404"), ["HTTP 200"]);
    assert.deepEqual(missingLines(["ready", "a.c"], "not ready\nabc"), ["ready", "a.c"]);
    assert.deepEqual(missingLines(["a", "b"], "b\na"), ["b"]);
    assert.deepEqual(missingLines(["a", "a"], "a"), ["a"]);
  });

  it("finds an excerpt in the stack file only with the same values", () => {
    const settings = { app: { public: true, users: ["a", "b"] }, other: 1 };
    assert.ok(hasSettings(settings, { app: { users: ["a", "b"] } }));
    for (const app of [{ public: "true" }, { users: ["a"] }, { absent: { port: 1 } }])
      assert.ok(!hasSettings(settings, { app }), JSON.stringify(app));
  });

  it("keeps variables and functions between blocks, and stops a block at its first failure", () =>
    withFolder(async (folder) => {
      const run = (text: string) => finish(["bash", "-c", scriptOf(text, join(folder, "shell"))]);
      assert.equal((await run('word="a b"; say() { echo "$word" >&2; }')).code, 0);
      assert.deepEqual(await run("say\nfalse | cat\nsay"), {
        code: 1,
        stdout: "a b\n",
        stderr: "",
      });
    }));
});
