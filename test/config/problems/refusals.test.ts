import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { parse } from "yaml";
import { parseGoYaml } from "../../../config/read/goYaml";
import { misplacedKeys } from "../../../config/read/misplacedKeys";
import { parseConfig, schemaAt } from "../../../config/read/parse";
import { formatPath, problemLine, valueAt } from "../../../config/problems/problems";
import { readPulumiConfig } from "../../../config/read/pulumiConfig";
import { configSchema } from "../../../config/schema";
import { accepts, hasKeys, keysOf } from "../../../config/problems/schemaTree";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { planStack } from "../../../operations/plan/plan";
import { withFolder } from "../../support/folders";

type Values = Record<string, unknown>;

const sound = {
  cluster: { source: "existing" },
  media: { enabled: false },
  platform: { metallb: { enabled: false } },
};

const read = (text: string) => parseGoYaml(Buffer.from(text), "it")[0]?.value as Values;

/** The messages for these sections, in a stack that is otherwise valid. */
const linesOf = (text: string) =>
  parseConfig({ ...sound, ...read(text) }).problems.map(problemLine);

const inApp = (text: string) =>
  `apps:\n  a:\n    image: x/y:1\n${text.replaceAll(/^/gm, "    ")}\n`;

function withStack<T>(text: string, work: (folder: string) => T | Promise<T>) {
  return withFolder((folder) => {
    writeFileSync(join(folder, "Pulumi.home.yaml"), text);
    return work(folder);
  });
}

/** Each row is a mistake, the path of its only line, and how that line ends. */
function assertFixes(rows: readonly (readonly [string, string, string])[], around = inApp) {
  for (const [text, path, fix] of rows) {
    const [line = "", ...more] = linesOf(around(text));
    const prefix = `bramble:${around === inApp ? "apps.a." : ""}${path}: `;
    assert.deepEqual(
      [line.slice(0, prefix.length), line.slice(-fix.length), more],
      [prefix, fix, []],
    );
  }
}

const asItIs = (text: string) => text;

