import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  parseState,
  readState,
  replacedState,
  secretInState,
} from "../../../components/engine/state";

const stateWith = (inputs: object) =>
  JSON.stringify({ version: 3, deployment: { resources: [{ urn: "a", type: "b", inputs }] } });

describe("Pulumi's state", () => {
  it("has no resources and no pending operations in a new stack", () => {
    for (const deployment of [null, {}, { resources: null, pending_operations: null }]) {
      const { resources, pending } = parseState(JSON.stringify({ version: 3, deployment }));
      assert.deepEqual([resources, pending], [[], []]);
    }
  });

  it("is not taken for empty if the CLI prints something else", () => {
    for (const text of ["null", "[]", "{}", "3"]) assert.throws(() => parseState(text), /no state/);
  });

  it("reveals secrets, also inside secrets, and takes nothing else for one", async () => {
    const reveals = (value: string) => {
      const inner = JSON.stringify({ key: secretInState(value) });
      const inputs = {
        data: { ...secretInState(""), plaintext: inner },
        own: { plaintext: value },
      };
      const [resource] = parseState(stateWith(inputs)).resources;
      assert.deepEqual(resource?.inputs, { data: { key: value }, own: { plaintext: value } });
    };
    await fc.assert(fc.property(fc.string(), reveals), { seed: 1 });
  });

  it("asks for secrets only on request", async () => {
    const asked: string[] = [];
    const cli = (args: readonly string[]) => {
      asked.push(args.join(" "));
      return Promise.resolve(stateWith({}));
    };
    await readState(cli, "home");
    await readState(cli, "home", { showSecrets: true });
    assert.deepEqual(asked, [
      "stack export --stack home",
      "stack export --show-secrets --stack home",
    ]);
  });

  it("quotes nothing of a text that is cut off or damaged", () => {
    const text = stateWith({ key: secretInState("hunter2") });
    const cut = Array.from(text, (_, length) => text.slice(0, length));
    for (const damaged of [
      ...cut,
      stateWith({ key: { ...secretInState(""), plaintext: "hunter2" } }),
    ])
      assert.throws(
        () => parseState(damaged),
        /^Error: what pulumi stack export printed is not valid JSON: [a-z ,]+$/,
      );
  });

  it("keeps its secrets provider when it is emptied", () => {
    const kept = { secrets_providers: { type: "passphrase" } };
    const deployment = { ...kept, resources: [{}], pending_operations: [{}] };
    const empty = replacedState(parseState(JSON.stringify({ version: 3, deployment })), []);
    const wanted = { version: 3, deployment: { ...kept, resources: [], pending_operations: [] } };
    assert.deepEqual(JSON.parse(empty), wanted);
  });
});
