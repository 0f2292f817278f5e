import { createCipheriv, createDecipheriv, createHmac, hkdfSync } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import type { Environment } from "../secrets/passphraseRules";
import { format, newerFormat } from "../format";
import { stackFileIn } from "../read/stackFile";
import { ownCode } from "./ownCode";

/** What a new machine needs to manage a stack, when hosts and laptop are lost. Secret. */
const contents = z.object({
  stack: z.string(),
  /** Text of `Pulumi.<stack>.yaml`. */
  stackFile: z.string(),
  /** Unset if another secrets provider than a passphrase encrypts the stack. */
  passphrase: z.string().optional(),
  /** See {@link ownCode}. Unset for a folder without code of its own. */
  code: z.record(z.string(), z.string().nullable()).optional(),
});

export type RecoveryContents = z.output<typeof contents>;

const cipher = "aes-256-gcm";
const [nonceBytes, tagBytes] = [12, 16];

/**
 * Derives the encryption key. White space is ignored, because the user may type the key from paper.
 */
function keyOf(recoveryKey: string): Buffer {
  const secret = recoveryKey.replaceAll(/\s/g, "");
  return Buffer.from(hkdfSync("sha256", secret, "", "bramble recovery file", 32));
}

/** Reads what the recovery file contains from the machine that runs Pulumi. */
export function recoveryContents(
  stack: string,
  environment: Environment = process.env,
  directory: string = process.cwd(),
  stackFile = stackFileIn(stack, directory),
): RecoveryContents {
  const file = environment["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? "";
  const code = ownCode(directory);
  return {
    stack,
    // Stacks in unit tests have no stack file.
    stackFile: existsSync(stackFile) ? readFileSync(stackFile, "utf8") : "",
    passphrase:
      environment["PULUMI_CONFIG_PASSPHRASE"] ??
      (existsSync(file) ? readFileSync(file, "utf8").trim() : undefined),
    ...(code && { code }),
  };
}

/**
 * Encrypts the recovery file. The nonce is derived from the contents, so equal contents give equal
 * text and hosts have nothing to rewrite. The header line changes only when a key, the passphrase
 * or an encrypted value changes.
 *
 * @param owner see `ownerOf`. It ends the header line, so that a host recognises its stack's file.
 */
export function sealRecovery(given: RecoveryContents, recoveryKey: string, owner = ""): string {
  const key = keyOf(recoveryKey);
  const text = JSON.stringify(given);
  const nonce = createHmac("sha256", key).update(text).digest().subarray(0, nonceBytes);
  const sealing = createCipheriv(cipher, key, nonce);
  const sealed = [sealing.update(text, "utf8"), sealing.final()];
  // An encrypted value is `v1:<nonce>:<data>` with a passphrase, and base64 with other providers.
  const encrypted = given.stackFile.match(/(?<=secure["']?:\s+["']?)[\w+/=:]+/g) ?? [];
  const keys = createHmac("sha256", key)
    .update(JSON.stringify([given.passphrase, encrypted.sort()]))
    .digest("hex")
    .slice(0, 16);
  return `bramble-recovery format=${format} keys=${keys} owner=${owner}\n${Buffer.concat([nonce, sealing.getAuthTag(), ...sealed]).toString("base64")}\n`;
}

/**
 * Decrypts a recovery file.
 *
 * @throws Error with one line if the key is another one or the file is damaged.
 */
export function openRecovery(text: string, recoveryKey: string): RecoveryContents {
  const [header = "", written] = /^\s*bramble-recovery format=(\d+).*/.exec(text) ?? [];
  const newer = newerFormat(Number(written));
  if (newer !== undefined) throw new Error(`the recovery file ${newer}`);
  const bytes = Buffer.from(text.slice(header.length), "base64");
  try {
    const opening = createDecipheriv(cipher, keyOf(recoveryKey), bytes.subarray(0, nonceBytes));
    opening.setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes));
    const opened = [opening.update(bytes.subarray(nonceBytes + tagBytes)), opening.final()];
    return contents.parse(JSON.parse(Buffer.concat(opened).toString("utf8")));
  } catch {
    throw new Error(
      "the recovery file does not open with this recovery key, or is damaged: both must be of the same stack",
    );
  }
}
