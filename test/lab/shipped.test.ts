import assert from "node:assert/strict";
import { images } from "../../catalogue/images";
import { shipped } from "../../lab/shipped";

describe("lab/shipped", () => {
  for (const [name, { release }] of Object.entries(shipped))
    it(`has the programs of the pinned release of ${name}`, () => {
      const { tag } = images[name as keyof typeof shipped];
      assert.equal(
        tag.replace(/^([\d.]+)\.\d+/, "$1"),
        release,
        `${name} is pinned to ${tag}: write what that image contains into lab/shipped.ts`,
      );
    });
});
