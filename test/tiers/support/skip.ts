import type { Context, Runnable, Suite } from "mocha";

const reasons = new WeakMap<Runnable | Suite, string>();

/** Skips a test, or a suite from its `before`, and says why. It fails unless its slot expects that. */
export function skipBecause(context: Context, reason: string): never {
  console.log(`    skipped: ${reason}`);
  const { currentTest, test } = context;
  const isOfSuite = test?.title.startsWith('"before all"') === true;
  const skipped = isOfSuite ? test.parent : (currentTest ?? test);
  if (skipped) reasons.set(skipped, reason);
  return context.skip();
}

/** Why a test was skipped. */
export function skipReason(test: Runnable | Suite): string {
  return reasons.get(test) ?? (test.parent ? skipReason(test.parent) : "no reason was given");
}
