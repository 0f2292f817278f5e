import * as pulumi from "@pulumi/pulumi";
import { outside } from "../engine/outside";
import type { Recorded } from "../engine/past";
import type { PreparedHost, StagedFile } from "../host/Host";
import { remoteFile, remoteScript, sentFile } from "../remote/remoteScript";
import { checksum } from "../shared/checksum";
import { skipVariable } from "./settings";
import { asFile, type DestinationSettings, type Place, renderDestination } from "./destination";
import type { Keeper } from "./warnOfKeepers";

/** Secret files of a destination, by name; see offhost.sh. */
type DestinationSecrets = Readonly<Record<string, pulumi.Output<string> | undefined>>;

interface SnapshotsArgs {
  readonly settings: Omit<DestinationSettings, "destination" | "searched">;
  /** The destination to which a server copies its snapshots. */
  readonly destinationOf: (server: string) => Place;
  /** The NFS exports of the hosts, one of which may be the destination. */
  readonly exported?: readonly pulumi.Resource[];
  /** Other hosts on which a server looks for snapshots. */
  readonly searched: DestinationSettings["searched"];
  /**
   * The hosts that store snapshots and backups. `keepersKey` is the public key for writing to them.
   */
  readonly keepers: readonly PreparedHost[];
  readonly keepersKey: pulumi.Output<string> | undefined;
  readonly secrets: DestinationSecrets;
  /**
   * Public key of the recovery key pair, in OpenSSH format. Hosts can encrypt with it but not
   * decrypt.
   */
  readonly recipient: pulumi.Output<string>;
  /** The ID of this stack in the names of its files at the destination; see `ownerOf`. */
  readonly owner: pulumi.Output<string>;
  /** Encrypted file for the case that laptop and hosts are lost; see config/stored/recoveryFile.ts. */
  readonly recoveryFile: pulumi.Output<string>;
  /** When servers copy their snapshots, in systemd's `OnCalendar` format. */
  readonly schedule: string;
  /** Servers, in their configured order. */
  readonly servers: readonly PreparedHost[];
  /** Names of dead hosts. */
  readonly gone: readonly string[];
  /** A live host, to which the resources of dead hosts move; see `forget`. */
  readonly survivor: PreparedHost | undefined;
}

const doNothing = { script: "k3s-snapshot.sh", args: ["none"], timeoutSeconds: 120 } as const;

const directory = "/etc/bramble/snapshots";

/** Delay between the timers of two servers, so that they do not load the store at the same time. */
const staggerSeconds = 600;

/** A revision that changes after each run in which copies.sh has postponed the move of a store. */
export function retryOf({ inputs, outputs }: Pick<Recorded, "inputs" | "outputs"> = {}) {
  const isPostponed = typeof outputs?.stdout === "string" && /^postponed:/m.test(outputs.stdout);
  const retries =
    Number(/ retry-(\d+)$/.exec(inputs?.create ?? "")?.[1] ?? 0) + Number(isPostponed);
  return retries === 0 ? undefined : `retry-${retries}`;
}

/**
 * Encrypted off-host copies of the etcd snapshots. Every server gets the destination, its
 * credentials, the public key and a timer.
 *
 * Nothing here depends on k3s, so a blank host can be restored from a copy.
 */
export class Snapshots extends pulumi.ComponentResource {
  readonly keepers: readonly Keeper[];

  constructor(name: string, args: SnapshotsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("bramble:k3s:Snapshots", name, {}, opts);
    args.servers.forEach((host, index) => {
      this.setUpServer(host, index, args);
    });
    this.keepers = args.keepers.map((host) => {
      const disk = host.dataDisk === undefined ? [] : ["--data-disk", host.dataDisk];
      const store = remoteScript(
        `${host.name}-copies`,
        {
          host,
          // It may have to move all backups to or from the data disk.
          create: { script: "copies.sh", args: ["converge", ...disk], timeoutSeconds: 86_400 },
          delete: { script: "copies.sh", args: ["remove"], timeoutSeconds: 120 },
          stdin: args.keepersKey,
          revision: retryOf(outside()?.recorded("command:remote:Command", `${host.name}-copies`)),
        },
        { parent: this, dependsOn: [host.prepared] },
      );
      return { host, store };
    });
    for (const host of args.gone) {
      for (const kind of ["snapshots", "copies"]) this.forget(`${host}-${kind}`, args.survivor);
    }
    this.registerOutputs({});
  }

