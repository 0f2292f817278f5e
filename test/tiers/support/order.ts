import { skipBecause } from "./skip";

/**
 * Sets up before the first test of a describe, and again after each that fails: no test begins with
 * what a failed one has left.
 */
export function setUp(work: () => Promise<unknown>): void {
  before(work);
  afterEach(async function () {
    if (this.currentTest?.state === "failed") await work();
  });
}

export const afterFailure = "it goes on from a test that failed";

/** For tests that go on from where the last one ended: after a failure the others are skipped. */
export function inTurn(): void {
  let failed: string | undefined;
  beforeEach(function () {
    if (failed !== undefined) skipBecause(this, `${afterFailure}: ${failed}`);
  });
  afterEach(function () {
    if (this.currentTest?.state === "failed") failed = this.currentTest.title;
  });
}
