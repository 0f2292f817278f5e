import { generatedSecrets, type GeneratedSecretName } from "./generated";
import { didYouMean, type Problem } from "../problems/problems";
import type { Config } from "../schema";
import type { InventoryRow } from "./row";
import { type SecretName, secretRows } from "./given";
import type { SecretsConfig } from "../sections/secrets";
import { mediaSecrets } from "../../catalogue/media/mediaApps";
import { stackApps } from "../apps/stackApps";

/** Name of a secret in commands, in the inventory and in `secrets.rotated`. */
export type InventoryName = SecretName | GeneratedSecretName;

/**
 * All secrets: first those that can be set in a stack's config, then those that are always
 * generated.
 */
export const inventory: Readonly<Record<InventoryName, InventoryRow>> = {
  ...secretRows,
  ...generatedSecrets,
};

export const inventoryNames = Object.keys(inventory) as InventoryName[];

export function isInventoryName(word: string): word is InventoryName {
  return Object.hasOwn(inventory, word);
}

/** The secrets that a stack uses, in the order of the inventory. */
export function usedSecrets(config: Config): InventoryName[] {
  return inventoryNames.filter((name) => inventory[name].used(config));
}

/** Who uses a secret in this stack. An app that uses a media app gets that app's key. */
export function consumersOf(config: Config, name: InventoryName): string[] {
  const owner = mediaSecrets.find((one) => one.configKey === name && one.generated !== "never");
  const callers = Object.entries(stackApps(config)).flatMap(([app, { uses }]) =>
    owner && uses.includes(owner.app) ? app : [],
  );
  return [...inventory[name].consumers, ...callers];
}

/** The recorded date of a secret's last rotation, in ISO 8601 format. */
export function rotatedSince({ secrets }: Config, name: InventoryName): string | undefined {
  return secrets.rotated[name];
}

export function secretNameHint(word: string): string {
  return didYouMean(word, inventoryNames) ?? ": `bramble secrets list` shows their names";
}

const day = 86_400_000;

/**
 * Reports rotation dates for secrets that are unknown or never rotated, and dates in the future,
 * because such a secret would not be reported as due. One day of tolerance allows for time zones.
 */
export function secretsProblems({ rotated }: SecretsConfig, now = new Date()): Problem[] {
  return Object.entries(rotated).flatMap(([name, date]) => {
    const path = `secrets.rotated.${name}`;
    if (!isInventoryName(name)) return [{ path, message: `is no secret${secretNameHint(name)}` }];
    const { rotation } = inventory[name];
    if (rotation.by === "never") {
      return [{ path, message: `is never rotated (${rotation.why}): remove it` }];
    }
    return Date.parse(date) <= now.getTime() + day
      ? []
      : [{ path, message: `${date} is in the future: correct the date, or this machine's clock` }];
  });
}
