import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { asTyped } from "../../../config/read/asTyped";
import { misplacedKeys } from "../../../config/read/misplacedKeys";
import type { Findings } from "../../../config/problems/problems";
import { holdsEncrypted, readPulumiConfig } from "../../../config/read/pulumiConfig";
import { planStack } from "../../../operations/plan/plan";
import { withFolder } from "../../support/folders";

function withStack<T>(text: string | Buffer, work: (folder: string) => T | Promise<T>) {
  return withFolder((folder) => {
    writeFileSync(join(folder, "Pulumi.home.yaml"), text);
    return work(folder);
  });
}

const read = (text: string | Buffer) =>
  withStack(text, (folder) => readPulumiConfig("home", folder) ?? assert.fail("no file"));

/** The paths of problems, and of warnings with a `?`. */
const paths = ({ problems, warnings }: Findings) => [
  ...problems.map(({ path }) => path),
  ...warnings.map(({ path }) => `${path}?`),
];

async function typed(section: string, text: string) {
  const { values, changed } = await read(`config:\n  ${section}: ${text}\n`);
  const result = asTyped({ [section]: values[`bramble:${section}`] }, changed);
  return [result.values[section], ...paths(result)];
}

describe("config/read/pulumiConfig", () => {
  it("reads values as Go does", async () => {
    const { values } = await read("config:\n  a: [022, 089, 1_000, 1.10, yes, True, ~, 2026-1-31]");
    const date = "2026-01-31 00:00:00 +0000 UTC";
    assert.deepEqual(values, { "bramble:a": [18, 89, 1000, 1.1, "yes", true, null, date] });
  });

  it("drops the empty first line of a text for good, so that Pulumi's rewrite changes nothing", async () => {
    const row = (text: string) => typed("apps", `{ notes: { command: ["${text}"] } }`);
    assert.deepEqual(await row("\\na\\nb"), [{ notes: { command: ["a\nb"] } }]);
    assert.deepEqual(await row("\\na\\nb"), await row("a\\nb"));
  });

  it("names a file without settings, and settings that only Pulumi can fetch", async () => {
    const plan = (text: string) => withStack(text, (folder) => planStack("home", folder));
    for (const text of ["", "# soon\n", "encryptionsalt: v1:x\nconfig:\n"])
      await assert.rejects(plan(text), { message: /^Pulumi.home.yaml has no settings: write.*$/ });
    const shared = "environment: [shared]\n";
    await assert.rejects(plan(shared), { message: /^.*no settings: .*not read `environment:`.*$/ });
    await assert.rejects(plan(`${shared}config: { apps: {} }`), /\n.*not read `environment:`/);
  });

  it("merges, also in files that Windows saved", async () => {
    const text = "\ufeffconfig:\r\n  a: &a { x: 1, y: 1 }\r\n  b: { y: 2, <<: *a }\r\n";
    for (const encoding of ["utf8", "utf16le"] as const) {
      const { values } = await read(Buffer.from(text, encoding));
      assert.deepEqual(values["bramble:b"], { x: 1, y: 2 });
    }
  });

  it("reads back any JSON that was written with quotes", () =>
    fc.assert(
      fc.property(fc.array(fc.jsonValue()), async (value) => {
        const text = stringify({ config: { a: value } }, { defaultStringType: "QUOTE_DOUBLE" });
        const { values } = await read(text);
        assert.deepEqual(
          JSON.parse(JSON.stringify(values["bramble:a"])),
          JSON.parse(JSON.stringify(value)),
        );
      }),
      { seed: 1, numRuns: 50 },
    ));

  it("sorts the keys of a value, as the CLI does", async () => {
    const { values } = await read("config: { apps: { wiki: { b: 1, B: 2 }, blog: {} } }");
    assert.equal(JSON.stringify(values["bramble:apps"]), '{"blog":{},"wiki":{"B":2,"b":1}}');
  });

  it("refuses a key that is there twice, and repeats no value", async () => {
    await assert.rejects(read("config:\n  a: canary\n  a: canary\n"), {
      message: "Pulumi.home.yaml is not valid YAML: look at line 3, which repeats a key: keep one",
    });
    await assert.rejects(read("config:\n  a: 1\n  bramble:a: 2\n"), /has bramble:a twice/);
  });

  it("refuses lines of text that begin with a tab, as the CLI does", async () => {
    await assert.rejects(read('config:\n  a: "\\tb\\nc"\n'), /line 2: .* begin with a tab/);
  });

  it("names white space that editors do not show", async () => {
    await assert.rejects(read("config:\n\ta: 1\n"), /line 2, which has a tab/);
  });

  it("takes from Pulumi.yaml what the stack does not set", () =>
    withStack("config:\n  ssh: { port: 2 }\n", (folder) => {
      const shared = "config:\n  ssh: { value: { user: a } }\n  ups: { value: { host: b } }\n";
      writeFileSync(join(folder, "Pulumi.yaml"), shared);
      assert.deepEqual(readPulumiConfig("home", folder)?.values, {
        "bramble:ssh": { port: 2 },
        "bramble:ups": { host: "b" },
      });
    }));

  it("takes only a text under `secure` for encrypted", () => {
    const values = [{ a: [{ secure: "v1:a" }] }, { secure: true }, { secure: "a", b: 1 }];
    assert.deepEqual(values.map(holdsEncrypted), [true, false, false]);
  });
});

