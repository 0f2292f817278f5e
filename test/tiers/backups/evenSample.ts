import * as fc from "fast-check";

/** Draws values without fast-check's liking for small ones, so that late kills and large files come up too. */
export const evenSample = <T>(values: fc.Arbitrary<T>, seed: number, numRuns: number) =>
  fc.sample<T>(values, { seed, numRuns, plugins: [fc.unbiased()] });
