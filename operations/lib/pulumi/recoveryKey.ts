import { readFileSync } from "node:fs";
import { readConfigSecret, readSecretOutput, type SecretReading } from "../secrets/read";
import { readKeyring, tidyKey } from "../../../config/stored/keyring";
import { NoCluster } from "./deployment";
import { projectName, readStackFile } from "../stackFile/read";

/** The entries of the keyring in the stack file. Secret. */
export async function storedKeys(reading: SecretReading) {
  const { secretKeys } = readStackFile(reading.stack, {}, reading.directory);
  const hasKeyring = secretKeys.includes(`${projectName}:keyring`);
  return readKeyring(hasKeyring ? await readConfigSecret("keyring", reading) : undefined);
}

/**
 * Reads the private key that decrypts off-host backups. Secret.
 *
 * @param directory folder of the stack file.
 * @param file file with the key. Default: the stack's present key, followed by its earlier keys.
 */
export async function recoveryKey(
  stack: string,
  file: string | undefined,
  directory: string,
): Promise<string> {
  if (file !== undefined) return tidyKey(readFileSync(file, "utf8"));
  const reading = { stack, directory, reason: "to open copies off the hosts" };
  const key = (await storedKeys(reading))["recoveryKey"];
  if (key) return [key.value, ...key.former].join("");
  return readSecretOutput("recoveryKey", reading).catch((error: unknown) => {
    // Do not pass on the advice to run `pulumi up`: it would generate a new key, which opens no
    // backup.
    if (!(error instanceof NoCluster)) throw error;
    throw new Error(`${error.found}: name your copy of the recovery key with --recovery-key`);
  });
}
