import { createRequire } from "node:module";
import { format } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { agentProblem } from "../../components/shared/sshAgent";
import { encryptedPlaceholder } from "../../config/secrets/values";

/** The SDK has `unknown`, the value of an output in a preview, but leaves it out of its types. */
type Sdk = typeof pulumi & { readonly unknown: unknown };

/** Without an engine, every copy of the SDK prints its warnings after this text. */
const warningPrefix = "warning: [runtime] ";

/** The user's code may have another copy of the SDK than Bramble, or none. */
function sdkOf(file: string): Sdk | undefined {
  const require = createRequire(file);
  try {
    require.resolve("@pulumi/pulumi");
  } catch {
    return undefined;
  }
  return require("@pulumi/pulumi") as Sdk;
}

/**
 * Only the user's code knows which secrets it needs, so they get their placeholders when the code
 * asks for them. A placeholder is no number and no JSON, so secrets of those types are unknown.
 */
function standInForSecrets({ Config, secret, unknown }: Sdk): void {
  const unknownSecret = () => secret(unknown);
  Object.assign(Config.prototype, {
    requireSecret(this: pulumi.Config, key: string) {
      return this.getSecret(key) ?? secret(encryptedPlaceholder);
    },
    requireSecretBoolean: unknownSecret,
    requireSecretNumber: unknownSecret,
    requireSecretObject: unknownSecret,
  });
}

/**
 * Sets up the process that runs a program for a user's test.
 *
 * @returns the list that collects the program's warnings.
 */
export function prepareTest(file: string): readonly string[] {
  // A test must have the same result on a machine without the user's ssh-agent and passphrase.
  delete process.env["SSH_AUTH_SOCK"];
  delete process.env["PULUMI_CONFIG_PASSPHRASE"];
  delete process.env["PULUMI_CONFIG_PASSPHRASE_FILE"];
  const noAgent = agentProblem("agent", {});

  const sdk = sdkOf(file);
  if (sdk !== undefined) standInForSecrets(sdk);

  const warnings: string[] = [];
  console.warn = (...parts: unknown[]) => {
    const warning = format(...parts).replace(warningPrefix, "");
    if (warning !== noAgent) warnings.push(warning);
  };
  return warnings;
}
