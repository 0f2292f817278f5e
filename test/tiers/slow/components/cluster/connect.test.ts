import assert from "node:assert/strict";
import type { Outside } from "../../../../../components/engine/outside";
import { run } from "../../../../../components/shared/run";
import { awaitSchema, compare, isFirstPreview } from "../../../../../components/cluster/connect";
import { patient, Transient } from "../../../../../components/cluster/patience";
import { steppingClock } from "../../../../support/clock";
import { projectDirectory } from "../../../../../operations/lib/ownPackage";

const api = () => Promise.resolve(undefined);

/** Compares with a cluster whose answers come in this order. Gives the warnings. */
async function compared(isPreview: boolean, ...answers: (string[] | Error)[]) {
  const warnings: string[] = [];
  const outside = { isPreview, warn: (line: string) => void warnings.push(line) } as Outside;
  const refusals = () => {
    const answer = answers.shift() ?? [];
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
  };
  const readiness = { outside, isDown: () => Promise.resolve(false) };
  await compare(api, Promise.resolve(), { resumption: undefined, refusals }, readiness);
  return warnings;
}

describe("the guard of the volumes", () => {
  const away = new Error("connection refused");

  it("refuses in a preview and in a run, and is silent otherwise", async () => {
    for (const isPreview of [true, false]) {
      await assert.rejects(compared(isPreview, ["cannot shrink"]), { message: "cannot shrink" });
      assert.deepEqual(await compared(isPreview, []), []);
    }
  });

  it("does not let a run pass while it cannot look", async () => {
    await assert.rejects(compared(false, away, ["cannot shrink"]), /cannot shrink/);
    await assert.rejects(compared(false, away, away), /not checked, because connection refused$/);
  });

  it("says in a preview that it could not look", async () => {
    const [warning = ""] = await compared(true, away, away);
    assert.match(warning, /volumes .* were not checked, because connection refused$/);
  });
});

describe("the wait for the cluster's schema", () => {
  const run = (isPreview: boolean, isRecorded: boolean) => ({
    isPreview,
    recorded: (type: string) => (isRecorded ? { urn: "provider", type } : undefined),
  });

  it("outlasts a slow answer before the provider first starts, and asks in no other run", async () => {
    const limits: number[] = [];
    const clock = steppingClock();
    const slowApi = patient(
      (_path, _method, _body, seconds) =>
        limits.push(seconds) < 3
          ? Promise.reject(new Transient("no answer"))
          : Promise.resolve("{}"),
      { clock, tell: () => undefined },
    );
    await awaitSchema(slowApi, run(true, false));
    await awaitSchema(slowApi, run(false, true));
    assert.equal(limits.length, 0);
    await awaitSchema(slowApi, run(false, false));
    assert.equal(limits.length, 3);
  });
});

describe("the guard against overwriting objects", () => {
  it("is left out only in a preview of a k3s cluster with an empty state", () => {
    const past = { resources: [], pending: [], isIncomplete: false };
    const begun = { ...past, resources: [{ urn: "kubeconfig", type: "command:remote:Command" }] };
    assert.equal(isFirstPreview("k3s", { isPreview: true, past }), true);
    assert.equal(isFirstPreview("k3s", { isPreview: false, past }), false);
    assert.equal(isFirstPreview("k3s", { isPreview: true, past: begun }), false);
    assert.equal(isFirstPreview("existing", { isPreview: true, past }), false);
  });
});

/** A run that is refused. It has a process of its own, since the SDK leaves the error unhandled. */
const refusedRun = `
const pulumi = require("@pulumi/pulumi");
const settings = require("@pulumi/pulumi/runtime/settings");
const { ConfigMap } = require("@pulumi/kubernetes/core/v1/configMap");
const [errors, created] = [new Set(), []];
process.on("unhandledRejection", (error) => errors.add(error));
process.on("exit", () => console.log(JSON.stringify({ errors: [...errors].map((one) => one.message), created })));
const newResource = ({ name }) => (created.push(name), { id: "id", state: {} });
const program = async () => {
  const monitor = new Proxy(settings.getMonitor(), { has: () => false });
  Object.assign(settings, { getMonitor: () => monitor, getEngine: () => ({ log: (_, done) => done() }) });
  const { connect } = require("./components/cluster/connect");
  const refusals = async () => ["cannot shrink"];
  const { provider } = connect({ name: "home", source: "kubeconfig" }, pulumi.output("{}"), [], { refusals });
  const first = new ConfigMap("first", {}, { provider });
  new ConfigMap("second", { data: first.data }, { provider });
};
pulumi.runtime.setMocks({ newResource, call: () => ({}) }).then(() => pulumi.runtime.runInPulumiStack(program));`;

describe("the provider of a cluster", () => {
  it("is not created after a refusal, which is one error in its own words", async () => {
    const args = ["--require", "tsx/cjs", "--eval", refusedRun];
    const { stdout, stderr } = await run(process.execPath, args, { cwd: projectDirectory });
    assert.equal(stdout.trim(), '{"errors":["cannot shrink"],"created":["project-stack"]}', stderr);
  });
});
