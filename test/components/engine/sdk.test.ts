// Each test checks an assumption of sdk.ts against the installed SDK.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "../../../components/shared/run";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { files } from "../../support/imports";

/** The SDK keeps its state in globals, so each test has a process of its own. */
async function resultOf(steps: string, environment = {}): Promise<unknown> {
  const program = `const pulumi = require("@pulumi/pulumi");
    const sdk = require("./components/engine/sdk");
    const mocks = { newResource: ({ inputs }) => ({ id: "1", state: inputs }), call: () => ({}) };
    (async () => { ${steps} })().then((result) => { console.log(JSON.stringify(result)); process.exit(); });`;
  const options = { cwd: projectDirectory, environment };
  return JSON.parse(
    await outputOf(process.execPath, ["--require", "tsx/cjs", "--eval", program], options),
  );
}

describe("what Bramble relies on inside the Pulumi SDK", () => {
  it("is in one file", () => {
    const reachesInside = (file: string) =>
      /"@pulumi\/pulumi\/(runtime|proto)\//.test(
        readFileSync(join(projectDirectory, file), "utf8"),
      );
    const product = [...files].filter((file) => !/^(test|lab)\//.test(file));
    assert.deepEqual(product.filter(reachesInside), ["components/engine/sdk.ts"]);
  });

  it("tells a run of the engine from mocks, and knows the engine's address", async () => {
    // The SDK connects at its first call, and this test makes none.
    const address = "127.0.0.1:1";
    const steps = `const real = [!!sdk.engineRun(), sdk.engineAddress(), sdk.hasOwnConnection()];
      const before = sdk.givenMocks() ?? "none";
      await pulumi.runtime.setMocks(mocks);
      return [real, before, !!sdk.engineRun(), sdk.givenMocks() === mocks];`;
    assert.deepEqual(
      await resultOf(steps, { PULUMI_NODEJS_ENGINE: address, PULUMI_NODEJS_MONITOR: address }),
      [[true, address, true], "none", false, true],
    );
  });

  it("sees inline runs: each by itself, how many there are, and as they begin", async () => {
    const steps = `const { LanguageServer } = require("@pulumi/pulumi/automation/server");
      const { RunRequest } = require("@pulumi/pulumi/proto/language_pb");
      const run = (program) => new Promise((resolve) => new LanguageServer(program).run({ request: new RunRequest() }, resolve));
      const [runs, counts] = [new Set(), [sdk.countInlineRuns()]];
      const look = () => { runs.add(sdk.inlineRun()); counts.push(sdk.countInlineRuns()); };
      await run(look);
      let hasBegun = false;
      const isWatched = sdk.onEachRun(() => (hasBegun = true));
      await run(look);
      return [runs.size, runs.has(undefined), sdk.inlineRun() ?? "none", counts, isWatched, hasBegun];`;
    assert.deepEqual(await resultOf(steps), [2, false, "none", [0, 1, 1], true, true]);
  });

  it("gets each registration in the engine's place, and answers it", async () => {
    const steps = `await pulumi.runtime.setMocks(mocks);
      let seen;
      sdk.replaceInMock({ registerResource(request, callback) {
        seen = [request.getType(), request.getName(), request.getCustom(), request.getObject().toJavaScript(),
          request.getProtect(), request.getRetainondelete(), request.getIgnorechangesList(), request.getReplaceonchangesList(),
          request.getAdditionalsecretoutputsList(), request.getAliasesList().map((one) => one.getSpec().getName()),
          request.getProvider(), request.getDeletedwith(), request.getDependenciesList()];
        callback(null, sdk.response({ getUrn: () => "urn", getId: () => "id", getObject: () => ({ toJavaScript: () => ({}) }) }));
      } });
      const options = { protect: true, retainOnDelete: true, ignoreChanges: ["a"], replaceOnChanges: ["b"],
        additionalSecretOutputs: ["c"], aliases: [{ name: "old" }] };
      const { id } = new pulumi.CustomResource("a:b:C", "new", { a: 1 }, options);
      return new Promise((resolve) => id.apply((value) => resolve([value, seen])));`;
    assert.deepEqual(await resultOf(steps), [
      "id",
      ["a:b:C", "new", true, { a: 1 }, true, true, ["a"], ["b"], ["c"], ["old"], "", "", []],
    ]);
  });

  it("knows which settings are secret, and keeps a run open", async () => {
    const steps = `pulumi.runtime.setAllConfig({ "p:a": "1", "p:b": "2" }, ["p:b"]);
      const events = [];
      const release = sdk.rpcKeepAlive();
      setImmediate(() => { events.push("released"); release(); });
      await pulumi.runtime.disconnect();
      return [["p:a", "p:b"].map(sdk.isConfigSecret), events, sdk.leakedPromises()[0].size];`;
    assert.deepEqual(await resultOf(steps), [[false, true], ["released"], 0]);
  });
});
