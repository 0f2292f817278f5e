import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bastionOf } from "../../../config/sections/hosts";
import type { Config, HostConfig } from "../../../config/schema";
import {
  type HostKey,
  keyTypes,
  parseKeyscan,
  scanHost,
  sshAddress,
  type SshAddress,
} from "./hostKeys";
import { fileOption, ssh, type SshEnd } from "../../../components/remote/openSsh";
import { withPrivateFolder } from "../../../components/remote/privateFolder";

/**
 * Key types to request, one connection per group: a server presents only one key per connection.
 */
const families = [keyTypes.slice(0, 1), keyTypes.slice(1)];

/** Scans the host keys of a host, through the bastion if the stack has one. */
export function scanKeys(config: Config, host: HostConfig, identity?: string): Promise<HostKey[]> {
  const bastion = bastionOf(config, host);
  const address = sshAddress(config, host);
  return bastion === undefined ? scanHost(address) : scanThrough(bastion, address, identity);
}

/**
 * Scans the host keys of a host through a bastion and verifies the key of the bastion. ssh-keyscan
 * does not support a ProxyCommand, and running it on the bastion would mean trusting the bastion's
 * answer.
 *
 * @returns the keys, preferred first; empty if the host or the bastion does not answer.
 */
export function scanThrough(
  bastion: SshEnd,
  { address, port }: SshAddress,
  identity?: string,
): Promise<HostKey[]> {
  return withPrivateFolder(async (folder) => {
    const texts = await Promise.all(
      families.map(async (types, index) => {
        const file = join(folder, `shown-${String(index)}`);
        writeFileSync(file, "");
        const flags = [
          "StrictHostKeyChecking=accept-new",
          "HashKnownHosts=no",
          fileOption("UserKnownHostsFile", file),
          "PreferredAuthentications=none",
          `HostKeyAlgorithms=${types.join(",")}`,
        ].flatMap((option) => ["-o", option]);
        // The login fails on purpose: only the host key matters.
        await ssh({ address, port, user: "nobody", bastion }, ["true"], { identity, flags });
        return readFileSync(file, "utf8");
      }),
    );
    return parseKeyscan(texts.join(""));
  });
}
