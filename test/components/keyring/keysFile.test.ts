import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { getProject, getStack, runtime } from "@pulumi/pulumi";
import { differingKey, findKeysFile } from "../../../components/keyring/keysFile";
import { readPulumiConfig } from "../../../config/read/pulumiConfig";
import { stackFileIn } from "../../../config/read/stackFile";
import { withFolder } from "../../support/folders";

describe("the file that gets the keys", () => {
  for (const [project, text, wanted] of [
    ["Pulumi.yaml", "config: { a: b }", "Pulumi.home.yaml"],
    ["Pulumi.yaml", "config: old", "old/Pulumi.home.yaml"],
    ["Pulumi.yml", "\ufeffstackConfigDir: 'a b/'\r\n", "a b/Pulumi.home.yml"],
    ["Pulumi.json", '{\n\t"stackConfigDir": ".."\n}', "../Pulumi.home.json"],
  ] as const) {
    it(`can be ${wanted}`, () =>
      withFolder((folder) => {
        writeFileSync(join(folder, project), text);
        assert.equal(stackFileIn("home", folder), join(folder, wanted));
      }));
  }

  it("is the one that the run has read, or else there is a warning", () =>
    withFolder((folder) => {
      const [usual, other] = [stackFileIn(getStack(), folder), join(folder, "other.yaml")];
      const warnings: string[] = [];
      const run = { isPreview: true, warn: (line: string) => void warnings.push(line) };
      const before = runtime.allConfig();
      runtime.setAllConfig({ [`${getProject()}:a`]: "1" });
      try {
        for (const file of [usual, other]) writeFileSync(file, "config: { a: 1 }");
        assert.deepEqual(findKeysFile(run, folder, ""), { path: usual, isRead: true });
        for (const named of ["other.yaml", other])
          assert.deepEqual(findKeysFile(run, folder, named), { path: other, isRead: true, named });
        assert.equal(warnings.length, 0);
        writeFileSync(usual, "config: { a: 1, keyring: { secure: abc } }");
        writeFileSync(other, "config: { a: 2 }");
        for (const [named, warning] of [
          ["", /has keys that this run has not got/],
          ["other.yaml", /^other\.yaml is not the file .*:a differs/],
          ["gone.yaml", /^gone\.yaml does not exist/],
        ] as const) {
          assert.deepEqual(findKeysFile(run, folder, named), { path: usual, isRead: false });
          assert.match(warnings.pop() ?? "", warning);
        }
      } finally {
        runtime.setAllConfig(before);
      }
    }));

  it("is told from another by a key that is added, missing or changed", () =>
    withFolder((folder) => {
      const differing = (text: string, project = "bramble") => {
        writeFileSync(join(folder, "Pulumi.home.yaml"), text);
        const given = { [`${project}:a`]: '{"b":1,"c":2}', [`${project}:key`]: "x", "aws:d": "1" };
        return differingKey(readPulumiConfig("home", folder) ?? assert.fail(), given, project);
      };
      const same = "config:\n  a: { c: 2, b: 1 }\n  key: { secure: abc }\n";
      assert.equal(differing(same), undefined);
      assert.equal(differing(same, "mine"), undefined);
      assert.equal(differing("environment: [shared]\nconfig: { a: { b: 1 } }"), undefined);
      assert.equal(differing(same.replace("2", "3")), "bramble:a");
      assert.equal(differing(same.replace(/key.*/, "")), "bramble:key");
      assert.equal(differing(`${same}  keyring: { secure: abc }`), "bramble:keyring");
    }));
});
