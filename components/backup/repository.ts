import type { Destination } from "./destination";

/** A restic repository, and what a pod needs to access it. */
export interface Repository {
  /** `RESTIC_REPOSITORY`. */
  readonly location: string;
  /** A second repository that gets the same. */
  readonly mirror?: string | undefined;
  /** Additional environment variables. */
  readonly environment: Readonly<Record<string, string>>;
  /** Environment variables that are set from keys of the Secret. */
  readonly secretVariables: Readonly<Record<string, string>>;
  /** NFS export to mount into the pod; `location` is then its mount path. */
  readonly nfs: { readonly server: string; readonly path: string } | undefined;
  /** ssh configuration with the host aliases `copies` and `copies-2`. */
  readonly ssh: { readonly config: string; readonly knownHosts: string } | undefined;
  /** TCP ports of the destination. None for NFS, because the node mounts it. */
  readonly ports: readonly number[];
}

/** Keys of the Secret with the repository's credentials, except its password. */
export const secretKeys = {
  formerPasswords: "former",
  s3AccessKey: "s3-access-key",
  s3SecretKey: "s3-secret-key",
  sshKey: "ssh-key",
} as const;

/**
 * Key of the Secret for the password of a generation. A key's value never changes, so that a job
 * started before a rotation still finds its password.
 */
export function passwordKey(generation: number): string {
  return generation === 1 ? "password" : `password-${String(generation)}`;
}

/** Mount path of the repository's passwords and the SSH key. */
export const secretsPath = "/secrets";

/** Mount path of the NFS export. */
export const exportPath = "/repository";

/** Home directory of the pod's user, where ssh looks for its configuration. */
export const homePath = "/home/backup";

const nothing = { environment: {}, secretVariables: {}, nfs: undefined, ssh: undefined };

/** Each cluster has its own repository below the configured destination. */
const folderOf = (cluster: string): string => `app-configs/${cluster}`;

type SshDestination = Extract<Destination, { kind: "ssh" }>;

function sshConfig({ host, port, user }: SshDestination, alias: string): string {
  return [
    `Host ${alias}`,
    `  HostName ${host}`,
    `  Port ${String(port)}`,
    `  User ${user}`,
    `  IdentityFile ${secretsPath}/${secretKeys.sshKey}`,
    "  IdentitiesOnly yes",
    "  BatchMode yes",
    "  StrictHostKeyChecking yes",
    `  UserKnownHostsFile ${homePath}/.ssh/known_hosts`,
    `  HostKeyAlias ${alias}`,
    "  ConnectTimeout 15",
    "  ServerAliveInterval 20",
    "",
  ].join("\n");
}

/**
 * The restic repository at a destination. Two are for hosts of the cluster: each gets all copies, so
 * that the loss of one never takes an app's data together with its copy.
 *
 * @see https://restic.readthedocs.io/en/stable/030_preparing_a_new_repo.html
 */
export function repositoryAt(
  [destination, ...more]: readonly Destination[],
  cluster: string,
): Repository {
  if (destination === undefined) throw new Error("there is no destination for backups");
  const folder = folderOf(cluster);
  switch (destination.kind) {
    case "s3": {
      const { endpoint, bucket, prefix, region, pathStyle } = destination;
      const { port, protocol } = new URL(endpoint);
      const path = [bucket, ...(prefix === undefined ? [] : [prefix]), folder].join("/");
      return {
        ...nothing,
        location: `s3:${endpoint.replace(/\/+$/, "")}/${path}`,
        environment: { AWS_DEFAULT_REGION: region, BUCKET_LOOKUP: pathStyle ? "path" : "dns" },
        secretVariables: {
          AWS_ACCESS_KEY_ID: secretKeys.s3AccessKey,
          AWS_SECRET_ACCESS_KEY: secretKeys.s3SecretKey,
        },
        ports: [port === "" ? (protocol === "http:" ? 80 : 443) : Number(port)],
      };
    }
    case "nfs": {
      const { server, path } = destination;
      const nfs = { server, path };
      return { ...nothing, location: `${exportPath}/${folder}`, nfs, ports: [] };
    }
    case "ssh": {
      const all = [destination, ...more.filter((one) => one.kind === "ssh")].map((one, index) => {
        const alias = index === 0 ? "copies" : `copies-${String(index + 1)}`;
        const key = one.hostKey.trim().split(/\s+/).slice(0, 2).join(" ");
        return {
          location: `sftp:${alias}:${one.path}/${folder}`,
          config: sshConfig(one, alias),
          knownHosts: `${alias} ${key}\n`,
        };
      });
      const joined = (part: "config" | "knownHosts") => all.map((one) => one[part]).join("");
      return {
        ...nothing,
        location: all[0]?.location ?? "",
        mirror: all[1]?.location,
        ssh: { config: joined("config"), knownHosts: joined("knownHosts") },
        ports: [...new Set([destination, ...more].map((one) => ("port" in one ? one.port : 22)))],
      };
    }
  }
}
