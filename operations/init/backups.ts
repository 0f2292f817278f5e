import { z } from "zod";
import { type DestinationConfig, destinationFields } from "../../config/sections/destination";
import type { Config } from "../../config/schema";
import { inShortLines, type StackEdits } from "../lib/stackFile/edit";
import type { Ask } from "./stackText";

const forms =
  "server:/path for NFS, https://endpoint/bucket [region] for S3, sftp://user@host/path ssh-ed25519 AAAA… (its host key) for SSH, or later";

/** Converts an answer to the settings of a destination; undefined if it has none of the `forms`. */
function settingsOf(answer: string): object | undefined {
  const [place = "", ...words] = answer.trim().split(/\s+/);
  const [, server, path] = /^(?!https?:|sftp:)([^:@]+):(\/(?!\/).*)$/.exec(answer.trim()) ?? [];
  if (server !== undefined) return { nfs: { server, path } };
  if (!URL.canParse(place)) return undefined;
  const { protocol, origin, username, password, hostname, port, pathname, search, hash } = new URL(
    place,
  );
  if (password + search + hash !== "") return undefined;
  if (protocol === "sftp:" && username !== "" && words.length >= 2) {
    const ssh = { host: hostname, user: username, path: pathname };
    const hostKey = words.slice(0, 2).join(" ");
    return { ssh: { ...ssh, port: port === "" ? undefined : Number(port), hostKey } };
  }
  const [bucket, ...folders] = pathname.split("/").filter(Boolean);
  if (!/^https?:$/.test(protocol) || username !== "" || !bucket || words.length > 1)
    return undefined;
  // AWS, Backblaze and others have the region in the name of the endpoint.
  const [region = /^s3\.([a-z]+-[a-z\d-]+)\.[^.]+\./.exec(hostname)?.[1]] = words;
  return { s3: { endpoint: origin, bucket, region, prefix: folders.join("/") || undefined } };
}

/**
 * Parses a destination from one line of text; null for `later`. Errors do not quote the line,
 * because it may contain a password.
 */
export const backupPlace = z
  .string()
  .transform((answer, context): unknown => {
    if (/^(later|none)$/.test(answer)) return null;
    const settings = settingsOf(answer);
    if (settings === undefined) context.addIssue(`write ${forms}`);
    return settings;
  })
  .pipe(z.strictObject(destinationFields).nullable());

/** Asks where backups go. The default is the stack's NAS, unless that is one of its own hosts. */
export function askForBackups(ask: Ask, { storage: { nfs }, hosts }: Config) {
  const nas = `${nfs?.server ?? ""}:${nfs?.path ?? ""}`;
  const isOwn = hosts.some(({ name, address }) => nfs?.server === name || nfs?.server === address);
  const fallback = !isOwn && backupPlace.safeParse(nas).success ? nas : "later";
  return ask(`Where backups go (${forms})`, fallback, backupPlace);
}

/** The key of the stack file that has the destination of all backups. */
export const backupKey = ({ cluster }: Config): string =>
  cluster.source === "existing" ? "ops.appBackups" : "k3s.snapshots.offHost";

export const backupEdits = (config: Config, place: DestinationConfig): StackEdits =>
  Object.fromEntries(
    Object.entries(place).map(([kind, settings]) => [
      `${backupKey(config)}.${kind}`,
      inShortLines(settings),
    ]),
  );

/** Describes what the user still has to do before backups can reach a destination. */
export function backupNote({ media }: Config, { nfs, s3 }: DestinationConfig): string {
  if (nfs !== undefined)
    return `Backups go to ${nfs.server}:${nfs.path}: let group ${String(media.pgid)} write there.\n`;
  const secrets = s3
    ? ["snapshotS3AccessKey", "snapshotS3SecretKey"]
    : ["snapshotSshKey < ~/.ssh/bramble-copies"];
  const commands = secrets.map((one) => `  pulumi config set --secret ${one}\n`).join("");
  return `The backups need ${s3 ? "the keys of the bucket" : "a private key that may log in there"}. After the steps below, run:\n${commands}`;
}
