import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";
import { refused } from "../support/commandLine";
import { shellBlocks } from "../support/shellBlocks";
import { projectDirectory } from "../../operations/lib/ownPackage";

/** The project's own files of these kinds in a folder and below. */
function filesIn(folder: string, kinds: readonly string[]): string[] {
  return readdirSync(join(projectDirectory, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => kinds.includes(extname(name)))
    .map((name) => join(folder, name));
}

/** Every page a reader may be sent to. */
const pages = [
  ...readdirSync(projectDirectory).filter((name) => name.endsWith(".md")),
  ...filesIn("docs", [".md"]),
  ...filesIn("contributing", [".md"]),
];

/** Code whose errors, alerts and help send people to pages and commands. */
const sources = [
  "catalogue",
  "cli",
  "components",
  "config",
  "operations",
  "stacks",
  "tools",
].flatMap((folder) => filesIn(folder, [".ts", ".sh", ".py", ".mjs", ".cjs", ".tmpl"]));

const textOf = (file: string): string => readFileSync(join(projectDirectory, file), "utf8");

/** The anchors of a page's headings, as GitHub makes them. */
function anchorsOf(text: string): string[] {
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

/** Why a link to a file of the project leads nowhere. */
function brokenLink(page: string, link: string, folder = dirname(page)): string[] {
  const [path = "", anchor] = link.split("#");
  const target = path === "" ? page : join(folder, path);
  if (!existsSync(join(projectDirectory, target))) return [`${page}: ${link}: no such file`];
  if (anchor === undefined || !target.endsWith(".md")) return [];
  return anchorsOf(textOf(target)).includes(anchor)
    ? []
    : [`${page}: ${link}: no such heading in ${relative(".", target)}`];
}

/** What a sentence may do with a command: name it without its arguments, and go on behind it. */
const allowedInText = ["missingArgument", "optionMissingArgument", "excessArguments", "help"];

/** A word of a shell command: quoted, to be filled in by the reader, or plain. */
const word = /'[^']*'|"[^"]*"|<[\w-]+>|[^\s'"|;&#<>()]+/;

/** The words after each `bramble` in a block of shell commands. */
function callsIn(block: string): string[][] {
  const call = new RegExp(`(?<![\\w/@-])(?:\\./|npx )?bramble((?: +(?:${word.source}))+)`, "g");
  const commands = block.replaceAll("\\\n", " ").replaceAll(/(^|\s)#.*$/gm, "");
  return [...commands.matchAll(call)].map(([, words = ""]) =>
    [...words.matchAll(new RegExp(word, "g"))].map(([text]) => text.replaceAll(/^['"]|['"]$/g, "")),
  );
}

describe("the documentation", () => {
  it("leads nowhere that does not exist", () => {
    const broken = pages.flatMap((page) => {
      const links = textOf(page)
        .replaceAll(/```[\s\S]*?```/g, "")
        .matchAll(/\]\(([^)\s]+)\)/g);
      return [...links]
        .map(([, link = ""]) => link)
        .filter((link) => !/^[a-z]+:/.test(link))
        .flatMap((link) => brokenLink(page, link));
    });
    assert.deepEqual(broken, []);
  });

  it("has each page that the code names, in the package and where the user's folder opens it", () => {
    const { files } = JSON.parse(textOf("package.json")) as { files: string[] };
    const holds = (entry: string, link: string) =>
      `${link.replace(/#.*/, "")}/`.startsWith(`${entry}/`);
    const isPacked = (link: string) =>
      files.some((entry) => holds(entry, link)) &&
      !files.some((entry) => entry.startsWith("!") && holds(entry.slice(1), link));
    const page = /(?:manualPage\(\s*["`]|(?<![\w/])(docs\/))([\w/-]+\.md(?:#[\w-]+)?)/g;
    const named = sources.flatMap((file) =>
      textOf(file)
        .split(/\n(?!\s*")/)
        .flatMap((line) =>
          [...line.matchAll(page)].map(([, plain, path = ""]) => {
            // These write pages.
            const isWriter = /^(tools\/docs|operations\/benchmark)\//.test(file);
            const isMessage = !isWriter && !/^\s*(\/\/|\/?\*|#)/.test(line);
            return { file, link: `docs/${path}`, isPlain: plain !== undefined && isMessage };
          }),
        ),
    );
    assert.ok(named.some(({ file }) => file === "config/derived.ts"));
    const problems = named.flatMap(({ file, link, isPlain }) => [
      ...brokenLink(file, link, "."),
      ...(isPacked(link) ? [] : [`${file}: ${link}: add it to files in package.json`]),
      // `init` links the runbooks, for text that must be the same on every machine.
      ...(isPlain && !holds("docs/runbooks", link) ? [`${file}: ${link}: use manualPage`] : []),
    ]);
    assert.deepEqual(problems, []);
  });

  it("names only commands and options that exist, as errors and alerts do", () => {
    const { scripts } = JSON.parse(textOf("package.json")) as { scripts: Record<string, string> };
    // The command reference is generated, and its usage lines are no commands to type.
    const written = pages.filter((page) => page !== "docs/commands.md");
    const unknown = [...written, ...sources].flatMap((file) => {
      const text = textOf(file);
      const npm = [...text.matchAll(/npm run (?:-s |--silent )?([a-z][a-z:]*)/g)]
        .map(([, script = ""]) => script)
        .filter((script) => !Object.hasOwn(scripts, script))
        .map((script) => `npm run ${script}`);
      const own = [
        ...text.matchAll(/(?<![\w"-])bramble (?!command|script)([a-z][^\n\\`'"|#;,.:)]*)/g),
      ].flatMap(([, line = ""]) => refused(line.trim().split(/\s+/), allowedInText));
      return [...npm, ...own].map((problem) => `${file}: ${problem}`);
    });
    assert.deepEqual([...new Set(unknown)], []);
  });

  it("has commands to copy that `bramble` accepts with all their arguments", () => {
    const problems = pages.flatMap((page) =>
      shellBlocks(page)
        .flatMap(callsIn)
        .flatMap((words) => refused(words))
        .map((problem) => `${page}: ${problem}`),
    );
    assert.deepEqual(problems, []);
  });
});
