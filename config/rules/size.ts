import { type Problem, when } from "../problems/problems";

/** Pulumi hands the whole configuration to the program in one variable, and Linux allows this much. */
const mostKibibytes = 128;

/**
 * Warns before `pulumi up` cannot even start the program. Encrypted values count as they are in the
 * stack file, which is a little more.
 */
export function sizeWarnings(values: Readonly<Record<string, unknown>>): Problem[] {
  const texts = Object.entries(values).map(([key, value]) => [key, JSON.stringify(value)]);
  const size = Math.ceil(Buffer.byteLength(JSON.stringify(texts)) / 1024);
  return when(
    size > 0.9 * mostKibibytes,
    "apps",
    `the configuration has about ${size} KiB, and above ${mostKibibytes} Pulumi fails on Linux with "argument list too long": put large files into a volume or an image`,
  );
}
