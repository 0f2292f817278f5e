import { editionProblems } from "../../../config/edition";
import type { Problem } from "../../../config/problems/problems";
import { stackFileIn } from "../../../config/read/stackFile";
import { encryptedPlaceholder } from "../../../config/secrets/values";
import { parseConfig, readValue, secretsOfApps } from "../../../config/read/parse";
import type { Config, HostConfig } from "../../../config/schema";
import { layersOf, ownValues } from "../../../config/read/include/layers";
import { locatedLine } from "../../../config/read/include/lines";
import { changedIn, type Layer, mergedValues } from "../../../config/read/include/merge";
import { asTyped } from "../../../config/read/asTyped";
import {
  holdsEncrypted,
  type PulumiConfig,
  readPulumiConfig,
} from "../../../config/read/pulumiConfig";
import { type SecretName, isSecretName, secretNames } from "../../../config/secrets/given";
import { projectDirectory } from "../ownPackage";

/** The project name, which is also the config namespace. */
export const projectName = "bramble";

/** Config in the format of `runInProcess`. */
export interface InProcessConfig {
  readonly config: Record<string, string>;
  readonly secretKeys: string[];
}

export function stackFilePath(stack: string, directory: string = projectDirectory): string {
  return stackFileIn(stack, directory);
}

function configOf(stack: string, directory: string): PulumiConfig {
  const found = readPulumiConfig(stack, directory);
  if (found !== undefined) return found;
  throw new Error(
    `no Pulumi.${stack}.yaml here: go to its folder, or name another stack with --stack`,
  );
}

/**
 * The files of a stack's settings, in the order in which they are merged. The stack file is the last.
 *
 * @throws Error with one line if one of them cannot be read.
 */
export function stackLayers(
  stack: string,
  directory: string,
  file = configOf(stack, directory),
): Layer[] {
  return layersOf(stack, directory, ownValues(file), file.changed);
}

/** The stack file's values by full key, with the included files in place of `bramble:include`. */
function mergedConfig(stack: string, directory: string): PulumiConfig["values"] {
  const file = configOf(stack, directory);
  const { [`${projectName}:include`]: _list, ...values } = file.values;
  const layers = stackLayers(stack, directory, file);
  const included = new Set(layers.slice(0, -1).flatMap((layer) => Object.keys(layer.values)));
  const merged = mergedValues(layers);
  const sections = [...included].map((key) => [`${projectName}:${key}`, merged[key]] as const);
  return { ...values, ...Object.fromEntries(sections) };
}

/**
 * Reads a stack file and the files that it includes, in the format in which the CLI passes config to
 * the program. Encrypted values are not decrypted: each is replaced by a placeholder and marked as
 * secret.
 *
 * @param given secrets to use instead of those in the file, by config key.
 * @throws Error with one line if the stack has no file.
 */
export function readStackFile(
  stack: string,
  given: Partial<Record<SecretName, string>> = {},
  directory: string = projectDirectory,
): InProcessConfig {
  const config: Record<string, string> = {};
  const secretKeys: string[] = [];
  for (const [key, value] of Object.entries(mergedConfig(stack, directory))) {
    const encrypted = holdsEncrypted(value);
    config[key] = encrypted
      ? encryptedPlaceholder
      : typeof value === "string"
        ? value
        : JSON.stringify(value);
    if (encrypted) secretKeys.push(key);
  }
  for (const name of secretNames) {
    const value = given[name];
    if (value === undefined) continue;
    config[`${projectName}:${name}`] = value;
    secretKeys.push(`${projectName}:${name}`);
  }
  return { config, secretKeys };
}

/** Bramble's own keys without their namespace, and their values. Leaves out the secrets of apps. */
export function settingsIn(config: InProcessConfig["config"]) {
  const prefix = `${projectName}:`;
  const appSecrets = secretsOfApps(
    config[`${prefix}apps`],
    config[`${prefix}releases`],
    config[`${prefix}media`],
  );
  return Object.entries(config)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, text]) => [key.slice(prefix.length), readValue(text)] as const)
    .filter(([key]) => !appSecrets.includes(key));
}

/** The settings of a stack as they are written: without secrets, and without defaults. */
export function readStackValues(stack: string, directory: string) {
  const { config, secretKeys } = readStackFile(stack, {}, directory);
  const values = settingsIn(config).filter(
    ([key]) => !isSecretName(key) && !secretKeys.includes(`${projectName}:${key}`),
  );
  return asTyped(Object.fromEntries(values), changedIn(stackLayers(stack, directory))).values;
}

function refusal(stack: string, directory: string, problems: readonly Problem[]): Error {
  const layers = stackLayers(stack, directory);
  const lines = problems.map((one) => locatedLine(one, layers, directory));
  return new Error(
    [`Pulumi.${stack}.yaml has errors; no changes made`, ...lines]
      .join("\n")
      .replaceAll("<stack>", stack),
  );
}

/**
 * Reads the config from a stack file, for commands that need hosts and settings but no secrets.
 * Only the schema is checked; cross-field rules, such as a missing host key, are left to the
 * caller.
 *
 * @throws Error with one line per schema error.
 */
export function readStackConfig(stack: string, directory: string = projectDirectory): Config {
  const { draft, problems } = parseConfig(readStackValues(stack, directory));
  if (draft === undefined) throw refusal(stack, directory, problems);
  return draft;
}

/** `pulumi up` stores the keyring, so a stack that has one has been deployed. */
export const hasKeyring = (stack: string, directory: string): boolean =>
  `${projectName}:keyring` in readStackFile(stack, {}, directory).config;

/**
 * For a command that must know before its first step that `pulumi up` will take the stack file.
 *
 * @throws Error with one line per problem if the file is from an earlier release, or breaks a rule.
 */
export function requireDeployable(stack: string, directory: string): void {
  const values = readStackValues(stack, directory);
  const hasKeys = () => hasKeyring(stack, directory);
  const problems = [...parseConfig(values).problems, ...editionProblems(values, hasKeys)];
  if (problems.length > 0) throw refusal(stack, directory, problems);
}

/**
 * Like {@link readStackConfig}, for commands that connect to hosts.
 *
 * @throws Error with one line if there are none, as on a cluster that Bramble did not create.
 */
export function readHostConfig(stack: string, directory?: string): Config {
  const config = readStackConfig(stack, directory);
  if (config.hosts.some(({ state }) => state === "present")) return config;
  throw new Error(`this command needs SSH to hosts, and Pulumi.${stack}.yaml lists none`);
}

/**
 * Returns a host by its name.
 *
 * @throws Error with the names of all hosts if it does not exist.
 */
export function hostNamed({ hosts }: Config, name: string, stack: string): HostConfig {
  const host = hosts.find((candidate) => candidate.name === name);
  if (host !== undefined) return host;
  const names = hosts.map((candidate) => candidate.name).join(", ");
  throw new Error(`stack ${stack} has no host ${name}; it has: ${names}`);
}
