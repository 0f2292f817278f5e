import assert from "node:assert/strict";
import { z } from "zod";
import { problemsOf } from "../../config/problems/problems";

describe("a file with very many wrong keys", () => {
  it("gets the first 500 fixes, and a line that says where the list ends", () => {
    const schema = z.array(z.strictObject({ image: z.string().optional() }));
    const input = Array.from({ length: 600 }, () => ({ imgae: "a" }));
    const problems = problemsOf(
      schema.safeParse(input).error ?? assert.fail(),
      input,
      () => schema,
    );
    assert.deepEqual(problems.slice(499), [
      { path: "[499].imgae", message: "unknown key: did you mean `image`?" },
      { path: "[500].imgae", message: "more problems follow: fix the others first" },
    ]);
  });
});
