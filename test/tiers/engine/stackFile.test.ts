import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { differingKey } from "../../../components/keyring/keysFile";
import { readValue } from "../../../config/read/parse";
import { readPulumiConfig } from "../../../config/read/pulumiConfig";
import { valueAt } from "../../../config/problems/problems";
import {
  configureStack,
  type LabStack,
  pulumi,
  pulumiEnvironment,
} from "../../../lab/pulumi/stack";
import { readStackFile } from "../../../operations/lib/stackFile/read";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { writeWithSecrets } from "../../../operations/secrets/write";
import { kubeconfig } from "../../support/program";
import { rowOfTexts } from "../../support/texts";
import { stackIn } from "../support/engine";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const seed = Number(process.env["BRAMBLE_SEED"] ?? 1);

const word = fc.oneof(
  fc.constantFrom(
    ...["022", "089", "0o17", "0X1f", "-0b11", "1_000", "1.10", "1.", ".5", "+.5", "1e3", "1e999"],
    ...["True", "FALSE", "tRue", "yes", "No", "on", "y", "~", "Null", "22:22", "1.2.3", "-0"],
    ...["123456789012345678", "0xffffffffffffffffff", "2026-01-31", "2026-2-30", "2026-1-2 3:4:5"],
    ...["2026-01-31T12:00:00.50Z", "2026-01-31T12:00:00", "2026-01-31t12:00:00-03:15", "ä", "a b"],
  ),
  fc.stringMatching(/^[-+.]?[0-9][0-9_.exob+-]{0,5}$/),
);
const scalar = fc.tuple(word, fc.nat(9)).map(([text, style]) => {
  return [`"${text}"`, `'${text}'`, `!!str ${text}`][style] ?? text;
});
const { value } = fc.letrec<{ value: string }>((inner) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    scalar,
    fc.constantFrom("*one", "{ <<: [*one, *two], b: 0 }", "{ a: 0, <<: *two }", "{ secure: true }"),
    fc.array(inner("value")).map((items) => `[${items.join(", ")}]`),
    fc.dictionary(fc.constantFrom("a", "b", "010", "1.50", "True", "no", "~"), inner("value")).map(
      (map) =>
        `{ ${Object.entries(map)
          .map(([key, item]) => `${key}: ${item}`)
          .join(", ")} }`,
    ),
  ),
}));

async function generated(): Promise<string> {
  const values = await fc.sample(value, { seed, numRuns: 400 });
  return [
    "one: &one { a: 022, b: 1 }",
    "two: &two { <<: *one, a: 2, c: [3] }",
    "config:",
    ...values.map(
      (text, at) => `  ${["", "bramble:", "other:"][at % 3] ?? ""}k${String(at)}: ${text}`,
    ),
    "",
  ].join("\n");
}

const windows = "\ufeffconfig:\r\n  a: |\r\n    ä\r\n    b\r\n  b: 'c\r\n    d'\r\n";

