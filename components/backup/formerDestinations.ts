import * as pulumi from "@pulumi/pulumi";
import { destinationKinds } from "../../config/sections/destination";
import type { KeyringKey } from "../../config/stored/keyring";
import { checksum } from "../shared/checksum";
import { type Destination, nameOf } from "./destination";
import type { Keyring } from "../keyring/Keyring";
import { formerId, locationOf, lookupOf, secretKeys } from "./repository";

// The keyring keeps the destination and its credentials under this name, with their earlier values.
// So the backups at a former destination can still be read, even after `pulumi destroy`.

const keyringEntry = "destination";

/** @property login the SSH key, or the two keys of S3. */
interface RememberedDestination {
  readonly destination: Destination;
  readonly login: string;
}

/** The entries of the keyring in the stack file, by name. */
export type StoredKeys = Readonly<Record<string, KeyringKey | undefined>>;

/** Adds the destination to the keyring. A stack that has never had one gets no entry. */
export function rememberDestination(
  keyring: Keyring,
  storedKeys: StoredKeys,
  destination: Destination | undefined,
  secrets: readonly (pulumi.Output<string> | undefined)[],
): void {
  if (destination === undefined && storedKeys[keyringEntry] === undefined) return;
  const text = pulumi.all(secrets.flatMap((one) => (one ? [one] : []))).apply((all) => {
    const login = all.map((one) => one.trim()).join(" ");
    return destination
      ? JSON.stringify({ destination, login } satisfies RememberedDestination)
      : "";
  });
  keyring.keep(
    keyringEntry,
    text.apply((value) => checksum({ value })),
    text,
  );
}

/** The name of the destination that the keyring's last run had, if any. */
export function lastDestination(storedKeys: StoredKeys): string | undefined {
  const text = storedKeys[keyringEntry]?.value;
  return text ? nameOf((JSON.parse(text) as RememberedDestination).destination) : undefined;
}

export function forgetDestination(keyring: Keyring, name: string): void {
  keyring.forget(
    keyringEntry,
    (text) =>
      text !== "" && nameOf((JSON.parse(text) as RememberedDestination).destination) === name,
  );
}

/**
 * The destinations that the keyring remembers, each with its newest settings and credentials.
 *
 * @param except the names of destinations to leave out.
 */
export function formerDestinations(
  storedKeys: StoredKeys,
  except: readonly string[],
): RememberedDestination[] {
  const { value = "", former = [] } = storedKeys[keyringEntry] ?? {};
  const all = [value, ...former]
    .filter(Boolean)
    .map((text) => JSON.parse(text) as RememberedDestination);
  const unknown = all.find(({ destination }) => !destinationKinds.includes(destination.kind));
  if (unknown !== undefined)
    throw new pulumi.RunError(
      `bramble:keyring: has a destination of the kind ${unknown.destination.kind}, which this version cannot read: update Bramble`,
    );
  const newest = new Map(all.reverse().map((one) => [nameOf(one.destination), one]));
  return [...newest.keys()]
    .sort()
    .flatMap((name) => (except.includes(name) ? [] : (newest.get(name) ?? [])));
}

/** The credentials of former destinations, by their keys in the jobs' Secret. */
export function formerLogins(
  all: readonly RememberedDestination[],
  cluster: string,
): Record<string, string> {
  const files: Record<string, string> = {};
  for (const { destination: place, login } of all) {
    if (place.kind === "ssh") files[formerId(place)] = login;
    if (place.kind !== "s3") continue;
    const line = [locationOf(place, cluster, true), lookupOf(place), place.region, login].join(" ");
    files[secretKeys.buckets] = `${files[secretKeys.buckets] ?? ""}${line}\n`;
  }
  return files;
}

/** Whether a keyring has last had a destination, and another one than this. */
export function hadOtherDestination(
  keys: StoredKeys,
  destination: Destination | undefined,
): boolean {
  const last = lastDestination(keys);
  return last !== undefined && last !== (destination && nameOf(destination));
}
