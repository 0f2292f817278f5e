import { createHash, createHmac } from "node:crypto";

function canonical(data: Readonly<Record<string, string>>): string {
  return JSON.stringify(Object.entries(data).sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Checksum of non-secret data, independent of the order of its keys. */
export function checksum(data: Readonly<Record<string, string>>): string {
  return createHash("sha256").update(canonical(data)).digest("hex").slice(0, 16);
}

/**
 * Checksum of secret data. It is visible in pod annotations, so it is an HMAC with a salt that is
 * stored only with the secrets. Without the salt, nobody can use it to guess a weak password.
 */
export function keyedChecksum(salt: string, data: Readonly<Record<string, string>>): string {
  return createHmac("sha256", salt).update(canonical(data)).digest("hex").slice(0, 16);
}
