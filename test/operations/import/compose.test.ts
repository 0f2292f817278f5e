import assert from "node:assert/strict";
import { join } from "node:path";
import * as fc from "fast-check";
import { readCompose } from "../../../operations/import/compose/read";
import { readEnvFile } from "../../../operations/import/compose/variables";
import { withFiles } from "../../support/files";

type Tree = Record<string, string>;

const readAll = (tree: Tree, ...names: string[]) =>
  withFiles(tree, (root) =>
    readCompose(
      names.map((name) => join(root, name)),
      { HOME: "/home/me" },
    ),
  );

/** The project of a folder `app` with this Compose file. */
async function read(compose: string, others: Tree = {}) {
  const tree = Object.entries({ "compose.yaml": compose, ...others });
  const [project] = await readAll(
    Object.fromEntries(tree.map(([name, text]) => [`app/${name}`, text])),
    "app",
  );
  assert.ok(project?.services[0]);
  return { ...project, ...project.services[0] };
}

const web = (...lines: string[]) =>
  `services:\n  web:\n    image: web:1\n${lines.map((line) => `    ${line}\n`).join("")}`;

describe("reading Compose files", () => {
  const override = "services:\n  web:\n    environment: [A=2]\n";

  it("makes one project of each folder, and merges a file that only overrides", async () => {
    const tree = {
      "a/c.yaml": web(),
      "b/c.yaml": web(),
      "more/b.yaml": override,
      "a/d.yaml": web("user: me"),
    };
    const projects = await readAll(tree, "a/c.yaml", "b/c.yaml", "more/b.yaml", "a/d.yaml");
    assert.deepEqual(
      projects.map(({ name, services: [one] }) => [
        name,
        one?.values["environment"],
        one?.values["user"],
        one?.at("environment"),
      ]),
      [
        ["a", undefined, "me", "a/d.yaml:2 web.environment"],
        ["b", { A: "2" }, undefined, "more/b.yaml:3 web.environment"],
      ],
    );
  });

  it("reads the override of a folder, and notes one that is not named", async () => {
    const tree = {
      "a/compose.yaml": web("environment: {A: 1}"),
      "a/compose.override.yaml": override,
    };
    const [[whole], [part]] = [await readAll(tree, "a"), await readAll(tree, "a/compose.yaml")];
    assert.deepEqual([whole?.services[0]?.values["environment"], whole?.notes], [{ A: "2" }, []]);
    assert.deepEqual(part?.notes, [
      "compose.override.yaml: is not read: to merge it, name it after compose.yaml",
    ]);
  });

  it("keeps long numbers and unknown keys, and takes PWD for the project's folder", async () => {
    const { values, folder, notes } = await read(
      web("environment: {ID: 123456789012345678901234, AT: $PWD}", "novel: {a: 1}"),
    );
    assert.deepEqual(values["environment"], { ID: "123456789012345678901234", AT: folder });
    assert.deepEqual([values["novel"], notes], [{ a: 1 }, []]);
  });

  it("tells the variables that it used, and the value of a secret", async () => {
    const compose = `${web("user: $WHO", "secrets: [key]")}secrets: {key: {environment: KEY}}`;
    const { variables, secrets } = await read(compose, { ".env": "WHO=me\nKEY=k\nOTHER=o" });
    assert.deepEqual([variables, secrets["key"]?.["content"]], [{ WHO: "me", KEY: "k" }, "k"]);
  });

  it("notes all that Compose drops or changes", async () => {
    const service = web(
      "command: a && b",
      "user: $WHO",
      "environment: {UMASK: 022, BARE: }",
      "env_file: a.env",
    );
    const { notes, services } = await read(
      `${service}  debug: {image: a, profiles: [debug]}\nvolume: {}`,
      { "a.env": "\nKEY=ab$hidden" },
    );
    assert.equal(services.length, 1);
    assert.deepEqual(
      notes.map((note) => note.split(": ").slice(0, 2).join(": ")),
      [
        "compose.yaml:5 web.user: WHO is not set, so it is empty",
        "compose.yaml:6 web.environment.UMASK: Compose reads it as a number or date, which changes it",
        "compose.yaml:9 volume: is not read",
        "compose.yaml:8 debug.profiles: is left out, as by Compose",
        "compose.yaml:4 web.command: Compose ends it at the first ; & | < or >",
        "a.env:2 KEY: has a $ before a variable that is not set, and loses it",
        "compose.yaml:6 web.environment: BARE has no value, and is left out",
      ],
    );
    assert.doesNotMatch(notes.join(), /hidden/);
  });

  it("reads files from Windows, and brackets with any indentation", async () => {
    const windows = (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
    const { values } = await read(windows(web("env_file: a.env", "command: [", "a,", "b]")), {
      "a.env": windows('A="1\n2"\rB=3\n'),
    });
    assert.deepEqual(
      [values["environment"], values["command"]],
      [{ A: "1\n2", B: "3" }, ["a", "b"]],
    );
  });

  it("reads hundreds of aliases", async () => {
    const services = Array.from({ length: 300 }, (_, index) => `  s${index}: {<<: *app}\n`).join(
      "",
    );
    const { services: all } = await read(
      `x-log: &log {driver: local}\nx-app: &app {image: a, logging: *log}\nservices:\n${services}`,
    );
    assert.deepEqual(all[299]?.values["logging"], { driver: "local" });
    assert.equal(all[299].at("logging"), "compose.yaml:2 s299.logging");
  });

  const laughs = Array.from(
    { length: 30 },
    (_, n) => `x-${n + 1}: &a${n + 1} {<<: [*a${n}, *a${n}]}\n`,
  );
  const refusals: readonly (readonly [string, string, RegExp, Tree?])[] = [
    [
      "a required variable",
      web("user: ${WHO:?choose one}"),
      /^compose.yaml:4 web.user: WHO is required \(choose one\): set it/,
    ],
    ["a broken variable", web("user: ${a b}"), /:4 web.user: `\$\{` starts no variable/],
    ["broken YAML", web("user: 'hidden", "a: b"), /^compose.yaml:\d: is not valid YAML/],
    ["a tab", "services:\n\tweb: {}", /:2: is not valid YAML: write spaces for tabs/],
    ["a fence of Markdown", "```yaml\nservices: {}\n```\n", /:1: is a fence of Markdown: remove/],
    ["a repeated key", web("image: b"), /:4: repeats a key/],
    [
      "aliases that multiply",
      `x-0: &a0 {a: b}\n${laughs.join("")}`,
      /its aliases repeat this too often/,
    ],
    ["an alias in its anchor", "services: &a {web: *a}", /its aliases repeat this too often/],
    ["variables that multiply", web(), /is over 5 MB/, { ".env": `A=a\n${"A=$A$A\n".repeat(40)}` }],
    ["an open quote", web(), /^.env:2: a quote is not closed/, { ".env": 'A=1\nB="hidden' }],
    ["a line without a name", web(), /^.env:1: is not NAME=value/, { ".env": "hidden value!" }],
    ["a wrong port", web("ports: [$KEY]"), /:4 web.ports: has an entry that is no port/],
    [
      "an unknown volume",
      web("volumes: [$KEY:/a]"),
      /:4 web.volumes: the value with \$\{KEY\} is not in/,
    ],
    ["a missing env_file", web("env_file: $KEY.env"), /:4 web.env_file: .* does not exist/],
    ["an unknown dependency", web("depends_on: [db]"), /:4 web.depends_on: there is no service db/],
    ["a dependency on itself", web("network_mode: service:web"), /leads back to web/],
    [
      "extending itself",
      web("extends: {file: compose.yaml, service: web}"),
      /:4 web.extends: leads back/,
    ],
    ["including itself", "include: [compose.yaml]", /:1 include: leads back/],
    ["a service without an image", override, /:2 web: has no image/],
    ["a file without services", "a: b", /has no `services`/],
  ];
  for (const [what, compose, message, others = { ".env": "KEY=hidden" }] of refusals) {
    it(`refuses ${what} in one line without a value`, () =>
      assert.rejects(read(compose, others), (error: Error) => {
        assert.match(error.message, message);
        assert.doesNotMatch(error.message, /hidden|\n/);
        return true;
      }));
  }

  it("reads any text back from double quotes", async () => {
    const property = fc.property(
      fc.string({ unit: fc.constantFrom(..."a \n\\\"'$#{}n0é".split("")) }),
      (value) => {
        const found = new Map<string, string>();
        const text = `A="${value.replace(/[\\"$]/g, "\\$&")}"\nB=1`;
        readEnvFile(
          { name: ".env", text, lookup: () => "x", note: (line) => assert.fail(line) },
          found,
        );
        assert.deepEqual(Object.fromEntries(found), { A: value, B: "1" });
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  it("takes any value of a key, or refuses it with its line", () => {
    const keys =
      "ports volumes environment env_file extends depends_on networks network_mode command secrets build deploy links label_file healthcheck __proto__";
    const property = fc.property(
      fc.constantFrom(...keys.split(" ")),
      fc.jsonValue({ maxDepth: 2 }),
      (key, value) =>
        read(web(`${key}: ${JSON.stringify(value)}`)).then(
          () => undefined,
          (error: unknown) => {
            assert.match(String(error), /^Error: compose.yaml:\d[^\n]*: [^\n]*: /);
          },
        ),
    );
    return fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
