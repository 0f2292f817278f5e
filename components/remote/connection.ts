import type { types } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { sshEndpoint } from "../../config/sections/hosts";
import type { SshEnd, SshTarget } from "./openSsh";

/** Connection settings of a host. */
export interface HostTarget extends SshTarget {
  /** Host name, also used in the names of its resources. */
  readonly name: string;
  /** Address for SSH, optionally with a port. Default: `address`. */
  readonly sshAddress?: string | undefined;
  /** SSH private key, also for the bastion. Default: the running ssh-agent. */
  readonly privateKey?: pulumi.Output<string>;
  /** Password for sudo; secret. Default: passwordless sudo. */
  readonly sudoPassword?: pulumi.Output<string> | undefined;
  /** Increase to converge the host again even though nothing else has changed. */
  readonly generation: number;
}

/**
 * Number of connection attempts: `firstContact` fails quickly on a mistake, `reboot` waits for a
 * restart.
 */
export const patience = {
  /**
   * About 11 seconds: survives a lost packet, but fails quickly on a wrong address, user or key.
   */
  firstContact: 10,
  /** About 8 minutes: enough for a Pi that checks its file system during boot. */
  reboot: 105,
} as const;

/**
 * The connection of a host for `command.remote`. The path of the ssh-agent socket is not set: it
 * changes with every login, and a changed connection would run the commands again.
 *
 * @see https://www.pulumi.com/registry/packages/command/api-docs/remote/command/#connection
 */
export function connectionOf(
  host: HostTarget,
  dialErrorLimit: number = patience.firstContact,
): types.input.remote.ConnectionArgs {
  const end = ({ address, port, user, hostKey }: SshEnd) => ({
    host: address,
    port,
    user,
    dialErrorLimit,
    perDialTimeout: 10,
    hostKey,
    privateKey: host.privateKey,
  });
  return { ...end({ ...host, ...sshEndpoint(host) }), proxy: host.bastion && end(host.bastion) };
}
