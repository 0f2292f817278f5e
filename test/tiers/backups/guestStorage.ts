// The volumes and destinations of the NFS guest, set up as a cluster and its owner would.
import { mkdirSync, mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Place } from "../../../components/backup/destination";
import { secretKeys } from "../../../components/backup/repository";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { machineAddress, type NfsGuest } from "../support/nfs";
import type { Seaweed } from "../support/seaweed";
import { password } from "./guestJobs";
import { writeQuickKey } from "./quickKey";

const mountNfs = "mount -t nfs -o nfsvers=4.1,hard 127.0.0.1:";

/** Everybody becomes the account that owns the share, as with "map all users to admin" on a NAS. */
const allSquash = "all_squash,anonuid=1024,anongid=100";

let count = 0;
const newName = () => `storage-${++count}`;

/** Runs nfs-export.sh. A STAND-IN for systemctl restarts mountd, and says yes to all else. */
export function exportAsBramble(guest: NfsGuest, FOLDER = "/srv/own"): void {
  const SYSTEMCTL = `#!/bin/sh
    [ "$*" = "restart nfs-mountd.service" ] || exit 0
    read -r pid </run/mountd.pid; kill $pid
    rpc.mountd -F -N 3 >/dev/null 2>&1 9>&- & echo $! >/run/mountd.pid`;
  guest.sh(
    `cd /usr/local/sbin; echo "$SYSTEMCTL" >systemctl; chmod 755 systemctl
    cp "$FROM"/{remote/scripts/lib.sh,host/scripts/{disks,nfs-export}.sh} .
    bash nfs-export.sh converge --path "$FOLDER" --clients 127.0.0.1`,
    { SYSTEMCTL, FOLDER, FROM: join(projectDirectory, "components") },
  );
}

export type VolumeKind = "a local disk" | "Bramble's export" | "root_squash" | "all_squash";

/** Mounts a new volume at /backup/config, and returns its folder on the server's disk. */
export function mountVolume(guest: NfsGuest, kind: VolumeKind, fsGroup: number): string {
  const folder = `/srv/${kind === "Bramble's export" ? "own/" : ""}${newName()}`;
  if (kind.endsWith("squash")) guest.export(folder, kind === "all_squash" ? allSquash : kind);
  const rights = {
    "a local disk": "-m 777",
    // The driver makes the folder as root, and the kubelet opens it to fsGroup.
    "Bramble's export": `-g ${fsGroup} -m 2775`,
    // Here the kubelet cannot, so the owner of the NAS has opened it to all.
    root_squash: "-o 65534 -g 65534 -m 777",
    all_squash: "-o 1024 -g 100 -m 755",
  }[kind];
  guest.sh(`install -d ${rights} ${folder}
    ${kind === "a local disk" ? "mount --bind " : mountNfs}${folder} /backup/config`);
  return folder;
}

/** A destination, and what a test does to it on the server's side. */
export interface Store {
  readonly places: readonly Place[];
  /** Takes the master key of each repository. */
  quicken(masterKeys: readonly string[]): void;
  packs(): string[];
  /** Lets no job read these packs, until the returned function is called. */
  withhold(packs: readonly string[]): () => void;
}

function quickKeyFile(guest: NfsGuest, masterKey: string) {
  const folder = mkdtempSync(join(guest.shared, "key-"));
  mkdirSync(join(folder, "keys"));
  writeQuickKey(folder, password, masterKey);
  const [name = ""] = readdirSync(join(folder, "keys"));
  return { name, file: join(folder, "keys", name) };
}

function inFolders(guest: NfsGuest, places: readonly Exclude<Place, { kind: "s3" }>[]): Store {
  const folders = places.map(({ path }) => `${path}/app-configs/home`);
  return {
    places,
    quicken(masterKeys) {
      for (const [index, folder] of folders.entries()) {
        const { name, file } = quickKeyFile(guest, masterKeys[index] ?? "");
        // The key keeps its owner and mode. A new mount forgets the old name.
        guest.sh(`cd ${folder}/keys; mv * ${name}; cat ${file} >${name}`);
      }
      for (const { kind, path } of places)
        if (kind === "nfs") guest.sh(`umount /repository; ${mountNfs}${path} /repository`);
    },
    packs: () => guest.sh(`find ${folders.join(" ")} -path '*/data/*' -type f`).split("\n"),
    withhold(packs) {
      const each = (commands: string) =>
        guest.sh(`for f in ${packs.join(" ")}; do ${commands}; done`);
      each("cp $f /srv/${f##*/}; : >$f");
      return () => each("cat /srv/${f##*/} >$f");
    },
  };
}

/** Starts an sshd with an account that has only SFTP, as the manual advises. */
export function startSshd(guest: NfsGuest): void {
  guest.sh(`mkdir /srv/ssh; cd /srv/ssh; /opt/conda/bin/ssh-keygen -qt ed25519 -N '' -f host
    printf '%s\\n' 'sshd:*:2001:2001::/:/bin/false' 'copies:*:2000:2000::/:/bin/sh' >>/etc/passwd
    echo "restrict,command=\\"internal-sftp\\" $(</secrets/${secretKeys.sshKey}.pub)" >keys
    printf '%s\\n' 'ListenAddress 127.0.0.1' 'AuthorizedKeysFile /srv/ssh/keys' \\
      'Subsystem sftp internal-sftp' 'KexAlgorithms curve25519-sha256' >config
    sshd -r -f config -h /srv/ssh/host`);
}

/** A folder on each of these hosts of the cluster; `undefined` is a machine outside it. */
export function bySsh(guest: NfsGuest, hostNames: readonly (string | undefined)[]): Store {
  const places = hostNames.map((hostName) => {
    const path = `/srv/${newName()}`;
    const hostKey = guest.sh(`install -d -o 2000 -m 700 ${path}; cat /srv/ssh/host.pub`);
    const place = {
      kind: "ssh",
      host: "127.0.0.1",
      port: 22,
      user: "copies",
      path,
      hostKey,
    } as const;
    return hostName === undefined ? place : { ...place, hostName };
  });
  return inFolders(guest, places);
}

/** Mounts a new export at /repository. With `root_squash`, the group `media.pgid` may write to it. */
export function byNfs(guest: NfsGuest, squash: "root_squash" | "all_squash"): Store {
  const path = `/srv/${newName()}`;
  guest.export(path, squash === "all_squash" ? allSquash : squash);
  const rights = squash === "all_squash" ? "-o 1024 -g 100 -m 755" : "-g 1000 -m 775";
  guest.sh(`install -d ${rights} ${path}; ${mountNfs}${path} /repository`);
  return inFolders(guest, [{ kind: "nfs", server: "127.0.0.1", path }]);
}

export function inBucket(guest: NfsGuest, server: Seaweed): Store {
  const bucket = newName();
  server.request("PUT", bucket);
  const endpoint = server.endpoint.replace("127.0.0.1", machineAddress);
  const below = (part: string) => server.objects(bucket).filter((one) => one.includes(`/${part}/`));
  return {
    places: [{ kind: "s3", endpoint, bucket, region: "us-east-1", pathStyle: true }],
    quicken([masterKey = ""]) {
      const { name, file } = quickKeyFile(guest, masterKey);
      for (const key of below("keys")) server.request("DELETE", `${bucket}/${key}`);
      server.request("PUT", `${bucket}/app-configs/home/keys/${name}`, "-T", file);
    },
    packs: () => below("data"),
    withhold(packs) {
      server.answer([new RegExp(packs.join("|")), 403]);
      return () => {
        server.answer();
      };
    },
  };
}
