import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv, type SchemaObject } from "ajv";
import { parse } from "yaml";
import { valueAt } from "../../../config/problems";
import { stackSchema } from "../../../operations/docs/stackSchema";
import { projectDirectory } from "../../../operations/lib/stackFile";

/** Returns a function that lists where a stack file differs from the schema. */
function validator(text: string): (file: unknown) => string[] {
  // The keywords are those that the YAML language server adds.
  const keywords = ["deprecationMessage", "doNotSuggest", "errorMessage"];
  const ajv = new Ajv({
    keywords,
    allowUnionTypes: true,
    allowMatchingProperties: true,
    inlineRefs: false,
    code: { optimize: false },
  });
  const validate = ajv.compile(JSON.parse(text) as SchemaObject);
  return (file) =>
    validate(file) ? [] : (validate.errors ?? []).map(({ instancePath }) => instancePath);
}

function filesIn(folder: string, pattern: RegExp): [name: string, content: object][] {
  const names = readdirSync(join(projectDirectory, folder)).filter((name) => pattern.test(name));
  assert.notEqual(names.length, 0, folder);
  return names.map((name) => [
    join(folder, name),
    parse(readFileSync(join(projectDirectory, folder, name), "utf8"), { merge: true }) as object,
  ]);
}

describe("stack.schema.json", () => {
  const secure = { secure: "v1:abc" };
  let mistakesIn: ReturnType<typeof validator>;
  before(() => {
    mistakesIn = validator(stackSchema());
  });

  it("accepts the example stacks", () => {
    for (const folder of [".", "examples/platform"]) {
      for (const [name, file] of filesIn(folder, /^Pulumi\..+\.yaml$/)) {
        assert.deepEqual(mistakesIn(file), [], name);
      }
    }
  });

  it("accepts what Bramble accepts, with and without the namespace", () => {
    for (const [name, config] of filesIn("test/config/valid", /\.yaml$/)) {
      const entries = Object.entries<unknown>({ ...config });
      const prefixed = Object.fromEntries(entries.map(([key, value]) => [`bramble:${key}`, value]));
      assert.deepEqual(mistakesIn({ config }), [], name);
      assert.deepEqual(mistakesIn({ config: prefixed }), [], name);
    }
  });

  it("accepts secrets, keys of Pulumi and of providers, and removed keys", () => {
    const config = {
      "bramble:sshPrivateKey": secure,
      "bramble:paymentKey": secure,
      "kubernetes:enableServerSideApply": true,
      "pulumi:disable-default-providers": ["*"],
      "bramble:cluster": { access: "deployer" },
      "bramble:trailKey": secure,
    };
    assert.deepEqual(mistakesIn({ encryptionsalt: "v1:abc", "x-anchors": {}, config }), []);
    assert.deepEqual(mistakesIn({ config: null }), []);
  });

  it("refuses typos, wrong types, secrets in clear text and misplaced sections", () => {
    const cases: [config: object, path: string][] = [
      [{ "bramble:hots": [] }, "/config/bramble:hots"],
      [{ "bramble:ssh": { usr: "pi" } }, "/config/bramble:ssh"],
      [{ ssh: { port: "22" } }, "/config/ssh/port"],
      [{ "bramble:media": { apps: { radar: {} } } }, "/config/bramble:media/apps"],
      [{ "bramble:hosts": [{ name: "pi-1", role: "server" }] }, "/config/bramble:hosts/0"],
      [{ "bramble:ssh": { auth: "password" } }, "/config/bramble:ssh/auth"],
      [{ "bramble:sshPrivateKey": "key" }, "/config/bramble:sshPrivateKey"],
      [{ "bramble:ssh": secure }, "/config/bramble:ssh"],
    ];
    for (const [config, path] of cases) assert.deepEqual(mistakesIn({ config }), [path]);
    assert.deepEqual(mistakesIn({ config: {}, "bramble:hosts": [] }), ["/bramble:hosts"]);
  });

  it("gives editors descriptions, defaults, and the new name of a renamed key", () => {
    const schema: unknown = JSON.parse(
      stackSchema([{ from: "login.name", to: "ssh.user", since: "0.2.0" }]),
    );
    const at = (path: string) => valueAt(schema, `definitions.${path}`.split("."));
    assert.equal(at("ssh.properties.user.default"), "pi");
    assert.match(
      String(at("k3s.properties.virtualIp.description")),
      /^Address of the API .* Takes an IPv4 address/,
    );
    assert.equal(
      at("login.properties.name.deprecationMessage"),
      "login.name is called ssh.user since 0.2.0: run bramble migrate",
    );
  });
});
