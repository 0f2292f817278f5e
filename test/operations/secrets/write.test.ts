import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readStackFile } from "../../../operations/lib/stackFile/read";
import { inShortLines, stackText } from "../../../operations/lib/stackFile/edit";
import { writeWithSecrets } from "../../../operations/secrets/write";
import { type FakeStack, withFakeStack } from "../../support/fakePulumi";

const secrets = { key: "made-up\n\nlines\n", pin: "022" };

const write = ({ target }: FakeStack, row: object) =>
  writeWithSecrets({ "apps.web": inShortLines(row) }, new Map(Object.entries(secrets)), {
    ...target,
    reason: "test",
  });

describe("writing values with their secrets", () => {
  it("adds both to the file, and keeps the secrets out of arguments", () =>
    withFakeStack(async (fake) => {
      const before = stackText("home", fake.directory);
      await write(fake, { port: 80 });
      const { config, secretKeys } = readStackFile("home", {}, fake.directory);
      assert.equal(config["bramble:apps"], '{"web":{"port":80}}');
      assert.deepEqual(secretKeys, ["bramble:key", "bramble:pin"]);
      assert.ok(stackText("home", fake.directory).startsWith(before));
      assert.deepEqual(fake.secrets(), secrets);
      assert.doesNotMatch(fake.calls(), /made-up/);
      assert.deepEqual(fake.record()[0]?.names, ["key", "pin"]);
    }));

  it("changes nothing if Pulumi would misread a value, or fails", () =>
    withFakeStack(async (fake) => {
      const before = stackText("home", fake.directory);
      await assert.rejects(write(fake, { args: ["\ta\nb"] }), /apps\.web\.args\.0: /);
      await assert.rejects(write(fake, { files: { "/a": "\na" } }), /apps\.web\.files\.\/a: /);
      await assert.rejects(write(fake, { ports: { secure: "1:2" } }), /apps\.web\.ports: /);
      writeFileSync(join(fake.directory, "cli", "secrets.json"), "");
      await assert.rejects(write(fake, { port: 80 }), /pulumi config set: /);
      assert.equal(stackText("home", fake.directory), before);
      assert.deepEqual(fake.record(), []);
    }));
});
