import type { KeyringKey } from "./keyring";

// This entry of the keyring says whose keys these are. Its revision is the name of their stack. Its
// value is the name that the stack had first, under which its backups are filed.

export const backupNameEntry = "backupName";

/**
 * The name under which a stack files its backups.
 *
 * @param kept the keyring's entry. Up to 0.5.0, only a renamed stack has it.
 * @param recorded the name that the stack has used before, if that is known.
 */
export const backupNameOf = (stack: string, kept?: KeyringKey, recorded?: string): string =>
  kept?.revision === stack ? kept.value : (recorded ?? stack);
