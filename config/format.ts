/** The version of all that Bramble stores. Files without one have format 1 or 2. */
export const format = 3;

/** Why a file cannot be read; undefined unless a newer Bramble wrote it. */
export function newerFormat(written: unknown): string | undefined {
  return typeof written === "number" && written > format
    ? `has format ${written}, and this Bramble reads up to ${format}: update Bramble`
    : undefined;
}
