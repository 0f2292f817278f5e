import { parseState } from "../../../components/engine/state";
import { parseJsonQuietly } from "../../../config/read/parseQuietly";
import { type SecretName, setSecretCommand } from "../../../config/secrets/given";
import { missingStack, requireDeployed } from "../pulumi/deployment";
import { pulumiCli } from "../pulumi/cli";
import { recordSecrets } from "./record";
import { projectDirectory } from "../ownPackage";
import { fullStackName } from "../pulumi/stackName";

/** The stack to read a secret from, and the reason for the audit log. */
export interface SecretReading {
  readonly stack: string;
  /** Folder of the stack file. Default: the project's. */
  readonly directory?: string | undefined;
  readonly reason: string;
  /** Variables for the Pulumi CLI, such as the passphrase. Default: those of this process. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** The stack is deployed, and lacks an output. */
export class NoOutput extends Error {}

/** Outputs whose name differs from the name of the secret. */
const outputs: Readonly<Record<string, string>> = {
  mediaLoginPassword: "mediaPassword",
  privateAuthority: "authorityCertificate",
};

async function read(
  names: string | readonly string[],
  args: readonly string[],
  { stack, directory = projectDirectory, reason, environment }: SecretReading,
): Promise<string> {
  const value = await pulumiCli([...args, "--stack", stack], directory, environment);
  recordSecrets({ stack, directory, reason }, "read", [names].flat());
  return value;
}

/**
 * Decrypts a secret output of a stack and records who read it.
 *
 * @param name name of the secret or of the output.
 * @returns the output of the CLI, including the trailing newline.
 * @throws Error with one line if the stack has no such output or cannot be decrypted.
 */
export function readSecretOutput(name: string, reading: SecretReading): Promise<string> {
  const { stack, directory = projectDirectory } = reading;
  const args = ["stack", "output", outputs[name] ?? name, "--show-secrets"];
  return read(name, args, reading).catch(async (error: unknown) => {
    if (!String(error).includes("does not have output property")) throw missingStack(error);
    await requireDeployed(stack, directory);
    throw new NoOutput(
      `stack ${stack} has no ${name} yet: run pulumi up -s ${fullStackName(stack)}`,
    );
  });
}

/** Decrypts a secret in a stack's config and records who read it. */
export function readConfigSecret(name: SecretName, reading: SecretReading): Promise<string> {
  return read(name, ["config", "get", name], reading).catch((error: unknown) => {
    if (!/configuration key '.*' not found/.test(String(error))) throw error;
    throw new Error(
      `${name} is not set: run ${setSecretCommand(fullStackName(reading.stack), name)}`,
    );
  });
}

type Shown = Readonly<Record<string, { readonly value?: string; readonly secret?: boolean }>>;

/** Parses the output of `pulumi config --json`. */
export const shownConfig = (text: string) =>
  parseJsonQuietly(text, "what pulumi config printed") as Shown;

/** Like {@link readConfigSecret} for several secrets, with one call of the CLI. */
export async function readConfigSecrets(names: readonly string[], reading: SecretReading) {
  const text = await read(names, ["config", "--show-secrets", "--json"], reading);
  const all = shownConfig(text);
  return new Map(names.map((name) => [name, all[`bramble:${name}`]?.value]));
}

/**
 * Reads the kubeconfig from the Kubernetes provider in the state. It is there before the stack has
 * outputs, for example while the first `pulumi up` waits for an app's data.
 */
export async function readProviderKubeconfig(reading: SecretReading): Promise<string | undefined> {
  const text = await read("kubeconfig", ["stack", "export", "--show-secrets"], reading);
  const provider = parseState(text).resources.find(
    ({ type }) => type === "pulumi:providers:kubernetes",
  );
  const kubeconfig = provider?.inputs?.["kubeconfig"];
  return typeof kubeconfig === "string" ? kubeconfig : undefined;
}
