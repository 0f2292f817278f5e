import assert from "node:assert/strict";
import { sizeWarnings } from "../../../config/rules/size";

describe("the size of the configuration", () => {
  const withFile = (text: string) =>
    sizeWarnings({ "bramble:apps": { notes: { files: { "/notes": text } } } });

  it("gets a warning before Linux refuses it, with the quoting that Pulumi adds", () => {
    assert.deepEqual(withFile("a".repeat(100_000)), []);
    assert.match(withFile('"'.repeat(33_000))[0]?.message ?? "", /has about 129 KiB/);
  });
});
