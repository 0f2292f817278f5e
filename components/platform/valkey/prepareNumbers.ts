import * as pulumi from "@pulumi/pulumi";
import { appPath, containersOf } from "../../../config/apps/schema";
import { stackApps } from "../../../config/apps/stackApps";
import { databasesIn } from "../../../config/derived";
import type { Config } from "../../../config/schema";
import { encryptedPlaceholder } from "../../../config/secrets/values";
import { readKeyring } from "../../../config/stored/keyring";
import { outside } from "../../engine/outside";
import type { Keyring } from "../../keyring/Keyring";
import { givenKeyring } from "../../keyring/keysFile";
import { checksum } from "../../shared/checksum";
import { ownDatabases } from "./accounts";
import { earlierNumbers, freeNumber, type Numbers } from "./numbers";

const [type, entry] = ["bramble:services:ValkeyDatabases", "valkeyDatabases"];

/** The numbers of the earlier runs. Undefined if none of them had Valkey. */
function keptNumbers(config: Config): Numbers | undefined {
  const [run, keys] = [outside(), readKeyring(givenKeyring())];
  const inState = run?.recorded(type, "valkey")?.inputs?.numbers;
  const inKeyring = keys[entry] && (JSON.parse(keys[entry].value) as Numbers);
  if (inState ?? inKeyring) return { ...inKeyring, ...inState };
  const hadValkey = "valkeyPassword" in keys;
  const earlier = earlierNumbers(config, run?.past?.resources ?? [], hadValkey);
  return hadValkey || Object.keys(earlier).length > 0 ? earlier : undefined;
}

/** Earlier releases advised `$(VALKEY_SERVER)/1`, which only the account `default` may open. */
function requireOwnUrl(config: Config, app: string): void {
  const row = stackApps(config)[app];
  if (row === undefined) return;
  const texts = containersOf(row).map(([, one]) => [one.environment, one.command, one.args]);
  if (JSON.stringify(texts).includes("$(VALKEY_SERVER)"))
    throw new pulumi.RunError(
      `bramble:${appPath(app, row)}: may open only its own database in Valkey: write $(VALKEY_URL) in place of $(VALKEY_SERVER) and its number`,
    );
}

/**
 * Gives each database in Valkey its number. The keyring keeps the numbers for a rebuild, and the
 * state for a checkout that lacks the newest keys, as on CI.
 */
export function prepareNumbers(config: Config, keyring: Keyring): ReadonlyMap<string, number> {
  const kept = keptNumbers(config);
  const numbers = new Map(Object.entries(kept ?? {}));
  // A plan cannot open the keyring. There, one app must not seem to change the number of another.
  const isGuess = givenKeyring() === encryptedPlaceholder;
  for (const [name, apps] of databasesIn(config, "valkey")) {
    const number = numbers.get(name) ?? freeNumber(name, isGuess ? [] : [...numbers.values()]);
    if (number === undefined)
      throw new pulumi.RunError(
        `bramble:apps.${apps.join()}.database.name: Valkey has had all of its ${ownDatabases.length} databases: set the name of one that a removed app has left`,
      );
    numbers.set(name, number);
    if (number !== 0 && !isGuess) for (const app of apps) requireOwnUrl(config, app);
  }
  if (kept === undefined && numbers.size === 0) return numbers;
  const sorted = Object.fromEntries([...numbers].sort(([one], [other]) => (one < other ? -1 : 1)));
  const text = JSON.stringify(sorted);
  keyring.keepCurrent(entry, checksum({ text }), pulumi.output(text));
  new pulumi.ComponentResource(type, "valkey", { numbers: sorted });
  return numbers;
}
