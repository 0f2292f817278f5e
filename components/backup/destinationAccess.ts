import { type Output, secret } from "@pulumi/pulumi";
import { appBackupDestination, hasAppBackups } from "../../config/derived";
import { nearest } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import { outside } from "../engine/outside";
import type { AppBackupsArgs } from "./AppBackups";
import { type Destination, nameOf } from "./destination";
import {
  formerDestinations,
  formerLogins,
  type StoredKeys,
  rememberDestination,
} from "./formerDestinations";
import type { Keyring } from "./Keyring";
import { destinationOf } from "./places";
import { secretKeys } from "./repository";

/** The secrets of the stack file that give access to a destination. */
export type DestinationSecrets = Readonly<
  Partial<
    Record<
      "snapshotS3AccessKey" | "snapshotS3SecretKey" | "snapshotSshKey",
      Output<string> | undefined
    >
  >
>;

interface AccessArgs {
  readonly secrets: DestinationSecrets;
  /** The private SSH key for the hosts that keep backups. */
  readonly keepersKey: Output<string> | undefined;
  readonly keyring: Keyring;
  /** The keyring as the stack file has it. */
  readonly storedKeys: StoredKeys;
}

/**
 * The former destinations that are still read, and the credentials for all places. It adds the
 * present destination to the keyring, and warns of the former ones.
 */
export function destinationAccess(
  config: Config,
  { secrets, keepersKey, keyring, storedKeys }: AccessArgs,
): { former: Destination[]; credentials: AppBackupsArgs["credentials"] } {
  const configured = appBackupDestination(config);
  const destination = configured && destinationOf(configured);
  const { ignoredPlaces } = config.ops.appBackups;
  const present = destination ? nameOf(destination) : "";
  const former = hasAppBackups(config)
    ? formerDestinations(storedKeys, [...ignoredPlaces, present])
    : [];
  const login = {
    s3AccessKey: configured?.s3 && secrets.snapshotS3AccessKey,
    s3SecretKey: configured?.s3 && secrets.snapshotS3SecretKey,
    sshKey: configured?.ssh && secrets.snapshotSshKey,
  };
  rememberDestination(keyring, storedKeys, destination, Object.values(login));
  for (const one of former)
    outside()?.warn(
      `Backups are still read from ${nameOf(one.destination)}. When it is lost or no longer needed, add it to ops.appBackups.ignoredPlaces: a restore can wait for it.`,
    );
  const known = formerDestinations(storedKeys, [present]).map((one) => nameOf(one.destination));
  for (const place of ignoredPlaces.filter((one) => one.includes(":/") && !known.includes(one)))
    outside()?.warn(
      `bramble:ops.appBackups.ignoredPlaces: ${place} has no effect, because it is no former destination${nearest(place, known)}`,
    );
  const logins = Object.entries(formerLogins(former, config.cluster.name));

  return {
    former: former.map((one) => one.destination),
    credentials: {
      ...login,
      sshKey: configured ? login.sshKey : keepersKey,
      former: {
        ...Object.fromEntries(logins.map(([key, text]) => [key, secret(text)])),
        [secretKeys.hostsKey]: configured && keepersKey,
      },
    },
  };
}
