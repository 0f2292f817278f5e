import { join } from "node:path";
import { cached, digestOf, folderFor } from "../../../lab/cache";
import { finish, succeeded } from "../support/finish";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/** The base of today's Raspberry Pi OS, unless `DEBIAN_SUITE` names another release. */
export const suite = process.env["DEBIAN_SUITE"] ?? "trixie";

const packages = [
  ...["systemd", "systemd-sysv", "dbus", "udev", "openssh-server", "sudo", "ca-certificates"],
  ...["curl", "openssl", "iptables", "iproute2", "procps", "kmod", "e2fsprogs"],
  ...["nfs-kernel-server", "nut-client", "nut-server", "unattended-upgrades"],
  ...["age", "rclone", "zstd", "jq", "etcd-server", "etcd-client", "ufw"],
  // What Ubuntu has in the place of GNU's coreutils and of sudo since 25.10.
  ...(suite === "trixie" ? ["rust-coreutils", "sudo-rs"] : []),
];

/** The folder with the Debian that all hosts start from. It is built once, in 2 minutes. */
export function debianRoot(): Promise<string> {
  const builder = join(projectDirectory, "lab", "hosts", "debian.sh");
  const options = [
    "--variant=minbase",
    `--include=${packages.join(",")}`,
    ...["doc", "man", "locale"].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
  ];
  return cached(folderFor(`scripts-${suite}`, [options, digestOf(builder)]), async (folder) => {
    const build = [builder, folder, "http://deb.debian.org", ...options];
    succeeded(await finish(build, "", { DEBIAN_SUITE: suite }), `building Debian ${suite}`);
  });
}
