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

  it("runs hooks' resources, methods and lookups without a provider", async () => {
    const registrations = await planOf({
      "index.js": `const pulumi = require("@pulumi/pulumi");
        const hooks = {
          afterCreate: [() => { throw new Error("a plan runs no hook"); }],
          onError: [new pulumi.ErrorHook("retry", () => false)],
        };
        const first = new pulumi.CustomResource("a:b:C", "first", {}, { hooks });
        new pulumi.CustomResource("a:b:C", "second", {
          method: pulumi.runtime.call("a:b:C/method", {}, first).apply(({ text }) => text.trim()),
          lookup: pulumi.runtime.invokeOutput("a:b:getC", {}).apply(({ text }) => text.trim()),
          organization: pulumi.getOrganization(),
          file: require("node:fs").existsSync(pulumi.getRootDirectory() + "/Pulumi.home.yaml"),
        });`,
    });
    assert.deepEqual(registrations.find(({ name }) => name === "second")?.shown, {
      method: "[computed]",
      lookup: "[computed]",
      organization: "organization",
      file: true,
    });
  });

  // STAND-IN for a newer SDK. The slot `package` has the real one.
  const newerSdk = `const { getMonitor, rpcKeepAlive } = require("@pulumi/pulumi/runtime/settings");`;

  it("answers an SDK that reads more of a response than Bramble's does", async () => {
    const registrations = await planOf({
      "index.js": `${newerSdk}
        const pulumi = require("@pulumi/pulumi");
        for (const name of ["readResource", "registerResource"]) {
          const send = getMonitor()[name].bind(getMonitor());
          getMonitor()[name] = (request, callback) => send(request, (error, answer) => {
            require("node:assert").deepEqual(
              [answer.getResult(), answer.getUnknown(), answer.getLaterList(), [...answer.getLaterMap()]],
              [0, false, [], []],
            );
            callback(error, answer);
          });
        }
        new pulumi.CustomResource("a:b:C", "mine", { a: new pulumi.StackReference("a/b/c").getOutput("d") });`,
    });
    assert.deepEqual(registrations.at(-1)?.shown, { a: "[computed]" });
  });

  it("fails if an SDK gives a resource up and only then throws", async () => {
    const program = `${newerSdk}
      const done = rpcKeepAlive();
      require("node:timers/promises").setTimeout(100).then(() => {
        done();
        throw new Error("no input");
      });`;
    await assert.rejects(planOf({ "index.js": program }), /index\.js:\d+: no input$/);
  });

  it("names the line that fails", async () => {
    await assert.rejects(
      planOf({ "index.js": "\nnothing();" }),
      /index\.js:2: nothing is not defined$/,
    );
  });
});
