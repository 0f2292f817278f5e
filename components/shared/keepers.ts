/** Dates of the last rotation, by secret. Changing a date generates a new value. */
export type InUseSince = Readonly<Record<string, string | undefined>>;

/**
 * Keepers of a generated value: the value is replaced when one of them changes.
 *
 * @param since date of the last rotation. If unset, there is no keeper for it, so that values that
 * were never rotated stay unchanged.
 */
export function keepersOf(
  since: string | undefined,
  others: Readonly<Record<string, string>> = {},
): { readonly keepers?: Record<string, string> } {
  const keepers = { ...others, ...(since === undefined ? {} : { rotated: since }) };
  return Object.keys(keepers).length === 0 ? {} : { keepers };
}