/** Stack files, some with `config` for Pulumi.yaml. */
const files: Readonly<Record<string, readonly [stack: string | Buffer, project?: string]>> = {
  "texts with an empty first line": [
    `config: { a: ${JSON.stringify(["\na\nb", "\n\na", "\n", "\n a", "\na \nb", "\na ", "\na\tb\n", "\né", "\n😀"])}, b: "\\na" }`,
  ],
  "lines of text that begin with a tab": ['config: { a: "\\ta\\nb" }'],
  "a BOM and CRLF": [windows],
  "UTF-16": [Buffer.from(windows, "utf16le")],
  "Latin-1": [Buffer.from("config:\n  a: ä\n", "latin1")],
  "empty, misplaced and old keys": [
    "config:\n  a:\n  b: { c, d: }\n  bramble:config:e: 'f'#g\nbramble:h: 1\n---\nconfig: { i: 1 }\n",
  ],
  "merged sections": ["x: &x { a: 1, bramble:b: 2 }\nconfig:\n  <<: *x\n  a: 3\n"],
  "brackets over several lines": ['config:\n  a: [\n    1,\n  2\n]\n  b: "c\n  d"\n'],
  "a bracket that stays open": ["config:\n  a: [1,\n  b: 2\n"],
  "a quote that stays open": ["config:\n  a: 'b\n  c: 2\n"],
  "a key twice": ["config:\n  a: { b: 1, b: 2 }\n"],
  "two merges": ["config:\n  a: { <<: { b: 1 }, <<: { c: 1 } }\n"],
  "a merged list": ["config:\n  a: { <<: [1] }\n"],
  "an alias without an anchor": ["config:\n  a: *b\n"],
  "an alias in its anchor": ["config:\n  a: &a [*a]\n"],
  "a question mark in braces": ["config:\n  a: { url: http://example.com/?b }\n"],
  "a tab": ["config:\n\ta: 1\n"],
  infinity: ["config:\n  a: [.inf]\n"],
  "two colons": ["config:\n  bramble:a:b: 1\n"],
  "config of Pulumi.yaml": [
    "config:\n  a: { b: 1 }\n",
    "config:\n  a: { value: { c: 2 } }\n  d: [022]\n  bramble:e: { default: f }\n  other:g: { value: 1.10 }\n  a.h: 3\n  i: { value: { j: True } }\n",
  ],
};

