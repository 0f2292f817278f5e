/** Compares by UTF-16 code unit, which gives the same order in every locale. */
export function compare(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
