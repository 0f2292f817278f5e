import assert from "node:assert/strict";
import {
  markSecret,
  maskedValue,
  secretPaths,
  unknownText,
} from "../../../operations/lib/program/values";

describe("a secret whose value is unknown", () => {
  for (const [how, password] of [
    ["marks", markSecret(unknownText)],
    ["does not mark", unknownText],
  ]) {
    it(`is planned as computed if the SDK ${String(how)} it as a secret`, () => {
      const inputs = { password, token: markSecret("known") };
      assert.deepEqual(maskedValue(inputs), { password: "[computed]", token: "[secret]" });
      assert.deepEqual(secretPaths(inputs), ["token"]);
    });
  }
});
