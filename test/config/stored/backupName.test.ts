import assert from "node:assert/strict";
import { backupNameOf } from "../../../config/stored/backupName";

describe("the name of a stack's backups", () => {
  const kept = { revision: "attic", value: "home", former: [] };

  it("stays through renames, and without the state", () => {
    assert.equal(backupNameOf("home"), "home");
    assert.equal(backupNameOf("attic", undefined, "home"), "home");
    assert.equal(backupNameOf("attic", kept), "home");
    assert.equal(backupNameOf("cellar", kept, "home"), "home");
    assert.equal(backupNameOf("home", kept, "home"), "home");
  });

  it("does not go to a copy of the stack file", () => {
    assert.equal(backupNameOf("staging", kept), "staging");
  });

  it("stays as 0.5.0 has chosen it for a copy under the old name", () => {
    assert.equal(backupNameOf("home", { revision: "home", value: "home+", former: [] }), "home+");
  });
});
