import { readFileSync } from "node:fs";
import { text as readAll } from "node:stream/consumers";
import { secretNameHint } from "../../config/secrets/inventory";
import { parseQuietly } from "../../config/read/parseQuietly";
import type { Config } from "../../config/schema";
import type { SecretRow } from "../../config/secrets/row";
import { isSecretName, secretNames, type SecretName, secretRows } from "../../config/secrets/given";
import { withKubectl } from "../lib/kubectl/kubectl";
import { pulumiCli } from "../lib/pulumi/cli";
import { projectName, readStackConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import { type FoundValue, valuesIn } from "./documents";
import { runningAppKeys } from "./mediaKeys";
import { writeConfigSecret } from "./write";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { shownConfig } from "../lib/secrets/read";

export interface ImportOptions extends StackTarget {
  /**
   * The document, or `-` for standard input. Default: import the API keys of running media apps.
   */
  readonly file?: string | undefined;
  /** The text of a document, in place of a file. */
  readonly document?: string;
  /** YAML file that maps paths to secret names: `their.path: radarrApiKey`. */
  readonly map?: string | undefined;
  readonly replace: boolean;
  /** Only prints what would be set. */
  readonly dryRun: boolean;
}

/**
 * Normalizes a name: removes case, separators and the prefix `vault_`, which the Ansible
 * documentation recommends.
 */
const simplified = (name: string): string =>
  name
    .replace(/^vault_/i, "")
    .replaceAll(/[^a-z0-9]/gi, "")
    .toLowerCase();

const bySimplifiedName = new Map(secretNames.map((name) => [simplified(name), name]));

function readMap(file: string | undefined): ReadonlyMap<string, SecretName> {
  if (file === undefined) return new Map();
  const rows = parseQuietly(readFileSync(file, "utf8"), file) as Record<string, unknown> | null;
  return new Map(
    Object.entries(rows ?? {}).map(([path, name]) => {
      const secret = String(name);
      if (isSecretName(secret)) return [path, secret];
      throw new Error(`${file}: ${path}: ${secret} is not a secret${secretNameHint(secret)}`);
    }),
  );
}

const placeholder =
  /^(change[-_ ]?me|replace[-_ ]?me|to-?do|tbd|x{3,}|\*+|\.{3,}|<[^>]*>|your[-_ ].*|placeholder|null|~|\$\{\w+\}|\{\{.*\}\})$/i;

function refusal(name: SecretName, value: string, config: Config): string | undefined {
  if (value.trim() === "") return "is empty";
  if (value.includes("\uFFFD")) return "is not text";
  if (placeholder.test(value.trim())) return "is a placeholder";
  const row: SecretRow = secretRows[name];
  return row.mistakes?.(value, config)[0];
}

/**
 * Imports secrets from a decrypted document or from running media apps into a stack's encrypted
 * config. Prints names, never values.
 *
 * @returns the exit code: 1 if a value was rejected.
 */
export async function importSecrets(options: ImportOptions): Promise<number> {
  const { stack, directory, file, document, replace, dryRun, print } = options;
  const config = readStackConfig(stack, directory);
  const map = readMap(options.map);
  const nameOf = ({ path, key }: FoundValue) =>
    map.get(path) ?? bySimplifiedName.get(simplified(key));
  // The Pulumi CLI removes the trailing newline of a value.
  const found = (await readSource(options, config)).map((one) => ({
    ...one,
    value: one.value.replace(/\r?\n$/, ""),
  }));

  const shown = await pulumiCli(
    ["config", "--show-secrets", "--json", "--stack", stack],
    directory,
  );
  const present = shownConfig(shown);
  const judge = (name: SecretName, value: string): string => {
    const others = found.filter((one) => nameOf(one) === name && one.value !== value);
    if (others.length > 0) return `refused: ${others[0]?.path ?? ""} has another value for it`;
    const wrong = refusal(name, value, config);
    if (wrong !== undefined) return `refused: ${wrong}`;
    const { value: known, secret = false } = present[`${projectName}:${name}`] ?? {};
    if (known === value && secret) return "already set";
    if (known === undefined || known === value || replace) return dryRun ? "would be set" : "set";
    return "refused: another value is set, --replace replaces it";
  };
  const rows = found.flatMap((one) => {
    const name = nameOf(one);
    return name === undefined ? [] : [{ ...one, name, result: judge(name, one.value) }];
  });
  const reason =
    file === undefined && document === undefined
      ? "API keys of running apps"
      : "import from a file";
  for (const name of new Set(rows.map((row) => row.name))) {
    const row = rows.find((one) => one.name === name && one.result === "set");
    if (row !== undefined) {
      await writeConfigSecret(name, row.value, { stack, directory, reason }, "import");
    }
  }
  if (rows.length > 0) {
    const cells = rows.map(({ path, name, result }) => [path, name, result]);
    print(renderTable([["KEY", "SECRET", "RESULT"], ...cells]));
  }
  const unknown = found.filter((one) => nameOf(one) === undefined);
  if (unknown.length > 0) {
    print("not taken; to take one, write its line into a file for --map:\n");
    for (const { path } of unknown) print(`${path}: <secret>\n`);
  }
  return rows.some(({ result }) => result.startsWith("refused")) ? 1 : 0;
}

async function readSource(
  { stack, directory, file, document, print }: ImportOptions,
  config: Config,
): Promise<FoundValue[]> {
  if (document !== undefined) return valuesIn(document, "the cluster's Secrets");
  if (file === "-") return valuesIn(await readAll(process.stdin), "standard input");
  if (file !== undefined) return valuesIn(readFileSync(file, "utf8"), file);
  return withKubectl(stack, config, directory, (kubectl) =>
    runningAppKeys(kubectl, config.media.namespace, print),
  );
}
