import { usesPrivateAuthority } from "../../config/sections/platform";
import {
  inventory,
  type InventoryName,
  isInventoryName,
  secretNameHint,
} from "../../config/secrets/inventory";
import { isSecretName } from "../../config/secrets/given";
import { fullStackName } from "../lib/pulumi/stackName";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { readStackConfig } from "../lib/stackFile/read";
import { isEncryptedIn, secretsInFile } from "./list";
import {
  NoOutput,
  readConfigSecret,
  readSecretOutput,
  type SecretReading,
} from "../lib/secrets/read";
import { mediaSecrets } from "../../catalogue/media/mediaApps";
import { storedKeys } from "../lib/pulumi/recoveryKey";

function requirePrivateIssuer({ stack, directory }: StackTarget): void {
  const { certManager } = readStackConfig(stack, directory).platform;
  if (usesPrivateAuthority(certManager)) return;
  const { enabled, issuer } = certManager;
  const setting = enabled ? `issuer is ${issuer}` : "enabled is false";
  throw new Error(`devices need no private authority: bramble:platform.certManager.${setting}`);
}

/** The generated keys of the media apps are no stack outputs, but the keyring has them. */
async function readGenerated(
  name: InventoryName,
  reading: StackTarget & SecretReading,
): Promise<string> {
  const { key } = mediaSecrets.find(({ configKey }) => configKey === name) ?? {};
  const reason = `${reading.reason} (${name})`;
  const kept = key === undefined ? undefined : (await storedKeys({ ...reading, reason }))[key];
  if (kept !== undefined) return kept.value;
  return readSecretOutput(name, reading).catch((error: unknown) => {
    const { stack, directory } = reading;
    if (!(error instanceof NoOutput) || inventory[name].used(readStackConfig(stack, directory)))
      throw error;
    throw new Error(
      `stack ${stack} does not use ${name}: \`bramble secrets list\` shows its secrets`,
    );
  });
}

/** Prints a secret in plain text and records who read it. */
export async function showSecret(
  options: StackTarget & { readonly name: string; readonly reason: string },
): Promise<number> {
  const { stack, directory, name, print } = options;
  if (!isInventoryName(name)) {
    throw new Error(
      isEncryptedIn(options, name)
        ? `${name} is a value of yours: pulumi config get ${name} --stack ${fullStackName(stack)}`
        : `${name} is not a secret${secretNameHint(name)}`,
    );
  }
  if (name === "privateAuthority") requirePrivateIssuer(options);
  const isSet = isSecretName(name) && secretsInFile(stack, directory).encrypted.includes(name);
  const value = await (isSet ? readConfigSecret(name, options) : readGenerated(name, options));
  print(value.endsWith("\n") ? value : `${value}\n`);
  return 0;
}