describe("plan reads a stack file as the CLI does", () => {
  let stack: LabStack;
  let project: string;
  let salt: string;
  const write = (name: string, text: string | Buffer) => {
    writeFileSync(join(stack.folder, name), text);
  };

  before(async () => {
    stack = await stackIn(mkdtempSync(join(tmpdir(), "bramble-stack-file-")), "home");
    const load = JSON.stringify(join(projectDirectory, "stacks", "loadSettings.ts"));
    mkdirSync(join(stack.folder, "program"));
    write("program/index.js", `module.exports = require(${load}).loadSettings().config.apps;`);
    await configureStack(stack, { config: {}, secretKeys: [] }, join(stack.folder, "program"));
    project = readFileSync(join(stack.folder, "Pulumi.yaml"), "utf8");
    const made = readFileSync(join(stack.folder, "Pulumi.home.yaml"), "utf8");
    salt = /^encryptionsalt: (.+)$/m.exec(made)?.[1] ?? assert.fail("no salt");
  });

  after(() => {
    rmSync(stack.folder, { recursive: true, force: true });
  });

  /** Numbers and maps by their value, since Go and JavaScript write JSON differently. */
  async function outcome(read: () => Promise<Record<string, string>>) {
    try {
      const entries = Object.entries(await read());
      return Object.fromEntries(entries.map(([key, text]) => [key, readValue(text)]));
    } catch {
      return "refused";
    }
  }

  /** Checks that both read the same from a stack file, and returns what that is. */
  async function agreed(text: string | Buffer, shared = "") {
    write("Pulumi.home.yaml", text);
    write("Pulumi.yaml", project + shared);
    const ours = await outcome(() =>
      Promise.resolve(readStackFile("home", {}, stack.folder).config),
    );
    let given: Record<string, string> = {};
    const theirs = await outcome(async () => {
      const shown = await pulumi(stack, ["config", "--json"]);
      const rows = Object.entries(JSON.parse(shown) as Record<string, { value: string }>);
      return (given = Object.fromEntries(rows.map(([key, row]) => [key, row.value])));
    });
    assert.deepEqual(ours, theirs);
    // With a difference, `pulumi up` would take the file for another one, and refuse to run.
    const file = ours === "refused" ? undefined : readPulumiConfig("home", stack.folder);
    assert.equal(file && differingKey(file, given, "bramble"), undefined);
    const inOrder = (config: typeof ours) =>
      Object.entries(config)
        .map((one) => JSON.stringify(one))
        .sort();
    assert.deepEqual(inOrder(ours), inOrder(theirs));
    return theirs;
  }

  it(`random values of seed ${String(seed)}`, async () => {
    assert.equal(Object.keys(await agreed(await generated())).length, 400);
  });

  for (const [name, [text, shared]] of Object.entries(files)) it(name, () => agreed(text, shared));

  // `pulumi config` lists the keys without checking them, so the preview is the measure here.
  it("and refuses it, like a preview, if it lacks a key that Pulumi.yaml asks for", async () => {
    write("Pulumi.home.yaml", `encryptionsalt: ${salt}\nconfig: {}\n`);
    write("Pulumi.yaml", `${project}config:\n  a: { type: string }\n`);
    assert.throws(() => readStackFile("home", {}, stack.folder), /bramble:a has no value/);
    await assert.rejects(pulumi(stack, ["preview"]), /missing configuration value 'a'/);
  });

  it("and gets texts and secrets exactly as Bramble wrote them", async () => {
    const rows = Object.fromEntries(
      (await fc.sample(rowOfTexts, { seed, numRuns: 200 })).entries(),
    );
    const secrets = new Map([
      ["key", " a\r\n\nb\r\n\n"],
      ["pin", "022"],
    ]);
    write("Pulumi.yaml", project);
    write("Pulumi.home.yaml", "config:\n  ratio: [0.50]\n");
    const before = process.env;
    process.env = { ...before, ...pulumiEnvironment(stack) };
    try {
      const use = { stack: "home", directory: stack.folder, reason: "test" };
      await writeWithSecrets({ apps: inShortLines(rows) }, secrets, use);
    } finally {
      process.env = before;
    }
    assert.match(readFileSync(join(stack.folder, "Pulumi.home.yaml"), "utf8"), /\[0\.50\]/);
    const shown = readValue(await pulumi(stack, ["config", "--json", "--show-secrets"]));
    assert.deepEqual(valueAt(shown, ["bramble:apps", "objectValue"]), rows);
    for (const [name, value] of secrets) {
      assert.deepEqual(valueAt(shown, [`bramble:${name}`]), { value, secret: true });
    }
  });

  function withVariables(variables: string): void {
    write("Pulumi.yaml", project);
    write("kubeconfig", kubeconfig("key"));
    // Without its salt, the CLI would write the file anew before it runs the program.
    write(
      "Pulumi.home.yaml",
      `encryptionsalt: ${salt}
config:
  cluster: { source: existing, kubeconfigPath: kubeconfig, context: default }
  ops: { appBackups: { enabled: false } }
  platform: { metallb: { enabled: false } }
  apps:
    notes: { image: "example.com/notes:1.0", environment: { ${variables} } }
`,
    );
  }

  it("and `pulumi up` refuses a number that it changes", async () => {
    withVariables("UMASK: 022");
    await assert.rejects(
      pulumi(stack, ["up", "--yes", "--skip-preview"]),
      /environment\.UMASK: Pulumi reads 022 as 18: put it in quotes/,
    );
  });

  it("and `pulumi up` takes keys that have nothing below them", async () => {
    withVariables("");
    const text = readFileSync(join(stack.folder, "Pulumi.home.yaml"), "utf8");
    write("Pulumi.home.yaml", `${text.replace("{  }", "")}  hosts:\n  releases: ""\n`);
    await pulumi(stack, ["up", "--yes", "--skip-preview"]);
    const notes = readValue(await pulumi(stack, ["stack", "output", "notes", "--json"]));
    assert.deepEqual(valueAt(notes, ["environment"]), {});
  });

  it("and `pulumi up` keeps other text as it is typed", async () => {
    withVariables("A: 0.50, B: True, C: 2026-01-31");
    await pulumi(stack, ["up", "--yes", "--skip-preview"]);
    const notes = readValue(await pulumi(stack, ["stack", "output", "notes", "--json"]));
    assert.deepEqual(valueAt(notes, ["environment"]), { A: "0.50", B: "True", C: "2026-01-31" });
  });
});
