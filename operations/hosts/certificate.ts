import { randomInt } from "node:crypto";
import { copyFileSync, existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { logEvent, operatorName } from "../lib/records/records";
import { outputOf } from "../../components/shared/run";
import { readStackConfig } from "../lib/stackFile/read";
import { readSecretOutput } from "../lib/secrets/read";
import { withPrivateFolder } from "../../components/remote/privateFolder";
import { fingerprint, parseHostKey } from "../lib/ssh/hostKeys";
import type { StackTarget } from "../lib/pulumi/stackTarget";

export interface CertificateRequest extends Pick<StackTarget, "stack" | "directory"> {
  /** Private key of the SSH CA in OpenSSH format. Secret. */
  readonly authority: string;
  /** Path of the public key to sign. The certificate is written next to it. */
  readonly publicKey: string;
  readonly hours: number;
  /** Users that the certificate can log in as. */
  readonly principals: readonly string[];
}

export interface Certificate {
  /** Path of the certificate, next to the key, where ssh finds it. */
  readonly file: string;
  readonly serial: string;
  readonly until: Date;
}

/**
 * Signs a short-lived certificate for a public key and records it. The private key
 * of the CA is in a temporary file with mode 0600 only while signing.
 *
 * @throws Error with one line if the public key does not exist or ssh-keygen fails.
 */
export async function issueCertificate(request: CertificateRequest): Promise<Certificate> {
  const { stack, authority, publicKey, hours, principals } = request;
  if (!existsSync(publicKey)) {
    throw new Error(
      `no ${publicKey}: make a key with ssh-keygen -t ed25519, or name one with --public-key`,
    );
  }
  const serial = String(randomInt(1, 2 ** 47));
  const now = new Date();
  const until = new Date(Math.floor(now.getTime() / 1000) * 1000 + hours * 3_600_000);
  return withPrivateFolder(async (folder) => {
    const authorityFile = join(folder, "authority");
    const copy = join(folder, "key.pub");
    writeFileSync(authorityFile, `${authority.trimEnd()}\n`, { mode: 0o600 });
    copyFileSync(publicKey, copy);
    const identity = `${stack}:${operatorName()}`;
    const words = [
      ...["-q", "-s", authorityFile, "-I", identity, "-n", principals.join(",")],
      // Allow for clock skew, especially on a host that has just booted.
      ...["-V", `-5m:+${String(hours)}h`, "-z", serial, copy],
    ];
    await outputOf("ssh-keygen", words);
    // A rename fails across file systems. Copy next to the target first, then rename atomically.
    const file = `${publicKey.replace(/\.pub$/, "")}-cert.pub`;
    copyFileSync(join(folder, "key-cert.pub"), `${file}.new`);
    renameSync(`${file}.new`, file);
    const key = fingerprint(parseHostKey(readFileSync(publicKey, "utf8")));
    const granted = { to: "hosts", name: key, as: principals.join(", "), serial } as const;
    logEvent(request, { type: "access", ...granted, until: until.toISOString() }, now);
    return { file, serial, until };
  });
}

/**
 * Signs the operator's public key with the stack's SSH CA, and prints the path of the certificate.
 */
export async function signKey(
  options: StackTarget & {
    /** Lifetime in hours. Default and maximum: `ssh.userCa.hours`. */
    readonly hours?: number;
    readonly publicKey?: string;
  },
): Promise<number> {
  const { stack, directory, print } = options;
  const { publicKey = join(homedir(), ".ssh", "id_ed25519.pub") } = options;
  const { ssh } = readStackConfig(stack, directory);
  const most = ssh.userCa.hours;
  const { hours = most } = options;
  if (!ssh.userCa.enabled) {
    throw new Error(`stack ${stack} has no SSH authority: set ssh.userCa.enabled, then pulumi up`);
  }
  if (!Number.isInteger(hours) || hours < 1 || hours > most) {
    throw new Error(`--hours: use a whole number from 1 to ${String(most)} (ssh.userCa.hours)`);
  }
  const reason = `to sign an SSH certificate for ${String(hours)} h`;
  const { file, serial, until } = await issueCertificate({
    stack,
    directory,
    authority: await readSecretOutput("sshAuthority", { stack, directory, reason }),
    hours,
    publicKey: resolve(publicKey),
    principals: ssh.userCa.principals.length > 0 ? ssh.userCa.principals : [ssh.user],
  });
  print(`${file}: serial ${serial}, valid until ${until.toISOString()}\n`);
  return 0;
}
