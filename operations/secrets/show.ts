import { isInventoryName, secretNameHint } from "../../config/secrets/inventory";
import { isSecretName } from "../../config/secrets/given";
import { fullStackName } from "../lib/pulumi/stackName";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { isEncryptedIn, secretsInFile } from "./list";
import { readConfigSecret, readSecretOutput } from "./read";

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
  const isSet = isSecretName(name) && secretsInFile(stack, directory).encrypted.includes(name);
  const value = await (isSet ? readConfigSecret(name, options) : readSecretOutput(name, options));
  print(value.endsWith("\n") ? value : `${value}\n`);
  return 0;
}
