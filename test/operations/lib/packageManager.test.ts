import assert from "node:assert/strict";
import { packageManagerOf } from "../../../operations/lib/packageManager";
import { withFiles } from "../../support/files";

describe("operations/lib/packageManager", () => {
  it("chooses pnpm for a folder that shows any sign of it, and else npm", async () => {
    const cases: [Record<string, string>, string][] = [
      [{}, "npm"],
      [{ "package.json": '{"packageManager":"npm@11.0.0","dependencies":{"pnpm":"10"}}' }, "npm"],
      [{ "pnpm-lock.yaml": "" }, "pnpm"],
      [{ "node_modules/.pnpm/lock.yaml": "" }, "pnpm"],
      [{ "package.json": '{ "packageManager": "pnpm@10.33.0" }' }, "pnpm"],
      [{ "package.json": '{ "dependencies": { "a": "link:lib" } }' }, "pnpm"],
      [{ "Pulumi.yaml": "runtime: { name: nodejs, options: { packagemanager: pnpm } }" }, "pnpm"],
    ];
    for (const [files, wanted] of cases) {
      const { name } = await withFiles(files, packageManagerOf);
      assert.equal(name, wanted, JSON.stringify(files));
    }
  });
});
