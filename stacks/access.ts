import type * as pulumi from "@pulumi/pulumi";
import { type PreparedHost, UserAuthority } from "../components/host/Host";
import type { Config } from "../config/schema";

/**
 * Creates the stack's SSH certificate authority and makes the hosts trust it, so that people
 * without an authorized key can log in.
 *
 * @returns the authority's private key, secret; `undefined` when there is no authority.
 */
export function access(
  { cluster, ssh }: Pick<Config, "cluster" | "ssh">,
  hosts: readonly PreparedHost[],
): pulumi.Output<string> | undefined {
  if (!ssh.userCa.enabled) return undefined;
  const authority = new UserAuthority(`${cluster.name}-access`, {
    rotation: ssh.userCa.rotation,
  });
  for (const host of hosts) {
    authority.trust(host, { parent: host.component, dependsOn: [host.prepared] });
  }
  return authority.privateKey;
}
