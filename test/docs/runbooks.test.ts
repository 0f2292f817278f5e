import assert from "node:assert/strict";
import { reasons, runbookBlocks } from "../support/runbooks";

describe("the runbooks' commands", () => {
  const blocks = runbookBlocks();

  it("are safe to run in the lab, or have a reason why they are not", () => {
    const others = blocks
      .filter(({ reason }) => reason === undefined)
      .flatMap(({ page, block }) =>
        block
          .split("\n")
          // An indented line belongs to the one before.
          .filter(
            (line) =>
              !/^(npx bramble | |kubectl |pulumi |jq |export PULUMI_)|~\/\.config\/bramble\//.test(
                line,
              ),
          )
          .map((line) => `${page}: ${line}: name a reason in test/support/runbooks.ts`),
      );
    assert.deepEqual(others, []);
  });

  it("each need their reason", () => {
    const unused = reasons.filter(([, reason]) => !blocks.some((one) => one.reason === reason));
    assert.deepEqual(unused, []);
  });
});
