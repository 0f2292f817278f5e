import assert from "node:assert/strict";
import {
  chmodSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { Document, parse, parseDocument } from "yaml";
import { parseGoYaml } from "../../../../config/read/goYaml";
import { valueAt } from "../../../../config/problems/problems";
import { isMap, readPulumiConfig } from "../../../../config/read/pulumiConfig";
import { stackFilePath } from "../../../../operations/lib/stackFile/read";
import {
  checkStackEdits,
  editStackFile,
  editStackText,
  inShortLines,
  type StackEdits,
  stackTextValue,
} from "../../../../operations/lib/stackFile/edit";
import { withFolder } from "../../../support/folders";
import { anyText, rowOfTexts } from "../../../support/texts";

const text = `# How this cluster is.
encryptionsalt: v1:abc
config:
  bramble:k3s:
    virtualIp: 10.69.1.10 # outside the router's range
    rotation: { serverToken: 2, agentToken: 1 }
  bramble:hosts:
    # the one with the SSD
    - { name: pi-1, address: 10.69.1.11, role: server, tags: [one,  two] }
  # what was agreed
  bramble:network: {dhcpRange: 10.69.1.200-10.69.1.250, pools: [{name: a, addresses: [x]}]} # kept
  bramble:sshPrivateKey:
    secure: v1:def
`;

describe("operations/lib/stackFile/edit", () => {
  it("changes one value and leaves every other byte as it is", () => {
    const changed = editStackText(text, { "k3s.rotation.serverToken": 3 });
    assert.equal(changed, text.replace("serverToken: 2", "serverToken: 3"));
  });

  it("makes the maps that lead to a value, also below a key without one", () => {
    for (const before of [text, `${text}  bramble:secrets:\n`, `${text}  bramble:secrets: ""\n`]) {
      const changed = editStackText(before, { "secrets.rotated.grafanaPassword": "2026-11-21" });
      assert.deepEqual(
        (parse(changed) as { config: Record<string, unknown> }).config["bramble:secrets"],
        {
          rotated: { grafanaPassword: "2026-11-21" },
        },
      );
      assert.match(changed, /# the one with the SSD/);
    }
  });

  it("adds a map to a section, whatever the section looks like", () => {
    const files = { "/etc/motd": "hello\n\nworld\n" };
    const row = new Document().createNode({ image: "web:1", files });
    const rows = "  bramble:apps:\n    # the old one\n    shop: { image: shop:1 } # kept\n";
    const added = editStackText(`${text}${rows}`, { "apps.web": row });
    assert.ok(added.startsWith(`${text}${rows}    web:\n`), added);
    for (const section of ["", "  bramble:apps:\n", "  bramble:apps: {}\n"]) {
      const changed = editStackText(text + section, { "apps.web": row });
      assert.match(changed, /^ {2}bramble:apps:\n {4}web:\n {6}image: web:1\n/m);
    }
  });

  it("finds a key that is written without the project's prefix", () => {
    const plain = text.replace("bramble:k3s", "k3s");
    const changed = editStackText(plain, { "k3s.rotation.agentToken": 2 });
    assert.equal(changed, plain.replace("agentToken: 1", "agentToken: 2"));
  });

  it("takes out what it put in, with the maps it had made for it", async () => {
    const names = fc.constantFrom("k3s", "secrets", "media", "ssh", "hosts2");
    await fc.assert(
      fc.property(names, names, names, fc.integer(), (one, two, three, value) => {
        const path = `${one}.rotated-${two}.${three}`;
        const changed = editStackText(text, { [path]: value });
        assert.equal(stackTextValue(changed, path), value);
        assert.equal(editStackText(changed, { [path]: undefined }), text);
      }),
    );
  });

  it("leaves every section it does not touch as it is, whatever its form", () => {
    for (const file of [text, text.trimEnd(), text.replaceAll("\n  ", "\n      ")]) {
      const changed = editStackText(file, {
        "secrets.rotated.grafanaPassword": "2026-11-21",
        "k3s.rotation.secretsKey": 2,
      });
      const kept = (line: string) => !/rotation|k3s|secrets|rotated|grafana|virtualIp/.test(line);
      assert.deepEqual(
        changed.trimEnd().split("\n").filter(kept),
        file.trimEnd().split("\n").filter(kept),
      );
      assert.equal(stackTextValue(changed, "k3s.rotation.secretsKey"), 2);
      assert.equal(stackTextValue(changed, "k3s.rotation.serverToken"), 2);
    }
  });

  it("quotes a date: the CLI would read it as a moment, and hand it on in another form", () => {
    for (const date of ["2026-11-21", "2026-11-21T10:00:00Z"]) {
      const added = editStackText(text, { "secrets.rotated.grafanaPassword": date });
      const changed = editStackText(added, { "secrets.rotated.grafanaPassword": date });
      for (const file of [added, changed]) assert.ok(file.includes(`grafanaPassword: "${date}"`));
      assert.ok(added.includes("dhcpRange: 10.69.1.200-10.69.1.250"));
    }
  });

  it("keeps the other values of a section as they are typed", () => {
    const typed = "{ A: 022, B: 1.10, C: 12345678901234567890, D: 2026-01-31, E: 1_000, F: 0X1f }";
    const rows = `${text}  bramble:apps:\n    shop: { environment: ${typed} }\n`;
    assert.equal(editStackText(rows, { "apps.web.port": 80 }), `${rows}    web:\n      port: 80\n`);
  });

  it("keeps the line ends of Windows", () => {
    const edits = { "apps.web": inShortLines({ command: "a\nb\n" }), "k3s.virtualIp": "10.0.0.1" };
    const windows = (file: string) => file.replaceAll("\n", "\r\n");
    assert.equal(editStackText(windows(text), edits), windows(editStackText(text, edits)));
  });

  it("keeps the quotes of a text, also beside a change of another kind", () => {
    for (const quote of ["'", '"']) {
      const text = (tag: string) =>
        `config:\n  bramble:a:\n    image: ${quote}app:${tag}${quote}\n`;
      assert.equal(editStackText(text("1"), { "a.image": "app:2" }), text("2"));
      const edits = { "a.image": "app:2", "a.port": 80 };
      assert.equal(editStackText(text("1"), edits), `${text("2")}    port: 80\n`);
    }
  });

  it("keeps the byte order mark and the encoding of a file", () =>
    withFolder((folder) => {
      const text = (name: string) => `\ufeff# é\nconfig:\n  bramble:a: ${name}\n`;
      const wide = (name: string) => Buffer.from(text(name), "utf16le");
      const narrow = (name: string) => Buffer.from(text(name));
      for (const bytes of [narrow, wide, (name: string) => wide(name).swap16()]) {
        writeFileSync(stackFilePath("home", folder), bytes("old"));
        editStackFile("home", { a: "new" }, folder);
        assert.deepEqual(readFileSync(stackFilePath("home", folder)), bytes("new"));
      }
    }));

  it("writes each text so that it is read back exactly, also after the next change", async () => {
    const files = [
      text,
      text.replaceAll("\n  ", "\n    "),
      `${text}  apps: { x: 1 }`,
      "config: {}",
    ];
    await fc.assert(
      fc.property(fc.constantFrom(...files), rowOfTexts, anyText, (file, row, word) => {
        const edited = [
          { "apps.web": inShortLines(row), "k3s.rotation.serverToken": 1 },
          { "apps.db.port": 1, "k3s.rotation.serverToken": word },
        ].reduce(editStackText, file);
        const config = valueAt(parseGoYaml(Buffer.from(edited), "it"), [0, "value", "config"]);
        const apps = valueAt(config, ["apps"]) ?? valueAt(config, ["bramble:apps"]);
        assert.deepEqual(valueAt(apps, ["web"]), row);
        assert.equal(valueAt(config, ["bramble:k3s", "rotation", "serverToken"]), word);
      }),
      { seed: 1, numRuns: 150 },
    );
  });

  it("quotes a text of several lines between brackets", () => {
    const edited = editStackText("config:\n  apps: { x: 1 }\n", { "apps.text": ":\nz" });
    assert.equal(edited, 'config:\n  apps: { x: 1, text: ":\\nz" }\n');
  });

  it("keeps what stands behind the config", () => {
    const salted = `${text.replace("encryptionsalt: v1:abc\n", "")}encryptionsalt: v1:abc\n`;
    const changed = editStackText(salted, { "secrets.rotated.grafanaPassword": "2026-11-21" });
    assert.match(changed, /rotated:\n {6}grafanaPassword: "2026-11-21"\nencryptionsalt: v1:abc\n$/);
    assert.equal(editStackText(changed, { "secrets.rotated.grafanaPassword": undefined }), salted);
  });

  it("edits a file that has no config yet", () => {
    for (const file of ["", "encryptionsalt: v1:abc\n", "config: {}\n", "config:\n"]) {
      const changed = editStackText(file, { "secrets.rotated.x": "2026-11-21" });
      assert.equal(stackTextValue(changed, "secrets.rotated.x"), "2026-11-21", file);
    }
  });

  it("says where it cannot go, and what is no YAML", () => {
    assert.throws(() => editStackText(text, { "k3s.virtualIp.deep": 1 }), /k3s\.virtualIp\.deep: /);
    assert.throws(() => editStackText("config: [", { "a.b": 1 }), /is no YAML/);
  });

  it("keeps merges, and hides no map that comes from elsewhere", () =>
    withFolder((folder) => {
      const apps = "    a: &a { image: i, canary: { percent: 5 } }\n    b: { <<: *a }\n";
      writeFileSync(stackFilePath("home", folder), `config:\n  bramble:apps:\n${apps}`);
      writeFileSync(join(folder, "Pulumi.yaml"), "config:\n  k3s: { value: { tlsSans: [a] } }\n");
      editStackFile("home", { "apps.b.image": "j" }, folder);
      assert.match(readFileSync(stackFilePath("home", folder), "utf8"), /{ <<: \*a, image: j }/);
      editStackFile("home", { "apps.b.canary.image": "k" }, folder);
      assert.deepEqual(readPulumiConfig("home", folder)?.values["bramble:apps"], {
        a: { image: "i", canary: { percent: 5 } },
        b: { image: "j", canary: { percent: 5, image: "k" } },
      });
      const edits = { "k3s.rotation.serverToken": 2 };
      assert.throws(() => editStackFile("home", edits, folder), /write it out/);
    }));

  it("checks edits without writing, and refuses them as a real edit does", () =>
    withFolder((folder) => {
      writeFileSync(stackFilePath("home", folder), text);
      checkStackEdits("home", { "k3s.rotation.serverToken": 3 }, folder);
      for (const edit of [checkStackEdits, editStackFile]) {
        assert.throws(edit.bind(undefined, "home", { "k3s.virtualIp.deep": 1 }, folder), {
          message: "k3s.virtualIp.deep: what holds it in the stack's file is no map",
        });
      }
      assert.equal(readFileSync(stackFilePath("home", folder), "utf8"), text);
    }));

  it("writes the file whole, keeps its mode and a link to it, and tells what was there", () =>
    withFolder((folder) => {
      const real = join(folder, "kept.yaml");
      writeFileSync(real, text);
      chmodSync(real, 0o640);
      symlinkSync(real, stackFilePath("home", folder));
      const edits = {
        "k3s.rotation.serverToken": 3,
        "secrets.rotated.grafanaPassword": "2026-11-21",
      };
      const before = editStackFile("home", edits, folder);
      assert.deepEqual(before, {
        "k3s.rotation.serverToken": 2,
        "secrets.rotated.grafanaPassword": undefined,
      });
      assert.equal(statSync(real).mode & 0o777, 0o640);
      assert.match(readFileSync(real, "utf8"), /serverToken: 3/);
      editStackFile("home", before, folder);
      assert.equal(readFileSync(real, "utf8"), text);
      assert.deepEqual(readdirSync(folder).sort(), ["Pulumi.home.yaml", "kept.yaml"]);
    }));

  it("edits a file in which the Pulumi CLI has put a closing quote at the start of a line", () => {
    const rewritten =
      "config:\n  bramble:apps:\n    web: {args: ['one\n\n        two\n\n'], port: 80}\n";
    assert.equal(stackTextValue(rewritten, "apps.web.port"), 80);
    const edited = editStackText(rewritten, { "apps.web.port": 81, "apps.db.port": 82 });
    assert.deepEqual(parseGoYaml(Buffer.from(edited), "it")[0]?.value, {
      config: { "bramble:apps": { web: { args: ["one\ntwo\n"], port: 81 }, db: { port: 82 } } },
    });
  });

  it("writes a short text of several lines as a block", () => {
    const row = inShortLines({ greet: { text: "one\ntwo\n" } });
    assert.equal(
      editStackText("config:\n  bramble:ssh: {}\n", { "apps.web": row }),
      "config:\n  bramble:ssh: {}\n  bramble:apps:\n    web:\n      greet:\n        text: |\n          one\n          two\n",
    );
  });
});

describe("operations/lib/stackFile/edit with anchors and aliases", () => {
  const fileOf = (apps: string) => `config:\n  bramble:apps:\n${apps}`;
  const appsOf = (file: string) =>
    valueAt(parseGoYaml(Buffer.from(file), "it"), [0, "value", "config", "bramble:apps"]);
  const shared = fileOf(`    a:
      image: &image   shop:1
      environment: &env
        MODE: new   # why
        LINK: https://shop/?page=1
    b:
      image: *image
      environment: *env # as a
    c: {image: *image, environment: *env}
`);

  it("writes out an alias to change a key below it", () => {
    const copy = "\n        # as a\n        MODE: old # why\n        LINK: https://shop/?page=1";
    assert.equal(
      editStackText(shared, { "apps.b.environment.MODE": "old" }),
      shared.replace(" *env # as a", copy),
    );
  });

  it("moves an anchor to its first alias to change a key below it", () => {
    const edited = editStackText(shared, { "apps.a.environment.MODE": "old" });
    for (const [app, mode] of Object.entries({ a: "old", b: "new", c: "new" }))
      assert.equal(valueAt(appsOf(edited), [app, "environment", "MODE"]), mode);
    assert.ok(edited.endsWith("    c: {image: *image, environment: *env}\n"), edited);
  });

  it("keeps the aliases if all of them get the same value", () => {
    const edits = { "apps.a.image": "shop:2", "apps.b.image": "shop:2", "apps.c.image": "shop:2" };
    assert.equal(editStackText(shared, edits), shared.replace("shop:1", "shop:2"));
  });

  it("removes a variable below an alias, and tells its value for an undo", () =>
    withFolder((folder) => {
      const path = stackFilePath("home", folder);
      writeFileSync(path, shared);
      const before = editStackFile("home", { "apps.c.environment.MODE": undefined }, folder);
      const left = valueAt(appsOf(readFileSync(path, "utf8")), ["c", "environment"]);
      assert.deepEqual(left, { LINK: "https://shop/?page=1" });
      editStackFile("home", before, folder);
      assert.deepEqual(appsOf(readFileSync(path, "utf8")), appsOf(shared));
    }));

  it("removes a variable, and adds one, without a change to any other line", () => {
    const file = fileOf(`    a:
         args: [one,  two]     # aligned
         environment:
            KEPT:   'x'
            GONE: y
         ports:
         - 80


    b: {image: shop:1}
`);
    const edits = { "apps.a.environment.GONE": undefined, "apps.a.environment.NEW": "z" };
    assert.equal(editStackText(file, edits), file.replace("GONE: y", "NEW: z"));
  });

  it("writes a map that differs only in a comment", () => {
    const file = fileOf("    a:\n      image: i # old\n");
    const row = parseDocument("image: i # new").contents ?? undefined;
    assert.equal(editStackText(file, { "apps.a": row }), file.replace("old", "new"));
  });

  it("does not let a new text of several lines take in the comment after it", () => {
    const file = fileOf("    a:\n      args: [x]\n          # deep\n    b: { image: i }\n");
    const edited = editStackText(file, { "apps.a.command": "one\ntwo\n" });
    assert.equal(valueAt(appsOf(edited), ["a", "command"]), "one\ntwo\n");
  });

  it("refuses to copy an alias whose name has two anchors", () => {
    const file = fileOf("    a: &x 1\n    b: &b { one: *x }\n    c: &x 2\n    d: *b\n");
    assert.throws(() => editStackText(file, { "apps.d.two": 2 }), {
      message: "the stack file has the anchor &x twice: give each its own name",
    });
  });

  it("changes the given keys and no other value, however apps share theirs", async () => {
    const first = `    a: &a
      image: &image i # why
      args: &args [*image, x]
      environment: &env
        A: &word https://a/?b
        B: |
          text
    b: &b { <<: &base { port: 1, environment: &more { B: *word, C: c } }, image: j }
`;
    const untouched = "    e:   {image: e}   # as typed\n";
    const rows = fc.constantFrom(
      " *a",
      " *b",
      " { <<: *a }",
      " { <<: [*b, *a], args: *args }",
      " { image: *image, environment: *env }",
      "\n      <<: *a\n      environment:\n        A: own",
      "\n      environment: *more # why\n      <<: *base",
      "\n      environment:\n        A: *word\n        <<: [*more, *env]\n      # last",
    );
    const keys = [
      "image",
      "args",
      "environment",
      ...["A", "B", "C"].map((one) => `environment.${one}`),
    ];
    const paths = ["a", "b", "c", "d"].flatMap((app) => keys.map((key) => `apps.${app}.${key}`));
    const values = fc.constantFrom(undefined, undefined, "new", "a, b", "one\ntwo\n");
    const changes = fc.dictionary(fc.constantFrom(...paths), values, { minKeys: 1, maxKeys: 3 });
    /** All values by path. A map without keys has none. */
    const flat = (value: unknown, path = "apps"): [string, unknown][] =>
      isMap(value)
        ? Object.entries(value).flatMap(([key, one]) => flat(one, `${path}.${key}`))
        : [[path, value]];
    await fc.assert(
      fc.property(rows, rows, changes, (c, d, given) => {
        const file = fileOf(`${first}    c:${c}\n    d:${d}\n${untouched}`);
        const edits: Record<string, StackEdits[string]> = {};
        let wanted = flat(appsOf(file));
        for (const [path, text] of Object.entries(given)) {
          const value = text && path.endsWith("environment") ? { A: text } : text;
          edits[path] = typeof value === "object" ? inShortLines(value) : value;
          wanted = wanted.filter(([one]) => one !== path && !one.startsWith(`${path}.`));
          if (value !== undefined) wanted.push(...flat(value, path));
        }
        const edited = editStackText(file, edits);
        assert.deepEqual(Object.fromEntries(flat(appsOf(edited))), Object.fromEntries(wanted));
        assert.ok(edited.endsWith(untouched), edited);
      }),
      { seed: 1, numRuns: 200 },
    );
  });
});
