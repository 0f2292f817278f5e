import assert from "node:assert/strict";
import { dirname, join, resolve } from "node:path";
import { manualPage } from "../../../config/problems/manual";
import { projectDirectory } from "../../../operations/lib/ownPackage";

describe("the path of a page of the manual", () => {
  const start = process.cwd();
  afterEach(() => {
    process.chdir(start);
  });
  const page = "runbooks/backup.md#back-up-now";
  const from = (folder: string) => {
    process.chdir(folder);
    return manualPage(page);
  };

  it("is relative in a folder that holds Bramble", () => {
    assert.equal(from(projectDirectory), `docs/${page}`);
    const above = from(dirname(projectDirectory));
    assert.doesNotMatch(above, /^\//);
    assert.equal(resolve(above), join(projectDirectory, "docs", page));
  });

  it("is absolute in any other", () => {
    assert.equal(from(join(projectDirectory, "examples")), join(projectDirectory, "docs", page));
  });
});
