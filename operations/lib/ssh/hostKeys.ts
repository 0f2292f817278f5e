import { createHash } from "node:crypto";
import { run } from "../../../components/shared/run";
import { sshEndpoint } from "../../../config/sections/hosts";
import type { Config, HostConfig } from "../../../config/schema";

/** A host key: its type and base64 body, as in `hostKey`. */
export interface HostKey {
  readonly type: string;
  readonly body: string;
}

export interface SshAddress {
  readonly address: string;
  readonly port: number;
}

/** Returns the SSH address of a host, with the stack's defaults applied. */
export function sshAddress({ ssh }: Config, host: HostConfig): SshAddress {
  return sshEndpoint({ ...host, port: host.port ?? ssh.port });
}

/** Key types, preferred first. RSA keys cannot be pinned (see `config/values/fields.ts`). */
export const keyTypes = [
  "ssh-ed25519",
  "ecdsa-sha2-nistp256",
  "ecdsa-sha2-nistp384",
  "ecdsa-sha2-nistp521",
] as const;

/** Parses a pinned key: `<type> <base64> [comment]`. */
export function parseHostKey(text: string): HostKey {
  const [type = "", body = ""] = text.trim().split(/\s+/);
  return { type, body };
}

/** Formats a key for `hostKey`. */
export function formatHostKey({ type, body }: HostKey): string {
  return `${type} ${body}`;
}

export function sameKey(left: HostKey, right: HostKey): boolean {
  return left.type === right.type && left.body === right.body;
}

/** The fingerprint as `ssh-keygen -l` shows it: `SHA256:…`. */
export function fingerprint({ body }: HostKey): string {
  const digest = createHash("sha256").update(Buffer.from(body, "base64")).digest("base64");
  return `SHA256:${digest.replace(/=+$/, "")}`;
}

/** Parses the output of ssh-keyscan; preferred key type first. */
export function parseKeyscan(output: string): HostKey[] {
  return output
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => parseHostKey(line.replace(/^\S+\s+/, "")))
    .filter(({ type }) => rank(type) >= 0)
    .sort((left, right) => rank(left.type) - rank(right.type));
}

function rank(type: string): number {
  return keyTypes.findIndex((known) => known === type);
}

/**
 * Scans the SSH host keys of a host.
 *
 * @returns the keys, preferred first; empty if the host does not answer within 5 seconds.
 * @throws Error if ssh-keyscan is not installed.
 */
export async function scanHost({ address, port }: SshAddress): Promise<HostKey[]> {
  const args = ["-T", "5", "-p", String(port), "-t", "ed25519,ecdsa", address];
  return parseKeyscan((await run("ssh-keyscan", args)).stdout);
}
