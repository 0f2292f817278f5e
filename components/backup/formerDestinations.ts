import * as pulumi from "@pulumi/pulumi";
import type { KeptKey } from "../../config/stored/keyring";
import { checksum } from "../shared/checksum";
import { type Destination, nameOf } from "./destination";
import type { Keyring } from "./Keyring";
import { formerId, locationOf, lookupOf, secretKeys } from "./repository";

// The keyring keeps the destination and its credentials under this name, with their earlier values.
// So the backups at a former destination can still be read, even after `pulumi destroy`.

const entry = "destination";

/** @property login the SSH key, or the two keys of S3. */
interface Remembered {
  readonly destination: Destination;
  readonly login: string;
}

type Kept = Readonly<Record<string, KeptKey | undefined>>;

/** Adds the destination to the keyring. A stack that has never had one gets no entry. */
export function rememberDestination(
  keyring: Keyring,
  kept: Kept,
  destination: Destination | undefined,
  secrets: readonly (pulumi.Output<string> | undefined)[],
): void {
  if (destination === undefined && kept[entry] === undefined) return;
  const text = pulumi.all(secrets.flatMap((one) => (one ? [one] : []))).apply((all) => {
    const login = all.map((one) => one.trim()).join(" ");
    return destination ? JSON.stringify({ destination, login } satisfies Remembered) : "";
  });
  keyring.keep(
    entry,
    text.apply((value) => checksum({ value })),
    text,
  );
}

/**
 * The destinations that the keyring remembers, each with its newest settings and credentials.
 *
 * @param except the names of destinations to leave out.
 */
export function formerDestinations(kept: Kept, except: readonly string[]): Remembered[] {
  const { value = "", former = [] } = kept[entry] ?? {};
  const all = [value, ...former].filter(Boolean).map((text) => JSON.parse(text) as Remembered);
  const last = new Map(all.reverse().map((one) => [nameOf(one.destination), one]));
  return [...last.keys()]
    .sort()
    .flatMap((name) => (except.includes(name) ? [] : (last.get(name) ?? [])));
}

/** The credentials of former destinations, by their keys in the jobs' Secret. */
export function formerLogins(all: readonly Remembered[], cluster: string): Record<string, string> {
  const files: Record<string, string> = {};
  for (const { destination: place, login } of all) {
    if (place.kind === "ssh") files[formerId(place)] = login;
    if (place.kind !== "s3") continue;
    const line = [locationOf(place, cluster, true), lookupOf(place), place.region, login].join(" ");
    files[secretKeys.buckets] = `${files[secretKeys.buckets] ?? ""}${line}\n`;
  }
  return files;
}
