import assert from "node:assert/strict";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { loadSettings } from "../../../../stacks/loadSettings";
import { environmentWarning } from "../../../../config/read/environment";
import { emptyFileWarnings, layersOf } from "../../../../config/read/include/layers";
import { unreadFolderWarnings } from "../../../../config/read/include/sharing";
import { recoveryContents } from "../../../../config/stored/recoveryFile";
import { recoveredFiles } from "../../../../operations/init/recoveredCode";
import { runInProcess } from "../../../../operations/lib/program/inProcess";
import {
  readStackConfig,
  readStackFile,
  readStackValues,
} from "../../../../operations/lib/stackFile/read";
import { planStack } from "../../../../operations/plan/plan";
import { withFiles } from "../../../support/files";
import { stackWith } from "../../../support/includes";
import { kubeconfig } from "../../../support/program";

const wiki = "apps:\n  wiki:\n    image: a.io/wiki:1\n    port: 3000\n";

const home = (include: string, ...lines: readonly string[]) => ({
  "Pulumi.home.yaml": stackWith(`bramble:include: ${include}`, ...lines),
});

const appsOf = (files: Record<string, string>) =>
  withFiles(files, (folder) => readStackValues("home", folder)["apps"]);

const refusalOf = (files: Record<string, string>, change?: (folder: string) => void) =>
  withFiles(files, (folder) => {
    change?.(folder);
    try {
      readStackConfig("home", folder);
    } catch (error) {
      return (error as Error).message;
    }
    return assert.fail("it is accepted");
  });

/** Loads the settings as under the Pulumi CLI, which passes only the stack file's own values. */
async function loaded(folder: string, values: object, secrets: Record<string, string> = {}) {
  const hidden = { kubeconfig: kubeconfig("key"), ...secrets };
  const plain = Object.entries(values).map(([key, value]) => [key, JSON.stringify(value)] as const);
  const all = [...plain, ...Object.entries(hidden)];
  const { outputs } = await runInProcess(() => loadSettings(folder), {
    stack: "home",
    config: Object.fromEntries(all.map(([key, text]) => [`bramble:${key}`, text])),
    secretKeys: Object.keys(hidden).map((key) => `bramble:${key}`),
    preview: true,
    make: () => Promise.resolve({}),
  });
  return outputs;
}

