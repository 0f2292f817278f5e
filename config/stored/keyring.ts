import { createHash, createPrivateKey } from "node:crypto";
import { z } from "zod";
import { format, newerFormat } from "../format";
import { encryptedPlaceholder } from "../secrets/values";

const key = z.object({ revision: z.string(), value: z.string(), former: z.array(z.string()) });

/** A key in the secret `keyring`, with the values that it has replaced, the newest first. */
export type KeyringKey = z.output<typeof key>;

/** The keys that users keep a copy of, and can set again as secrets of these names. */
export const exportedKeys = ["recoveryKey", "appBackupPassword"] as const;

const keyring = z.object({ format: z.number().max(format), keys: z.record(z.string(), key) });

export function readKeyring(text: string | undefined): Record<string, KeyringKey> {
  return text === undefined || text === encryptedPlaceholder
    ? {}
    : keyring.parse(JSON.parse(text)).keys;
}

export function writeKeyring(keys: Readonly<Record<string, KeyringKey>>): string {
  const sorted = Object.entries(keys).sort(([left], [right]) => (left < right ? -1 : 1));
  return JSON.stringify(keyring.parse({ format, keys: Object.fromEntries(sorted) }));
}

export function keyringMistakes(text: string): string[] {
  try {
    readKeyring(text);
    return [];
  } catch {
    const written = Number(/"format":(\d+)/.exec(text)?.[1]);
    return [
      newerFormat(written) ??
        "is not as Bramble wrote it; take it from an earlier version of the stack file",
    ];
  }
}

/**
 * Restores a key that the user has saved: removes the spaces and line breaks that editors or typing
 * from paper add.
 */
export function tidyKey(text: string): string {
  const lines = text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter(Boolean);
  return lines.length > 1 ? `${lines.join("\n")}\n` : lines.join("");
}

/**
 * Chooses the value of a key: the one that the user has set, or else the keyring's until the key is
 * rotated. Every value that may have been in use stays in `former`.
 *
 * @param given the secret of the same name in the stack's config. The user or Bramble may have set
 * it.
 * @param generated the value for this revision, then those of earlier ones.
 */
export function keyInUse(
  kept: KeyringKey | undefined,
  given: string | undefined,
  revision: string,
  generated: readonly string[],
): KeyringKey {
  const own = given === undefined || given === encryptedPlaceholder ? undefined : tidyKey(given);
  const usual = kept?.revision === revision ? kept.value : (generated[0] ?? "");
  const value = own === undefined || own === kept?.value ? usual : own;
  const earlier = kept ? [kept.value, ...kept.former] : generated;
  return { revision, value, former: [...new Set(earlier)].filter((one) => one !== value) };
}

/** DER bytes before the 32 bytes of an ED25519 key, in PKCS #8. */
const pkcs8Start = Buffer.from("302e020100300506032b657004220420", "hex");

/** Converts an ED25519 key from OpenSSH's format to the forms that Pulumi's state needs. */
export function formsOf(privateKey: string): { readonly open: string; readonly pem: string } {
  const body = Buffer.from(privateKey.replaceAll(/-----.*?-----|\s/g, ""), "base64");
  // The public key starts at byte 43, after the format's name and the fields for "no encryption".
  // 67 bytes lie between it and the private key: lengths, a random number, the type and the public
  // key again.
  const start = 43;
  const end = start + body.readUInt32BE(start - 4);
  const secretStart = end + 67;
  const der = Buffer.concat([pkcs8Start, body.subarray(secretStart, secretStart + 32)]);
  const key = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
  return {
    open: `ssh-ed25519 ${body.subarray(start, end).toString("base64")}`,
    pem: key.export({ type: "pkcs8", format: "pem" }),
  };
}

export function recoveryKeyMistakes(text: string): string[] {
  try {
    if (
      text === encryptedPlaceholder ||
      formsOf(text).open.startsWith("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5")
    )
      return [];
  } catch {
    // A key that cannot be parsed gets the same message as a key of another type.
  }
  return ["is no ED25519 key in OpenSSH's format, without a passphrase"];
}

/** An ID that tells the backups of one stack and recovery key from all others at a destination. */
export function ownerOf(stack: string, publicKey: string): string {
  return createHash("sha256").update(`${stack} ${publicKey.trim()}`).digest("hex").slice(0, 8);
}
