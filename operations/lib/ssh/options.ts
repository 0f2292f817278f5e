import type { SshTarget } from "../../../components/remote/openSsh";
import { bastionOf } from "../../../config/sections/hosts";
import type { Config, HostConfig } from "../../../config/schema";
import { sshAddress } from "./hostKeys";

/** Returns the SSH settings of a host, with the stack's defaults applied. */
export function sshTarget(config: Config, host: HostConfig): SshTarget {
  const user = host.user ?? config.ssh.user;
  return {
    ...sshAddress(config, host),
    user,
    hostKey: host.hostKey,
    bastion: bastionOf(config, host),
  };
}