describe("bramble:include", () => {
  it("merges maps by key, and lets the later file replace lists and values", async () => {
    const files = {
      ...home("[a.yaml, b.yaml]", "bramble:apps: { wiki: { port: 3, environment: { C: own } } }"),
      "a.yaml": "apps: { wiki: { image: a, port: 1, args: [x, y], environment: { A: a, C: a } } }",
      "b.yaml": "apps: { wiki: { image: b, port: 2, args: [z], environment: { B: b } } }",
    };
    assert.deepEqual(await appsOf(files), {
      wiki: { image: "b", port: 3, args: ["z"], environment: { A: "a", B: "b", C: "own" } },
    });
  });

  it("removes a list or a value for null, but no app for a heading without lines", async () => {
    const shared = `${wiki}    before: [migrate]\n    environment: { A: a }\n    patch: { a: { b: 1 } }\n`;
    const own = "{ before: null, environment: { A: null, B: null }, patch: { a: null } }";
    assert.deepEqual(
      await appsOf({ ...home("[a.yaml]", `bramble:apps: { wiki: ${own} }`), "a.yaml": shared }),
      { wiki: { image: "a.io/wiki:1", port: 3000, environment: {}, patch: { a: null } } },
    );
    for (const lines of [["bramble:apps:"], ['bramble:apps: ""'], ["bramble:apps:", "  wiki:"]])
      assert.deepEqual(await appsOf({ ...home("[a.yaml]", ...lines), "a.yaml": wiki }), {
        wiki: { image: "a.io/wiki:1", port: 3000 },
      });
  });

  it("passes the same text for any split of the settings over files", async () => {
    let seed = 7;
    const below = (limit: number) => (seed = (seed * 48271) % 2147483647) % limit;
    const keys = ["b", "a", "B", "é", "10", "9", "a.b", "constructor"];
    const leaves = [1, "text", true, ["x", { z: 1, y: 2 }], "two\nlines\n"];
    const tree = (depth: number): object =>
      Object.fromEntries(
        keys
          .filter((_, index) => index === depth || below(2) === 0)
          .map((key) => [key, depth > 0 && below(2) ? tree(depth - 1) : leaves[below(5)]]),
      );
    const split = (map: object): object[] => {
      const parts = [new Map<string, unknown>(), new Map(), new Map()];
      for (const [key, value] of Object.entries<unknown>({ ...map })) {
        if (Object.getPrototypeOf(value) !== Object.prototype) parts[below(3)]?.set(key, value);
        else split(value as object).forEach((one, index) => parts[index]?.set(key, one));
      }
      return parts.map((part) => Object.fromEntries(part) as object);
    };
    const passed = (files: Record<string, string>) =>
      withFiles(files, (folder) => readStackFile("home", {}, folder).config);
    for (let round = 0; round < 25; round++) {
      const apps = tree(2);
      const [first, second, own] = split(apps);
      assert.deepEqual(
        await passed({
          "Pulumi.home.yaml": stringify({ config: { include: ["apps"], apps: own } }),
          "apps/a.yaml": stringify({ apps: first }),
          "apps/b.yml": stringify({ apps: second }),
        }),
        await passed({ "Pulumi.home.yaml": stringify({ config: { apps } }) }),
      );
    }
  });

  it("plans the same resources when settings have only moved into files", async () => {
    const row = "{ wiki: { image: a.io/wiki:1, port: 80, environment: { Z: 1, A: True } } }";
    const plan = (files: Record<string, string>) =>
      withFiles(files, (folder) => planStack("home", folder));
    const platform = "bramble:platform: { metallb: { enabled: false } }";
    const moved = await plan({ ...home("[apps]", platform), "apps/wiki.yaml": `apps: ${row}` });
    assert.deepEqual(
      moved,
      await plan({ "Pulumi.home.yaml": stackWith(platform, `bramble:apps: ${row}`) }),
    );
    assert.match(JSON.stringify(moved), /"name":"A","value":"True"/);
  });

  it("gives a run of Pulumi the included apps with their secrets", () =>
    withFiles(
      { ...home("[a.yaml]"), "a.yaml": `${wiki}    secrets: [wikiKey]\n` },
      async (folder) => {
        const own = {
          cluster: { source: "existing" },
          media: { enabled: false },
          platform: { metallb: { enabled: false } },
        };
        const values = { ...own, include: ["a.yaml"], apps: { wiki: { replicas: 2 } } };
        const { config, appSecrets } = await loaded(folder, values, { wikiKey: "k" });
        assert.deepEqual([config.apps["wiki"]?.port, config.apps["wiki"]?.replicas], [3000, 2]);
        assert.deepEqual(Object.keys(appSecrets), ["wikiKey"]);
        await assert.rejects(loaded(folder, values), /bramble:wikiKey: is missing/);
        await assert.rejects(
          loaded(folder, { ...own, include: ["b.yaml"] }),
          /b\.yaml does not exist/,
        );
        // This run has another config file, which includes nothing.
        assert.deepEqual((await loaded(folder, own)).config.apps, {});
      },
    ));

  it("reads a file alike however it is saved, and skips what editors leave in a folder", () =>
    withFiles(
      { ...home("[caf\u00e9]"), "cafe\u0301/._a.yaml": "\0", "cafe\u0301/a.yaml~": ":" },
      (folder) => {
        const text = `# Crème\n---\n${wiki}    files:\n      /a: |\n        é\n        b\n`;
        const windows = `\ufeff${text.replaceAll("\n", "\r\n")}`;
        for (const bytes of [
          Buffer.from(text),
          Buffer.from(windows),
          Buffer.from(windows, "utf16le"),
        ]) {
          writeFileSync(join(folder, "cafe\u0301", "Mein Wiki ü.YML"), bytes);
          assert.deepEqual(readStackValues("home", folder)["apps"], {
            wiki: { image: "a.io/wiki:1", port: 3000, files: { "/a": "é\nb\n" } },
          });
        }
      },
    ));

  it("names the file and line of an error, also for a rule and for the stack file", async () => {
    const files = {
      ...home("[apps]", "bramble:apps:", "  wiki:", "    replicas: none"),
      "apps/wiki.yaml": `${wiki}    environment:\r\n      a.b: [1]\r\n    uses:\n      - postgres\n      - A_\n`,
      "apps/blog.yaml": "# No image yet.\napps:\n  blog:\n    port: 80\n",
    };
    const places = (text: string) => text.match(/^\S+ \S+(?=: )/gm)?.sort();
    assert.deepEqual(places(await refusalOf(files)), [
      "Pulumi.home.yaml:7: bramble:apps.wiki.replicas",
      "apps/blog.yaml:3: bramble:apps.blog.image",
      "apps/wiki.yaml:6: bramble:apps.wiki.environment.a.b",
      "apps/wiki.yaml:9: bramble:apps.wiki.uses[1]",
    ]);
    await withFiles({ ...home("[a.yaml]"), "a.yaml": `${wiki}    uses: [nothing]\n` }, (folder) =>
      assert.rejects(planStack("home", folder), /^a\.yaml:5: bramble:apps\.wiki\.uses/m),
    );
    await withFiles({ ...home("[a.yaml]"), "a.yaml": `${wiki}    args: [022]\n` }, (folder) =>
      assert.rejects(planStack("home", folder), /^a\.yaml:5: .* reads 022 as 18/m),
    );
  });

  it("refuses a file of an installed package, also behind a link", async () => {
    const file = "node_modules/pack/recipes/wiki.yaml";
    const refusal = (include: string) =>
      refusalOf({ ...home(`[${include}]`), [file]: wiki, "apps/.gitkeep": "" }, (folder) => {
        symlinkSync(join("..", file), join(folder, "apps", "wiki.yaml"));
      });
    const why =
      "is in node_modules, which each install replaces: copy the file into a folder of your own, such as apps, and include that";
    assert.equal(await refusal(file), `bramble:include[0]: ${file} ${why}`);
    assert.equal(await refusal("node_modules/pack/recipes"), `bramble:include[0]: ${file} ${why}`);
    assert.equal(await refusal("apps"), `bramble:include[0]: apps/wiki.yaml ${why}`);
  });

  const refused: [what: string, include: string, text: string, line: RegExp][] = [
    [
      "a missing file",
      "[app]",
      "",
      /^bramble:include\[0\]: app does not exist: did you mean `apps`/,
    ],
    ["a wildcard", '["apps/*.yaml"]', "", /without wildcards$/],
    ["a text in place of the list", "apps", "", /^bramble:include: is no list/],
    ["a path outside the folder", "[../apps]", "", /must be a path inside the folder/],
    ["a stack file", "[.]", "", /Pulumi\.home\.yaml is Pulumi's/],
    [
      "an encrypted value",
      "[apps]",
      "key:\n  secure: v1:hush",
      /^apps\/b\.yaml:1: key: is a secret/,
    ],
    [
      "a secret in clear text",
      "[apps]",
      "\nsudoPassword: hush",
      /^apps\/b\.yaml:2: sudoPassword: is a secret/,
    ],
    ["an app's secret", "[apps]", "wikiKey: hush", /Secrets belong into the stack file$/],
    ["an include", "[apps]", "include: [c.yaml]", /^apps\/b\.yaml:1: include: .* includes nothing/],
    ["the prefix", "[apps]", "bramble:apps: {}", /:1: bramble:apps: write it without `bramble:`/],
    ["a stack file's heading", "[apps]", "config:\n  apps: {}", /has no `config:`/],
    [
      "an app without its section",
      "[apps]",
      "blog:\n  image: a",
      /:1: blog: is no section: indent/,
    ],
    ["a list", "[apps]", "- a", /^apps\/b\.yaml has no sections/],
    ["a second document", "[apps]", "ssh: {}\n---\nk3s: {}", /has two documents/],
    [
      "broken YAML",
      "[apps]",
      "apps:\n\tblog: {}",
      /^apps\/b\.yaml is not valid YAML: look at line 2/,
    ],
    [
      "a value that two files of a folder set",
      "[apps]",
      "apps:\n  wiki: { port: 3000 }",
      /^apps\/b\.yaml:2: apps\.wiki\.port: is also set in apps\/a\.yaml:4: keep one$/,
    ],
  ];
  for (const [what, include, text, line] of refused) {
    it(`refuses ${what} in one line`, async () => {
      const said = await refusalOf({ ...home(include), "apps/a.yaml": wiki, "apps/b.yaml": text });
      assert.match(said, line);
      assert.doesNotMatch(said, /\n|hush/);
    });
  }

  it("does not take a file that it cannot read for one that is not there", async () => {
    const link = (folder: string) => {
      symlinkSync("gone", join(folder, "apps/b.yaml"));
    };
    const said = await refusalOf({ ...home("[apps]"), "apps/a.yaml": wiki }, link);
    assert.match(said, /^apps\/b\.yaml cannot be read \(ENOENT\)/);
  });

  it("applies the limits of a stack file to the sum", async () => {
    const files = (text: (name: string) => string) => ({
      ...home("[apps]"),
      "apps/a.yaml": text("a"),
      "apps/b.yaml": text("b"),
    });
    const sum = /^Pulumi\.home\.yaml, with the files that it includes, has more than /;
    const rows = (name: string) => Array.from({ length: 1001 }, (_, at) => `  ${name}${at}: {}\n`);
    for (const [text, limit] of [
      [() => `#${"x".repeat(600_000)}`, "1,000,000 bytes"],
      [(name: string) => `apps:\n${rows(name).join("")}`, "2,000 keys"],
    ] as const)
      assert.match(await refusalOf(files(text)), new RegExp(sum.source + limit));
  });

  it("warns of a folder inside an included one, unless a stack includes it", async () => {
    const warnings = (more: Record<string, string>) =>
      withFiles({ ...home("[apps]"), "apps/new/a.yaml": wiki, ...more }, (folder) =>
        unreadFolderWarnings(["apps"], "home", folder).map(({ message }) => message.slice(0, 30)),
      );
    assert.deepEqual(await warnings({}), ["no stack reads apps/new/a.yaml"]);
    assert.deepEqual(await warnings({ "Pulumi.b.yaml": stackWith("include: [apps/new]") }), []);
  });

  it("warns of a file that has lost its content", () =>
    withFiles({ "apps/a.yaml": wiki, "apps/b.yaml": "", "apps/c.yaml": "{}" }, (folder) => {
      assert.deepEqual(emptyFileWarnings(layersOf("home", folder, { include: ["apps"] })), [
        { path: "include", message: "apps/b.yaml has no settings: restore it, or delete it" },
      ]);
    }));

  it("reads the same from the files of the recovery file, also with an empty folder", () =>
    withFiles({ ...home("[apps, own]"), "apps/a.yaml": wiki, "own/.keep": "" }, (folder) => {
      const { stackFile, code = {} } = recoveryContents("home", {}, folder);
      const files = Object.entries(recoveredFiles(code, undefined));
      const texts = Object.fromEntries(files.map(([name, bytes]) => [name, bytes.toString()]));
      const wanted = readStackConfig("home", folder);
      return withFiles({ "Pulumi.home.yaml": stackFile, ...texts }, (recovered) => {
        assert.deepEqual(readStackConfig("home", recovered), wanted);
      });
    }));

  it("puts all included files into the recovery file, also beyond the room for code", () =>
    withFiles(
      { ...home("[apps]"), "apps/a.yaml": `${wiki}#${"x".repeat(400_000)}\n` },
      (folder) => {
        assert.deepEqual(recoveryContents("home", {}, folder).code, {
          "apps/a.yaml": readFileSync(join(folder, "apps/a.yaml"), "base64"),
        });
      },
    ));
});

describe("settings that a run does not get", () => {
  it("are named if they are in Pulumi ESC", async () => {
    const warning = (line: string) =>
      withFiles({ "Pulumi.home.yaml": `${line}\n${stackWith()}` }, (folder) =>
        environmentWarning("home", folder),
      );
    for (const line of ["environment: [a/b]", "environment: { imports: [a/b] }"])
      assert.match(await warning(line), /^warning: .*Pulumi ESC.*bramble:include\n$/);
    for (const line of ["", "environment: []"]) assert.equal(await warning(line), "");
  });

  it("are not said to be missing from a stack file that has them", () =>
    withFiles({ "Pulumi.home.yaml": stackWith() }, (folder) =>
      assert.rejects(loaded(folder, {}), /has received none of the settings.*bramble\/testing/),
    ));
});
