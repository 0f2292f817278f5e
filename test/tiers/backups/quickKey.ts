import { createCipheriv, createHash, randomBytes, scryptSync } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const number = (bytes: Buffer) => BigInt(`0x${Buffer.from(bytes).reverse().toString("hex")}`);

function poly1305(message: Buffer, r: Buffer, s: Buffer): Buffer {
  const factor = number(r) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let at = 0; at < message.length; at += 16) {
    sum =
      ((sum + number(Buffer.concat([message.subarray(at, at + 16), Buffer.of(1)]))) * factor) %
      (2n ** 130n - 5n);
  }
  return Buffer.from(
    BigInt.asUintN(128, sum + number(s))
      .toString(16)
      .padStart(32, "0"),
    "hex",
  ).reverse();
}

/**
 * Gives a repository a key file that opens at once. restic's own takes half a second on purpose, and
 * these tests open repositories a thousand times.
 *
 * @see https://restic.readthedocs.io/en/stable/100_references.html#keys-encryption-and-mac
 */
export function writeQuickKey(repository: string, password: string, masterKey: string): void {
  const [salt, nonce, cost] = [randomBytes(64), randomBytes(16), { N: 2, r: 1, p: 1 }];
  const key = scryptSync(password, salt, 64, cost);
  const sealed = createCipheriv("aes-256-ctr", key.subarray(0, 32), nonce).update(masterKey);
  const mac = poly1305(
    sealed,
    key.subarray(48),
    createCipheriv("aes-128-ecb", key.subarray(32, 48), null).update(nonce),
  );
  const text = JSON.stringify({
    kdf: "scrypt",
    ...cost,
    salt: salt.toString("base64"),
    data: Buffer.concat([nonce, sealed, mac]).toString("base64"),
  });
  rmSync(join(repository, "keys"), { recursive: true });
  mkdirSync(join(repository, "keys"));
  writeFileSync(join(repository, "keys", createHash("sha256").update(text).digest("hex")), text);
}
