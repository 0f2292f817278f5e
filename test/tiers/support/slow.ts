import type { Context } from "mocha";

/** Environment variable that `--all` sets. */
export const slowSwitch = "BRAMBLE_TEST_ALL";

/** Whether slow tests run too. */
export const runsAll = (): boolean => process.env[slowSwitch] === "1";

const reasons = new Map<string, string>();
const tooSlow = "slow, run with --all";

/** Skips a test and says why, there and then and in the tier's closing table. */
export function skipBecause(context: Context, reason: string): void {
  console.log(`    skipped: ${reason}`);
  const title = (context.currentTest ?? context.test)?.title ?? "";
  reasons.set(title, reason);
  context.skip();
}

/** Why a test was skipped, by its title. */
export function skipReason(title: string): string {
  return reasons.get(title) ?? "see above";
}

/** A long test, or one whose like runs anyway: it runs with `--all` only, and says so otherwise. */
export function slow(name: string, test: (this: Context) => Promise<void>): void {
  it(name, async function () {
    if (!runsAll()) skipBecause(this, tooSlow);
    await test.call(this);
  });
}

/** Like {@link slow}, for tests that need hosts or a cluster of their own. */
export function slowSuite(name: string, tests: () => void): void {
  describe(name, () => {
    before(function () {
      if (!runsAll()) skipBecause(this, tooSlow);
    });
    // After a skip in a hook, Mocha would still run the hooks that clean up what was never made.
    if (runsAll()) tests();
    else describe.skip("", tests);
  });
}
