import * as pulumi from "@pulumi/pulumi";
import { isConfigSecret } from "@pulumi/pulumi/runtime/config";
import { sizeWarnings } from "./rules/size";
import { configKeys, parseConfig, readValue, secretsOfApps } from "./read/parse";
import { readKeyring } from "./stored/keyring";
import { kubeconfigFileProblems, localFileProblems } from "./rules/localFiles";
import type { Config } from "./schema";
import { asTyped } from "./read/asTyped";
import { misplacedKeys } from "./read/misplacedKeys";
import { passphraseProblems } from "./secrets/passphraseProblems";
import {
  didYouMean,
  problem,
  type Problem,
  problemLine,
  type Problems,
  valueAt,
} from "./problems/problems";
import { type PulumiConfig, readPulumiConfig } from "./read/pulumiConfig";
import { renamedKeys } from "./read/renamedKeys";
import { BeyondLimit } from "./read/yamlLimits";
import { copiedFileWarnings } from "./secrets/copiedKeys";
import { encryptedPlaceholder } from "./secrets/values";
import type { SecretRow } from "./secrets/row";
import {
  isSecretName,
  secretNames,
  secretRows,
  type Secrets,
  setSecretCommand,
} from "./secrets/given";

declare module "@pulumi/pulumi/runtime/config" {
  /** Whether a full key (`project:name`) is encrypted. Missing in the SDK's published types. */
  export function isConfigSecret(key: string): boolean;
}

/** The complete configuration of a stack. */
export interface Settings {
  /** The stack's name, only for messages and output names. The program must not depend on it. */
  readonly stack: string;
  readonly config: Config;
  readonly secrets: Secrets;
  /** Secrets of the user's own apps and releases, by their key in the encrypted config. */
  readonly appSecrets: Readonly<Record<string, pulumi.Output<string>>>;
}

const fullKey = (key: string) => `${pulumi.getProject()}:${key}`;

const rawValue = (key: string) => pulumi.runtime.allConfig()[fullKey(key)];

/** The keyring as plain data, not as an output, because it decides which resources exist. */
export const keyringKeys = () => readKeyring(rawValue("keyring"));

const appSecretNames = () =>
  secretsOfApps(rawValue("apps"), rawValue("releases"), rawValue("media"));

/** The message for an encrypted value whose key is not a known secret. */
function unknownSecretMessage(key: string): string {
  if (configKeys.includes(key)) {
    return "is encrypted, but decides what is made and would be printed: remove the `secure:` value inside it; apps name theirs under `secrets`";
  }
  const hint = didYouMean(key, secretNames);
  return hint !== undefined
    ? `is no secret${hint}`
    : `is used by nothing: name it under \`secrets\` in bramble:apps or bramble:releases, or remove it (pulumi config rm ${key} --stack <stack>)`;
}

function readValues(): { values: Record<string, unknown>; problems: Problem[] } {
  const values: Record<string, unknown> = {};
  const problems: Problem[] = [];
  const secrets = new Set<string>([...secretNames, ...appSecretNames()]);
  const prefix = fullKey("");
  for (const [name, text] of Object.entries(pulumi.runtime.allConfig())) {
    if (!name.startsWith(prefix)) continue;
    const key = name.slice(prefix.length);
    if (secrets.has(key)) continue;
    const wasRemoved = renamedKeys.some(({ from }) => from === key);
    if (isConfigSecret(name) && !wasRemoved) {
      problems.push({ path: key, message: unknownSecretMessage(key) });
    } else {
      values[key] = readValue(text);
    }
  }
  return { values, problems };
}

function* secretProblems(stack: string, config: Config | undefined): Problems {
  const ofApps = appSecretNames();
  for (const name of new Set<string>([...secretNames, ...ofApps])) {
    const command = setSecretCommand(stack, name);
    const row: SecretRow | undefined = isSecretName(name) ? secretRows[name] : undefined;
    const text = rawValue(name);
    if (text === undefined) {
      const isRequired = config !== undefined && row?.required(config) === true;
      if (isRequired || ofApps.includes(name)) yield problem(name, `is missing: ${command}`);
    } else if (!isConfigSecret(fullKey(name))) {
      yield problem(name, `is in clear text: change the value, then ${command}`);
    } else if (text.trim() === "") {
      yield problem(name, `is empty: ${command}`);
    } else if (config !== undefined) {
      for (const what of row?.mistakes?.(text, config) ?? [])
        yield problem(name, `${what}: ${command}`);
    }
  }
}

