import assert from "node:assert/strict";
import { join } from "node:path";
import { addressFindings } from "../../../config/rules/addresses";
import { checkRules } from "../../../config/rules/all";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { requiredAddresses } from "../../support/media";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const examples = join(projectDirectory, "examples", "platform");

/** Paths of all keys, without those in lists. */
function keysOf(value: unknown, path = ""): string[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [path];
  return Object.entries(value).flatMap(([key, below]) => keysOf(below, `${path}.${key}`));
}

describe("the stacks of the reference platform", () => {
  for (const stack of ["local", "staging", "production"]) {
    it(`${stack} is sound, and differs from production only in values`, () => {
      const config = readStackConfig(stack, examples);
      const paths = checkRules(config).problems.map(({ path }) => path);
      assert.deepEqual(new Set(paths.map((path) => path.split(".").at(-1))), new Set(["hostKey"]));
      assert.deepEqual(addressFindings(config).warnings, []);
      const { apps, services } = readStackConfig("production", examples);
      assert.deepEqual(
        keysOf({ ...config.apps, ...config.services }),
        keysOf({ ...apps, ...services }),
      );
    });
  }
});

describe("the three stacks", () => {
  for (const stack of ["local", "staging", "production"]) {
    it(`${stack} lacks nothing but what only its owner knows: host keys`, () => {
      assert.deepEqual(addressFindings(readStackConfig(stack)).warnings, []);
      const paths = checkRules(readStackConfig(stack)).problems.map(({ path }) => path);
      assert.deepEqual(
        paths.filter((path) => !path.endsWith(".hostKey")),
        [],
      );
    });
  }

  it("production asks for the addresses that are promised", () => {
    const { media } = readStackConfig("production");
    const addresses = Object.entries(media.apps).map(([name, app]) => [name, app.address]);
    assert.deepEqual(Object.fromEntries(addresses), requiredAddresses);
  });
});