  private setUpServer(host: PreparedHost, index: number, args: SnapshotsArgs): void {
    const options = { parent: this, dependsOn: [host.prepared] };
    const place = args.destinationOf(host.name);
    const ca = place.kind === "s3" ? place.ca : undefined;
    const destination = renderDestination({
      ...args.settings,
      destination: place,
      searched: args.searched,
    });
    const files: StagedFile[] = [
      { name: "destination", content: destination, secret: false },
      { name: "recipient", content: args.recipient, secret: false },
      { name: "owner", content: args.owner, secret: false },
      ...(ca === undefined ? [] : [{ name: "s3-ca", content: ca, secret: false }]),
      ...Object.entries(args.secrets).flatMap(([name, secret]) =>
        secret === undefined ? [] : [{ name, content: secret.apply(asFile), secret: true }],
      ),
    ];
    const written = files.map(({ name, content, secret }) =>
      remoteFile(
        `${host.name}-snapshot-${name}`,
        { host, path: `${directory}/${name}`, content, secret },
        options,
      ),
    );
    const names = files.map(({ name }) => name);
    const [after] = written;
    // Only the first server uploads the recovery file.
    if (index === 0 && after !== undefined) {
      const file = { host, path: `${directory}/recovery`, content: args.recoveryFile, after };
      const what = "the current recovery file";
      written.push(sentFile(`${host.name}-snapshot-recovery`, { ...file, what }, options));
      names.push("recovery");
    }
    const delay = String(index * staggerSeconds);
    const configured = remoteScript(
      `${host.name}-snapshots`,
      {
        host,
        create: {
          script: "k3s-snapshot.sh",
          args: [
            ...["converge", "--files", names.join(" ")],
            ...["--schedule", args.schedule, "--delay", delay],
          ],
          timeoutSeconds: 120,
        },
        delete: { script: "k3s-snapshot.sh", args: ["remove"], timeoutSeconds: 120 },
      },
      { parent: this, dependsOn: written },
    );
    // Bramble sets up the keepers itself, and one that is down must not stop the run.
    if (place.hostName === undefined) this.prove(host, place, args, configured);
  }

  /**
   * Tries a destination from a server. Only what decides about access is an input, so a NAS that is
   * off does not stop other changes.
   */
  private prove(
    host: PreparedHost,
    place: Place,
    args: SnapshotsArgs,
    configured: pulumi.Resource,
  ): void {
    // A restore sets this too, and must work from a destination that is full or read-only.
    if (process.env[skipVariable] === "true") return;
    const { "hosts-key": _ofKeepers, ...login } = args.secrets;
    const group = place.kind === "nfs" ? args.settings.group : undefined;
    remoteScript(
      `${host.name}-destination-proof`,
      {
        host,
        create: { script: "k3s-snapshot.sh", args: ["prove"], timeoutSeconds: 900 },
        stdin: pulumi
          .output(login)
          .apply((secrets) => checksum({ access: JSON.stringify([place, group, secrets]) })),
        secret: true,
        constant: true,
      },
      { parent: this, dependsOn: [configured, ...(args.exported ?? [])] },
    );
  }

  /**
   * Deleting a dead host's resource would connect to that host. So the resource stays, on a live
   * host and without a `delete` command.
   */
  private forget(name: string, survivor: PreparedHost | undefined): void {
    if (survivor === undefined) return;
    remoteScript(
      name,
      { host: survivor, create: doNothing },
      { parent: this, dependsOn: [survivor.prepared] },
    );
  }
}
