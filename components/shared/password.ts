import type { Resource } from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random/randomPassword";
import { keepersOf } from "./keepers";

interface PasswordOptions {
  readonly parent?: Resource;
  /** Date of the last rotation. Changing it, or the counter `rotation`, generates a new password. */
  readonly since?: string | undefined;
  readonly rotation?: number;
}

/** A generated password of letters and digits. */
export function newPassword(name: string, length: number, options: PasswordOptions = {}) {
  const { parent, since, rotation } = options;
  const keepers = keepersOf(since, rotation === undefined ? {} : { generation: String(rotation) });
  return new RandomPassword(name, { length, special: false, ...keepers }, { parent });
}
