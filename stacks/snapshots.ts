import * as pulumi from "@pulumi/pulumi";
import { Snapshots } from "../components/backup/Snapshots";
import type { Secrets } from "../config/load";
import { keepers } from "../config/derived";
import { recoveryContents, sealRecovery } from "../config/stored/recoveryFile";
import { usualCopies } from "../config/sections/k3s";
import type { Config } from "../config/schema";
import type { PreparedHost } from "../components/host/Host";
import { datedKey, type Keyring } from "../components/backup/Keyring";
import { formsOf, ownerOf } from "../config/stored/keyring";
import { destinationOf, keeperOf, keptByHosts } from "../components/backup/places";

/** Keys that open the copies off the hosts. */
export interface CopyKeys {
  /** Decrypts snapshots; secret. */
  readonly recoveryKey: pulumi.Output<string>;
  /** SSH key for the hosts that keep the copies of others; secret. */
  readonly keepersKey: pulumi.Output<string> | undefined;
}

/**
 * Off-host copies of snapshots: at the configured destination, or on another host.
 *
 * The recovery key is created in any case, so that old copies can still be opened if the feature is
 * turned off and on again.
 */
export function snapshots(
  config: Config,
  secrets: Secrets,
  hosts: readonly PreparedHost[],
  parent: pulumi.Resource,
  keyring: Keyring,
): CopyKeys {
  const { recoveryKey: since, keepersKey: keepersSince } = config.secrets.rotated;
  const original = datedKey("recovery-key", undefined, parent);
  const key = since === undefined ? original : datedKey("recovery-key", since, parent);
  const recoveryKey = keyring.keep(
    "recoveryKey",
    since,
    key.privateKeyOpenssh,
    original.privateKeyOpenssh,
  ).value;
  const recipient = pulumi.unsecret(
    pulumi
      .all([recoveryKey, key.privateKeyOpenssh, key.publicKeyOpenssh])
      .apply(([used, made, open]) => (used === made ? open : `${formsOf(used).open}\n`)),
  );
  const stack = pulumi.getStack();
  const owner = recipient.apply((open) => ownerOf(stack, open));
  const { offHost } = config.k3s.snapshots;
  const kept = keptByHosts(config);
  const [first] = kept;
  const isCopied = offHost !== undefined || keepers(config).length > 0;
  const gone = config.hosts.filter(({ state }) => state === "gone").map(({ name }) => name);
  if (!isCopied && !first && gone.length === 0) return { recoveryKey, keepersKey: undefined };
  const account = first && datedKey("copies-key", keepersSince, parent);
  const keepersKey = account && pulumi.secret(account.privateKeyOpenssh);
  const { retention, schedule } = offHost ?? usualCopies;
  new Snapshots(`${config.cluster.name}-snapshots`, {
    settings: { cluster: config.cluster.name, retention },
    destinationOf: (server) =>
      (offHost ? undefined : keeperOf(server, kept)) ?? destinationOf(offHost ?? {}),
    searched: kept,
    keepers: hosts.filter(({ address }) => kept.some(({ host }) => host === address)),
    keepersKey: account?.publicKeyOpenssh,
    secrets: {
      "ssh-key": offHost ? offHost.ssh && secrets.snapshotSshKey : keepersKey,
      "hosts-key": offHost && keepersKey,
      "s3-access-key": offHost?.s3 && secrets.snapshotS3AccessKey,
      "s3-secret-key": offHost?.s3 && secrets.snapshotS3SecretKey,
    },
    recipient,
    owner,
    // Wait for `keyring.stored`, so that the recovery file has the stack file with its keys.
    recoveryFile: pulumi
      .all([recoveryKey, owner, keyring.stored])
      .apply(([secret, id]) => sealRecovery(recoveryContents(stack), secret, id)),
    schedule,
    gone,
    survivor: hosts.find(({ site }) => site === undefined),
    servers: isCopied ? hosts.filter(({ role }) => role === "server") : [],
  });
  return { recoveryKey, keepersKey };
}