describe("values without quotes", () => {
  it("stay as typed in variables, with a warning", async () => {
    for (const text of ["0.50", "03", "True", "1e3", "2026-01-31"]) {
      assert.deepEqual(await typed("apps", `{ a: { environment: { V: ${text}, W: 1.5 } } }`), [
        { a: { environment: { V: text, W: 1.5 } } },
        "apps.a.environment.V?",
      ]);
    }
  });

  it("are refused where Pulumi makes something else of them", async () => {
    const variables = "API_VERSION: 1.10, UMASK: 022, ID: 123456789012345678";
    const [, ...found] = await typed("apps", `{ a: { environment: { ${variables} } } }`);
    assert.deepEqual(
      found,
      ["API_VERSION", "UMASK", "ID"].map((name) => `apps.a.environment.${name}`),
    );
  });

  it("are text in sidecars, sysctls, files and the variables of a patch", async () => {
    const row = (text: string) => `{ a: {
      files: { /a: ${text}, /b: { text: ${text} } },
      patch: { containers: [{ args: [${text}], env: [{ value: ${text} }] }] },
      sidecars: { b: { environment: { V: ${text} } } },
      sysctls: { kernel.shmmax: ${text} } } }`;
    const [quoted] = await typed("apps", row('"1.10"'));
    assert.deepEqual((await typed("apps", row("1.10")))[0], quoted);
    for (const text of ["022", "18446744073692774399"]) {
      const [, ...found] = await typed("apps", row(text));
      assert.equal(found.filter((path) => !String(path).endsWith("?")).length, 6, text);
    }
  });

  it("are as meant in a user, a port and the numbers of a patch", async () => {
    const patch = "{ defaultMode: 0644, priority: 1_000, runAsUser: 0100 }";
    const row = { user: "1000:100", ports: { a: "53:53" } };
    assert.deepEqual(
      await typed("apps", `{ a: { user: 1000:100, ports: { a: 53:53 }, patch: ${patch} } }`),
      [
        { a: { ...row, patch: { defaultMode: 420, priority: 1000, runAsUser: 64 } } },
        "apps.a.patch.runAsUser",
      ],
    );
  });

  it("stay numbers where a number is meant, unless a zero makes it another", async () => {
    assert.deepEqual(await typed("ssh", "{ port: 022 }"), [{ port: 18 }, "ssh.port"]);
    const hour = { appBackups: { hour: 3, enabled: true } };
    assert.deepEqual(await typed("ops", "{ appBackups: { hour: 03, enabled: True } }"), [hour]);
  });

  it("are text in a chart's values only as a version", async () => {
    const given = "{ traefik: { values: { tag: 3.10, defaultMode: 0644, rate: 1.0 } } }";
    assert.deepEqual(await typed("platform", given), [
      { traefik: { values: { tag: "3.10", defaultMode: 420, rate: 1 } } },
      "platform.traefik.values.tag",
      "platform.traefik.values.rate?",
    ]);
  });
});

describe("settings where nothing reads them", () => {
  const right = "config:\n  bramble:cluster: { name: home }\n";
  const cases: readonly (readonly [string, ...string[]])[] = [
    ["encryptionsalt: v1:a\n---\n"],
    ["  kubernetes:context: a\n"],
    ["bramble:apps: {}\n", "apps"],
    ['"bramble:apps": {}\n', "apps"],
    ["apps: {}\n", "apps"],
    ["notes: { image: a }\n", "notes?"],
    ["  apps: { a: { ports: { secure: 443/udp } } }\n", "apps.a.ports"],
    ["  apps: { a: { ports: { secure: 443/udp, b: 1 } } }\n  key: { secure: v1:a }\n"],
    ["  brambel:apps: {}\n", "apps"],
    ["  platform:\n    traefik:\n      values:\n        bramble:apps: {}\n", "apps"],
    ["---\nconfig:\n  bramble:apps: {}\n", "apps"],
  ];
  it("are reported", async () => {
    for (const [more, ...expected] of cases) {
      assert.deepEqual(paths(misplacedKeys(await read(right + more))), expected, more);
    }
  });

  it("are not confused with a place for anchors", async () => {
    const file = await read("ssh: &ssh { port: 2 }\nconfig:\n  ssh: *ssh\n");
    assert.deepEqual(paths(misplacedKeys(file)), []);
  });
});

describe("plan of a stack file in another folder", () => {
  const text = `config:
  cluster: { source: existing }
  media: { enabled: false }
  platform: { metallb: { enabled: false }, traefik: { values: { cookie: { secure: true } } } }
  apps:
    notes: &notes { image: "example.com/notes:1.0", environment: { RATIO: 0.50 } }
    drafts: { <<: *notes, port: 80 }
`;
  it("has merged apps with their variables as typed", async () => {
    const { resources } = await withStack(text, (folder) => planStack("home", folder));
    const typedIn = resources.filter(({ inputs }) => JSON.stringify(inputs).includes('"0.50"'));
    assert.deepEqual(
      typedIn.map(({ name }) => name),
      ["drafts", "notes"],
    );
  });

  it("refuses a number that Pulumi changes", () =>
    assert.rejects(
      withStack(text.replace("0.50", "022"), (folder) => planStack("home", folder)),
      /bramble:apps.drafts.environment.RATIO: Pulumi reads 022 as 18: put it in quotes/,
    ));

  it("refuses a section beside `config:`", () =>
    assert.rejects(
      withStack(`${text}bramble:ups: {}\n`, (folder) => planStack("home", folder)),
      /bramble:ups: is not below `config:`/,
    ));
});
