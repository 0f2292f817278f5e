import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { stackRegistrations } from "../../../operations/plan/plan";
import { withFiles } from "../../support/files";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const planOf = (files: Readonly<Record<string, string>>) =>
  withFiles({ "Pulumi.home.yaml": "config: { home:word: hello }", ...files }, (folder) => {
    symlinkSync(join(projectDirectory, "node_modules"), join(folder, "node_modules"));
    return stackRegistrations("home", folder, ({ name }) => ({
      outputs: { result: `of ${name}` },
    }));
  });

describe("operations/plan/ownProgram", () => {
  it("sees what an ES module makes late, with files, settings, reads and transformations", async () => {
    const registrations = await planOf({
      "package.json": '{ "type": "module" }',
      "text.txt": "from a file",
      "index.js": `import { readFile } from "node:fs/promises";
        import pulumi from "@pulumi/pulumi";
        const make = (name, props) => new pulumi.CustomResource("a:b:C", name, props);
        export default async () => {
          setInterval(() => {}, 1000);
          pulumi.runtime.registerStackTransformation(({ props }) => ({ props, opts: { protect: true } }));
          const text = await readFile("text.txt", "utf8");
          const { result } = make("first", { result: undefined });
          const word = new pulumi.Config("home").require("word");
          make("second", { text, result, word, other: new pulumi.StackReference("a/b/c").getOutput("d") });
        };`,
    });
    const { shown, protect } = registrations.find(({ name }) => name === "second") ?? assert.fail();
    const wanted = { text: "from a file", result: "of first", word: "hello", other: "[computed]" };
    assert.deepEqual([shown, protect], [wanted, true]);
  });

  it("names the line that fails", async () => {
    await assert.rejects(
      planOf({ "index.js": "\nnothing();" }),
      /index\.js:2: nothing is not defined$/,
    );
  });
});
