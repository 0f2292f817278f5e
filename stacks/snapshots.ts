import * as pulumi from "@pulumi/pulumi";
import { Snapshots } from "../components/backup/Snapshots";
import { timeZoneOf } from "../config/derived";
import { keepers } from "../config/keepers";
import { namedFiles } from "../config/rules/localFiles";
import { usualCopies } from "../config/sections/k3s";
import { calendarIn } from "../config/values/schedules";
import type { Config } from "../config/schema";
import type { PreparedHost } from "../components/host/Host";
import { datedKey, type Keyring } from "../components/keyring/Keyring";
import { destinationOf, keeperOf, hostPlaces } from "../components/backup/places";
import { recoveryKeys } from "../components/keyring/recoveryKeys";
import type { Secrets } from "../config/secrets/given";
import { warnOfKeepers } from "../components/backup/warnOfKeepers";
import { namedDashboards } from "../config/dashboards/read";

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
  exported: readonly pulumi.Resource[] = [],
): CopyKeys {
  const { rotated } = config.secrets;
  const { recoveryKey, recipient, owner, sealRecoveryFile } = recoveryKeys(
    rotated.recoveryKey,
    keyring,
    parent,
  );
  const { offHost } = config.k3s.snapshots;
  const places = hostPlaces(config);
  const [first] = places;
  const isCopied = offHost !== undefined || keepers(config).length > 0;
  const gone = config.hosts.filter(({ state }) => state === "gone").map(({ name }) => name);
  if (!isCopied && !first && gone.length === 0) return { recoveryKey, keepersKey: undefined };
  const account = first && datedKey("copies-key", rotated.keepersKey, parent);
  const keepersKey = account && pulumi.secret(account.privateKeyOpenssh);
  const { retention, schedule } = offHost ?? usualCopies;
  const copies = new Snapshots(`${config.cluster.name}-snapshots`, {
    settings: { cluster: config.cluster.name, retention, group: config.media.pgid },
    exported,
    destinationOf: (server) =>
      (offHost ? undefined : keeperOf(server, places)) ?? destinationOf(offHost ?? {}),
    searched: places,
    keepers: hosts.filter(({ address }) => places.some(({ host }) => host === address)),
    keepersKey: account?.publicKeyOpenssh,
    secrets: {
      "ssh-key": offHost ? offHost.ssh && secrets.snapshotSshKey : keepersKey,
      "hosts-key": offHost && keepersKey,
      "s3-access-key": offHost?.s3 && secrets.snapshotS3AccessKey,
      "s3-secret-key": offHost?.s3 && secrets.snapshotS3SecretKey,
    },
    recipient,
    owner,
    recoveryFile: sealRecoveryFile(namedFiles(config), namedDashboards(config.platform)),
    schedule: calendarIn(schedule, timeZoneOf(config)),
    gone,
    survivor: hosts.find(({ site }) => site === undefined),
    servers: isCopied ? hosts.filter(({ role }) => role === "server") : [],
  });
  void warnOfKeepers(config, copies.keepers);
  // A store is closed for a moment while it moves, so the jobs of this run wait for that.
  const moved = copies.keepers.flatMap(({ host, store }) => (host.dataDisk ? store.urn : []));
  return {
    recoveryKey,
    keepersKey: keepersKey && pulumi.all([keepersKey, pulumi.all(moved)]).apply(([key]) => key),
  };
}