describe("a refusal names the fix", () => {
  it("for a value of another type", () => {
    assertFixes([
      ["enabled: 'false'", "enabled", '"false" is text: remove the quotes'],
      ['port: "8000"', "port", '"8000" is text: remove the quotes'],
      ['replicas: "2"', "replicas", '"2" is text: remove the quotes'],
      ["enabled: no", "enabled", "no is not true or false: write false"],
      ["port: 8080:80", "port", "write 80"],
      ["login: true", "login", "write gate"],
      ["host: false", "host", "remove it"],
      ["args: [sleep, 5]", "args[1]", "5 is not text: put it in quotes"],
      ["args:\n  - echo a: b", "args[0]", "put it in quotes"],
      ["replicas: 0", "replicas", "0 is too small: the least is 1; `enabled: false` stops it"],
      ["resources: { memory: 512MB }", "resources.memory", "write 512Mi"],
      ["resources: { memory: 512 }", "resources.memory", "add its unit"],
      ["volumes: { /data: 5Gi }", "volumes./data", "write { size: 5Gi }"],
      ["environment: [A=b]", "environment", "`NAME: value`, without a dash"],
      ["environment:\n  A: #fff", "environment.A", "text that begins with # in quotes"],
    ]);
  });

  it("for text where a list is wanted", () => {
    assertFixes([
      ["host: a, b", "host", "write [a, b]"],
      ["host: '@, www'", "host", 'write ["@", www]'],
      ["uses: postgres", "uses", "postgres is not a list: write [postgres]"],
      ["uses:\n  - postgres, valkey", "uses[0]", "make each part an entry of its own"],
      ["command: npm start", "command", "write [npm, start]"],
      ["before: a | b", "before", 'write [sh, -c, "a | b"]'],
    ]);
  });

  it("for the part of a union that is wrong", () => {
    assertFixes([
      [
        "dump: { folder: /d, save: dump -psecret, load: [a] }",
        "dump.save",
        "in brackets, with commas between its parts",
      ],
      ["dump: { folder: /d, save: dump all, load: [a] }", "dump.save", "write [dump, all]"],
      ["dump: { folder: /d, save: [a] }", "dump.load", "is missing: set it to a list"],
      ["dump: postgresql", "dump", "write postgres"],
      ["health: { path: /up }", "health.port", "is missing: set it to a number"],
      ["health: { test: [up] }", "health.test", "did you mean `command`?"],
      ["health: 8080", "health", "write { port: 8080 }"],
      ["files: { /a: { content: a } }", "files./a.content", "did you mean `text`?"],
    ]);
  });

  it("for an unknown key of an app", () => {
    const rows = [
      ["disabled: true", "write `enabled: false`"],
      ["stripPrefix: true", "did you mean `stripPath`?"],
      ["depends_on: [b]", "did you mean `uses`?"],
      ["livenessProbe: {}", "did you mean `health`?"],
      ["mem_limit: 1g", "did you mean `resources.memoryLimit`?"],
      ["restart: always", "Bramble decides this itself, so remove it"],
      ["memory: 1Gi", "move it to `bramble:apps.a.resources.memory`"],
      ["resources.cpu: 1", "write `cpu` on a line below `resources`"],
      ["timeZone: UTC", "move it to `bramble:cluster.timeZone`"],
      ["b: { image: x/y:1 }", "indent it less"],
      ["TZ: UTC", "indent a variable below `environment`"],
      ["banana: 1", "unknown key: see docs/configuration.md#brambleapps for the keys"],
    ] as const;
    assertFixes(rows.map(([text, fix]) => [text, text.split(":")[0] ?? "", fix]));
  });

  it("in the other sections", () => {
    const host = "name: a, role: server";
    assertFixes(
      [
        ["monitoring: { enabled: no }", "monitoring", "move it to `bramble:platform.monitoring`"],
        ["k3s: { vip: 10.0.0.1 }", "k3s.vip", "did you mean `virtualIp`?"],
        ["k3s: { tlsSans: 'a, b' }", "k3s.tlsSans", "write [a, b]"],
        ["ops: { backups: {} }", "ops.backups", "did you mean `appBackups`?"],
        ["ops: { probes: false }", "ops.probes", "write { enabled: false }"],
        ["ssh: { bastion: { address: a, sudo: all } }", "ssh.bastion.sudo", "indent it less"],
        ["services: { valkey: { auth: {} } }", "services.valkey.auth", "below `values`"],
        [`hosts: [{ ${host}, ip: 10.0.0.1 }]`, "hosts[0].ip", "did you mean `address`?"],
        [`hosts: { ${host}, address: 10.0.0.1 }`, "hosts", "put a dash before its first key"],
        ["apps: { port: 80 }", "apps.port", "indent it below one"],
        ["ssh:\n  user:pi", "ssh", "put a space after the colon"],
      ],
      asItIs,
    );
  });

  it("for characters that look like others", () => {
    assertFixes([
      [
        "database:\n  name:\u00a0home",
        "database",
        "name:\\u00a0home has a no-break space: replace it with a plain space",
      ],
      ["\u200bport: 80", "\\u200bport", "such as a zero-width space: type it again"],
      ["host: “@”", "host", 'has typographic quotes: replace them with straight ones (")'],
    ]);
    const text = inApp('environment: { A: “b”, B: "c\u200b", C: "a “b”\u00a0c" }');
    const { problems, warnings } = parseConfig({ ...sound, ...read(text) });
    const paths = warnings.map(({ path }) => path).filter((path) => path.startsWith("apps"));
    assert.deepEqual([problems, paths], [[], ["apps.a.environment.A", "apps.a.environment.B"]]);
  });

  it("for what YAML reserves, with the line and none of its text", () => {
    const rows = [
      ...[
        "@",
        "@canary",
        "%canary",
        "`canary`",
        "*",
        "*.canary.org",
        "*/5 * * * *",
        ">=canary",
      ].map((value) => [`b: ${value}`, `a value that begins with ${value.charAt(0)}`] as const),
      ["b: [@, canary]", "a value that begins with @"],
      ["b: canary: c", "a second colon"],
      ['b: "canary', "a quote that is not closed"],
      ["b: [canary, c", "a bracket that is not closed"],
      ['b: "C:\\canary"', "a backslash in double quotes"],
      ["b: [canary] c", "text after a closing quote or bracket"],
      ["b=canary", "no colon and space"],
      ["b:\u00a0canary", "a no-break space"],
      ["\tb: canary", "a tab"],
    ] as const;
    assert.throws(
      () => read("```yaml\nconfig: {}\n```\n"),
      /line 1, which has a fence of Markdown/,
    );
    for (const [line, trap] of rows) {
      assert.throws(
        () => read(`config:\n  a: "it's: fine"\n  ${line}\n  c: 1\n  d: 2\n`),
        ({ message }: Error) =>
          message.includes(`line 3, which has ${trap}`) && !message.includes("canary"),
        line,
      );
    }
  });

  it("and repeats nothing that may be a secret", () => {
    const mistakes = [
      ...["secrets: canary", "secrets: { A: canary! }", "files: { /a: [canary] }", "token: canary"],
      ...["environment: [A=canary]", "environment: { A=canary }", "environment: A:\u00a0canary"],
      ...["command: mysql -pcanary", "args: --password canary", "health: { a: { token: canary } }"],
    ];
    for (const text of mistakes) {
      const lines = linesOf(inApp(text));
      assert.ok(lines.length > 0 && !lines.join().includes("canary"), `${text}: ${lines.join()}`);
    }
  });
});

