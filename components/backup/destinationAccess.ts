import { type Output, secret } from "@pulumi/pulumi";
import { appBackupDestination, hasAppBackups } from "../../config/derived";
import { nearest } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import { outside } from "../engine/outside";
import type { AppBackupsArgs } from "./AppBackups";
import { type Destination, nameOf } from "./destination";
import {
  forgetDestination,
  formerDestinations,
  formerLogins,
  type StoredKeys,
  rememberDestination,
} from "./formerDestinations";
import type { Keyring } from "../keyring/Keyring";
import { destinationOf } from "./places";
import { secretKeys } from "./repository";
import { mistaken, standingOf } from "./standing";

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
  /** Without data, a new destination gets no repository, and is not remembered. Default: true. */
  readonly hasData?: boolean;
}

/**
 * The former destinations that are still read, and the credentials for all places. It adds the
 * present destination to the keyring, and warns of the former ones.
 */
export function destinationAccess(
  config: Config,
  { secrets, keepersKey, keyring, storedKeys, hasData = true }: AccessArgs,
): { former: Destination[]; credentials: AppBackupsArgs["credentials"] } {
  const configured = appBackupDestination(config);
  const destination = configured && destinationOf(configured);
  const { ignoredPlaces } = config.ops.appBackups;
  const present = destination ? nameOf(destination) : "";
  const resources = outside()?.past?.resources ?? [];
  const typo = mistaken(keyring.standing, present, resources) ?? "";
  const remembered = formerDestinations(storedKeys, []).map((one) => nameOf(one.destination));
  const used = hasData || remembered.includes(present) ? destination : undefined;
  // Without the state, a second try at a new destination cannot be told from a rebuild.
  keyring.standing =
    used && outside()?.past && standingOf(keyring.standing, present, remembered, resources);
  const former = hasAppBackups(config)
    ? formerDestinations(storedKeys, [...ignoredPlaces, present, typo])
    : [];
  const login = {
    s3AccessKey: configured?.s3 && secrets.snapshotS3AccessKey,
    s3SecretKey: configured?.s3 && secrets.snapshotS3SecretKey,
    sshKey: configured?.ssh && secrets.snapshotSshKey,
  };
  rememberDestination(keyring, storedKeys, used, Object.values(login));
  forgetDestination(keyring, typo);
  for (const one of former)
    outside()?.warn(
      `Backups are still read from ${nameOf(one.destination)}. When it is lost or no longer needed, add it to ops.appBackups.ignoredPlaces: a restore can wait for it.`,
    );
  const known = remembered.filter((name) => name !== present);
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