/** Plex belongs to whoever claims it first. `observePlexClaim` checks that a token has worked. */
function plexWarnings(config: Config | undefined): Problem[] {
  if (config === undefined || !secretRows.plexClaimToken.used(config)) return [];
  const { address } = config.media.apps.plex;
  const isGiven = rawValue("plexClaimToken") !== undefined;
  if (address === undefined || isGiven || config.media.adopted.plex !== undefined) return [];
  const message = `is not set, so anyone who reaches ${address} can claim a new Plex: as soon as Plex runs, get a token from https://plex.tv/claim (if Plex is claimed already, any text will do), then ${setSecretCommand("<stack>", "plexClaimToken")}`;
  return [{ path: "plexClaimToken", message }];
}

/** Formats problems, with the stack's name inserted into the suggested commands. */
function linesOf(problems: readonly Problem[], stack: string): string {
  return problems.map(problemLine).join("\n").replaceAll("<stack>", stack);
}

/** Reads the stack file directly, to find what Pulumi drops or changes before the program runs. */
function fileOf(stack: string, directory: string): PulumiConfig | undefined {
  try {
    return readPulumiConfig(stack, directory);
  } catch (error) {
    if (error instanceof BeyondLimit)
      throw new pulumi.RunError(`${error.message}; no changes made`);
    // Only a warning: Pulumi has accepted the file, and its parser is slightly more lenient.
    const reason = error instanceof Error ? error.message : String(error);
    void pulumi.log.warn(`${reason}; until then its numbers and indentation are not checked`);
    return undefined;
  }
}

/** Whether the file names an environment of Pulumi ESC, and this run has no setting from that. */
const lacksEnvironment = (file: PulumiConfig | undefined, values: object): boolean =>
  file !== undefined &&
  Boolean(valueAt(file.documents[0]?.value, ["environment"])) &&
  Object.keys(values).every((key) => fullKey(key) in file.values);

const environmentAdvice =
  "Bramble's commands do not read `environment:` (Pulumi ESC): put the settings below `config:`";

/**
 * Reads and validates the stack's configuration.
 *
 * @param directory folder of the stack file.
 * @throws pulumi.RunError with one line per problem, before any resource is created.
 */
export function loadSettings(directory: string = process.cwd()): Settings {
  const stack = pulumi.getStack();
  const { values, problems: encrypted } = readValues();
  const file = fileOf(stack, directory);
  const typed = asTyped(values, file?.changed ?? []);
  const misplaced = file === undefined ? { problems: [], warnings: [] } : misplacedKeys(file);
  const advice = lacksEnvironment(file, values) ? [environmentAdvice] : [];
  const found = [Object.keys(values), encrypted, misplaced.problems, misplaced.warnings];
  if (file !== undefined && found.every(({ length }) => length === 0)) {
    const [fix = "write them below `config:`, or start in a new folder with bramble init"] = advice;
    throw new pulumi.RunError(`Pulumi.${stack}.yaml has no settings: ${fix}; no changes made`);
  }
  const parsed = parseConfig(typed.values);
  const passphrase = passphraseProblems(stack);
  const requiresPassphrase = parsed.draft?.secrets.requirePassphrase ?? false;
  const problems = [
    ...encrypted,
    ...misplaced.problems,
    ...typed.problems,
    ...parsed.problems,
    ...(parsed.draft === undefined ? [] : localFileProblems(parsed.draft)),
    // A kubeconfig in the encrypted config takes precedence over the file.
    ...(parsed.draft && rawValue("kubeconfig") === undefined
      ? kubeconfigFileProblems(parsed.draft)
      : []),
    ...secretProblems(stack, parsed.draft),
    ...(requiresPassphrase ? passphrase : []),
  ];
  const warnings = [
    ...misplaced.warnings,
    ...typed.warnings,
    ...parsed.warnings,
    ...plexWarnings(parsed.draft),
    ...sizeWarnings(file?.values ?? {}),
    // A run of Pulumi has the secrets, and compares the keys themselves.
    ...(rawValue("keyring") === encryptedPlaceholder ? copiedFileWarnings(stack, directory) : []),
  ];
  for (const warning of [...warnings, ...(requiresPassphrase ? [] : passphrase)]) {
    void pulumi.log.warn(linesOf([warning], stack));
  }
  if (parsed.config === undefined || problems.length > 0) {
    throw new pulumi.RunError(
      [
        `Pulumi.${stack}.yaml has errors; no changes made`,
        linesOf(problems, stack),
        ...advice,
      ].join("\n"),
    );
  }
  const config = new pulumi.Config();
  const secrets = Object.fromEntries(
    secretNames.map((name) => [name, config.getSecret(name)]),
  ) as Secrets;
  const appSecrets = Object.fromEntries(
    appSecretNames().map((key) => [key, config.requireSecret(key)]),
  );
  return { stack, config: parsed.config, secrets, appSecrets };
}