describe("a mistake in any setting", () => {
  const valid = ["every-key", "apps", "releases", "services", "edge-hosts"].map(
    (name) => parse(readFileSync(join(__dirname, "../valid", `${name}.yaml`), "utf8")) as Values,
  );
  const pathsIn = (value: unknown, path: PropertyKey[] = []): PropertyKey[][] =>
    typeof value !== "object" || value === null
      ? []
      : Object.entries(value).flatMap(([key, one]) => {
          const next = [...path, Array.isArray(value) ? Number(key) : key];
          return [next, ...pathsIn(one, next)];
        });
  const settings = valid.flatMap((stack) =>
    pathsIn(stack)
      .map((path) => ({ stack, path, key: String(path.at(-1)), value: valueAt(stack, path) }))
      .filter(({ path, key }) => keysOf(schemaAt(path.slice(0, -1))).includes(key)),
  );

  /** Checks the lines of a sample of settings, each replaced by another key or value. */
  async function check(
    rows: typeof settings,
    change: (row: (typeof settings)[number]) => readonly [key: string, value: unknown, fix: string],
  ) {
    const property = fc.property(fc.constantFrom(...rows), (row) => {
      const [key, value, fix] = change(row);
      const stack = structuredClone(row.stack);
      const parent = valueAt(stack, row.path.slice(0, -1)) as Values;
      Reflect.deleteProperty(parent, row.key);
      parent[key] = value;
      const path = formatPath([...row.path.slice(0, -1), key]);
      const found = parseConfig(stack).problems.find((one) => one.path === path);
      assert.equal(found?.message.slice(-fix.length), fix, path);
    });
    await fc.assert(property, { seed: 7, numRuns: 40 });
  }

  it("of quotes around a number or a switch is named", async () => {
    const typed = settings.filter(
      ({ path, value }) =>
        /number|boolean/.test(typeof value) && !accepts(schemaAt(path), String(value)),
    );
    await check(typed, ({ key, value }) => [key, String(value), "is text: remove the quotes"]);
  });

  it("of snake case, or of two swapped letters, gets the key", async () => {
    const didYouMean = (key: string) => `did you mean \`${key}\`?`;
    const camel = settings.filter(({ key }) => /[A-Z]/.test(key));
    await check(camel, ({ key, value }) => [
      key.replaceAll(/[A-Z]/g, "_$&").toLowerCase(),
      value,
      didYouMean(key),
    ]);
    const long = settings.filter(({ key }) => /^.(.)(?!\1).../.test(key));
    await check(long, ({ key, value }) => [
      key.replace(/^(.)(.)(.)/, "$1$3$2"),
      value,
      didYouMean(key),
    ]);
  });

  it("of any value gives lines with a path, and no exception", async () => {
    const property = fc.property(fc.constantFrom(...settings), fc.jsonValue(), (row, value) => {
      const stack = structuredClone(row.stack);
      const parent = valueAt(stack, row.path.slice(0, -1));
      if (hasKeys(parent)) parent[row.key] = value;
      const { problems, config } = parseConfig(stack);
      assert.equal(config === undefined, problems.length > 0);
      for (const one of problems) assert.match(problemLine(one), /^bramble:\S.*: \S.*$/);
    });
    await fc.assert(property, { seed: 7, numRuns: 60 });
  });
});

describe("a key with nothing below it", () => {
  const clean = `config:
  cluster: { source: existing }
  media: { enabled: false }
  platform: { metallb: { enabled: false } }
  apps:
    a:
      image: x/y:1
`;
  const blank = ["environment", "volumes", "secrets", "uses", "args", "resources", "patch"];
  const sparse = `${clean}${blank.map((key) => `      ${key}:\n`).join("")}  hosts:\n  releases:\n`;

  it("reads like a file without it", async () => {
    const config = (text: string) => withStack(text, (folder) => readStackConfig("home", folder));
    assert.deepEqual(await config(sparse), await config(clean));
    const { resources } = await withStack(sparse, (folder) => planStack("home", folder));
    assert.ok(resources.some(({ name }) => name === "a"));
  });

  it("stays in a chart's values, where it removes a default", () => {
    const platform = { traefik: { values: { ports: { web: null } } } };
    assert.deepEqual(
      parseConfig({ platform }).draft?.platform,
      configSchema.parse({ platform }).platform,
    );
  });

  it("is refused where leaving it out would lose something", () => {
    assertFixes([
      ["internet:", "internet", "set it to true, false or a list of ports, or remove it"],
      ["volumes:\n  /data:", "volumes./data", "has no value: fill it in, or remove it"],
      ["volumes:\n/data: { size: 1Gi }", "/data", "indent it below `volumes`"],
    ]);
    const offHost = "k3s: { snapshots: { offHost: } }";
    assertFixes([[offHost, "k3s.snapshots.offHost", "fill it in, or remove it"]], asItIs);
  });

  it("is refused if its entries have slipped out of `config:`", async () => {
    const text = "config:\n  bramble:apps:\n\u00a0\u00a0\u00a0\u00a0a: { image: x/y:1 }\n";
    const file = await withStack(text, (folder) => readPulumiConfig("home", folder));
    const { problems } = misplacedKeys(file ?? assert.fail("no file"));
    assert.match(problems.map(problemLine).join(), /a: is not below `config:`.* a no-break space/);
  });
});
