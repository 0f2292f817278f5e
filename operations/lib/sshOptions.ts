import {
  endOptions,
  knownHostLine,
  proxyOptions,
  type SshEnd,
} from "../../components/remote/openSsh";
import { isBastion } from "../../config/hosts";
import type { Config, HostConfig } from "../../config/schema";
import { sshAddress } from "./hostKeys";

/** Returns the SSH settings of a host, with the stack's defaults applied. */
export function sshEnd(config: Config, host: HostConfig): SshEnd {
  const user = host.user ?? config.ssh.user;
  return { ...sshAddress(config, host), user, hostKey: host.hostKey };
}

/** Returns the bastion for a host; undefined if the host is the bastion itself. */
export function bastionOf({ ssh }: Config, host?: HostConfig): SshEnd | undefined {
  const { bastion, user } = ssh;
  if (bastion === undefined || (host && isBastion(ssh, host))) return undefined;
  return { ...bastion, user: bastion.user ?? user };
}

/** Returns non-interactive arguments for `ssh` and `scp` that accept only pinned keys. */
export function sshOptions(
  config: Config,
  host: HostConfig,
  knownHosts: string,
  identity: string | undefined,
): string[] {
  return [
    ...endOptions(sshEnd(config, host), knownHosts, identity),
    ...proxyOptions(bastionOf(config, host), knownHosts, identity),
  ];
}

/**
 * Returns a `known_hosts` file with the pinned keys of a host and its bastion; empty if none is
 * pinned.
 */
export function knownHostsText(config: Config, host: HostConfig): string {
  const bastion = bastionOf(config, host);
  const ends = [sshEnd(config, host), ...(bastion === undefined ? [] : [bastion])];
  return ends.map(knownHostLine).join("");
}
