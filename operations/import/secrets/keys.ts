import { secretVariables } from "../../../config/apps/container";
import { containersOf } from "../../../config/apps/schema";
import { readConfigSecrets } from "../../lib/secrets/read";
import type { SecretsUse } from "../../lib/secrets/record";
import { checksumOf } from "../stackFile/merge";
import type { Project } from "../model";
import { plainName } from "../translate/names";
import { newConfigKey } from "./detect";
import type { Source } from "../source";
import type { Stack } from "../stackFile/read";
import type { Translation } from "../translate/translation";

/**
 * Returns a function that gives a secret its config key. Equal values share a key only if they
 * serve the same purpose, such as the password of one database.
 */
export function keysFor(
  project: Project,
  sources: readonly Source[],
  taken: Set<string>,
  secrets: Translation["secrets"],
) {
  const keys = new Map<string, string>();
  const meaningOf = (name: string, value: string | undefined): string => {
    const [variable, second] = Object.entries(project.variables).filter(([, one]) => one === value);
    if (variable && !second) return variable[0];
    const server = /(redis|rabbitmq|mqtt|elastic).*pass/i.exec(name)?.[1];
    if (server) return `${server.toUpperCase()}_PASSWORD`;
    return /^(?!.*root).*(db|database|sql|postgres|pg).*(pass|pw)/i.test(name)
      ? "DB_PASSWORD"
      : name;
  };
  return (owner: string, name: string, value: string | undefined): string => {
    const meaning = meaningOf(name, value);
    const users = sources.filter(({ environment }) =>
      Object.entries(environment).some((one) => one[1] === value && meaningOf(...one) === meaning),
    );
    const id = JSON.stringify([meaning, value]);
    const key =
      keys.get(id) ??
      (users.length > 1
        ? newConfigKey(plainName(project.name || owner.replace(/-.*/, "")), meaning, taken)
        : newConfigKey(owner, name, taken));
    keys.set(id, key);
    secrets.set(key, value);
    return key;
  };
}

/**
 * Gives secrets the keys that they already have in the stack file, even if the user chose those.
 */
export function keepKeys({ apps, secrets }: Translation, { config }: Stack): void {
  const slots = [...apps].flatMap(([app, { row }]) =>
    [[undefined, row] as const, ...Object.entries(row.sidecars ?? {})].flatMap(([name, now]) => {
      const entry = config.apps[app];
      const before = name === undefined ? entry : entry?.sidecars[name];
      const variables = Array.isArray(now.secrets) ? {} : (now.secrets ?? {});
      return [
        ...Object.entries(variables).map(([variable, key]) => ({
          key,
          old: before && secretVariables(before)[variable],
          set: (one: string) => (variables[variable] = one),
        })),
        ...Object.entries(now.files ?? {}).flatMap(([path, file]) => {
          const had = before?.files[path];
          const old = typeof had === "object" && "secret" in had ? had.secret : undefined;
          if (typeof file === "string" || !("secret" in file)) return [];
          return { key: file.secret, old, set: (one: string) => (file.secret = one) };
        }),
      ];
    }),
  );
  for (const { key, set, old = slots.find((one) => one.key === key && one.old)?.old } of slots) {
    if (old === undefined || (secrets.has(old) && secrets.get(old) !== secrets.get(key))) continue;
    secrets.set(old, secrets.get(key));
    set(old);
  }
}

/**
 * Compares the secrets of the files with those of the stack file.
 *
 * @returns the keys that differ: those that get the files' value, and those that keep their own.
 */
export async function differingSecrets(
  given: ReadonlyMap<string, string>,
  stack: Stack,
  use: SecretsUse,
) {
  if (given.size === 0) return { replaced: [], kept: [] };
  const values = await readConfigSecrets([...given.keys()], use);
  const differing = [...given].filter(([key, value]) => values.get(key) !== value);
  // Never replace a database server's password: the server reads it only at its first start.
  const fixed = Object.values(stack.config.apps)
    .flatMap(containersOf)
    .flatMap(([, one]) => (one.dump ? Object.values(secretVariables(one)) : []));
  const passwords = differing.flatMap(([key, value]) => (fixed.includes(key) ? value : []));
  const checksums = [...stack.checksums.values()].flat();
  const replaced = differing
    .filter(([key]) => checksums.includes(checksumOf([key], stack.encrypted.get(key))))
    .filter(([, value]) => !passwords.some((one) => value.includes(one)))
    .map(([key]) => key);
  return { replaced, kept: differing.flatMap(([key]) => (replaced.includes(key) ? [] : key)) };
}
