import { parseDocument, stringify } from "yaml";

/** Systems that read cloud-init's files from the card; `debian`: Debian's cloud images. */
export type CardSystem = "raspberry-pi-os" | "ubuntu" | "debian";

/** The volume on which Debian's cloud images look for the files. */
export const debianVolume = "CIDATA";

/** What the first boot of a host sets up. */
export interface CardSettings {
  readonly system: CardSystem;
  readonly name: string;
  readonly user: string;
  /** Public keys that may log in as the user. */
  readonly authorizedKeys: readonly string[];
  /** Address with prefix length, such as `10.69.1.11/24`. */
  readonly address: string;
  readonly gateway: string;
  readonly nameservers: readonly string[];
  /** The host's own SSH key. The private half is secret: write it to the card only. */
  readonly hostKey: { readonly private: string; readonly public: string };
  /**
   * cloud-init's `instance-id`. It must be new: cloud-init sets a host up again only when it
   * changes.
   */
  readonly instance: string;
}

const removeHostKey = "/^ssh_keys:/,$d";

/**
 * The commands that end the first boot. They remove the private host key from the card. To survive
 * a power cut, they sync before the edit, so that the host has stored its key, and after it, so
 * that FAT is not left with an empty file.
 */
function lastCommands(system: CardSystem): string[][] {
  if (system === "debian") {
    const file = "/mnt/user-data";
    const script = `sync; mount LABEL=${debianVolume} /mnt && sed -i '${removeHostKey}' ${file}; umount /mnt`;
    return [["sh", "-c", script]];
  }
  const remove = ["sh", "-c", `sync; sed -i '${removeHostKey}' /boot/firmware/user-data; sync`];
  if (system === "ubuntu") return [remove];
  return [
    // The first boot of Raspberry Pi OS generates host keys too, possibly after cloud-init has
    // written the pinned key. So write that key again, and only then start sshd.
    ["cloud-init", "single", "--name", "ssh", "--frequency", "always"],
    ["systemctl", "enable", "--now", "ssh"],
    remove,
  ];
}

/** Renders cloud-init's files, by name. */
export function cardFiles(card: CardSettings): Readonly<Record<string, string>> {
  const { system, name, user, hostKey } = card;
  // cloud-init reads YAML 1.1, where `on` is a boolean.
  const yaml = (value: unknown) => stringify(value, { lineWidth: 0, compat: "yaml-1.1" });
  const userData = {
    hostname: name,
    // Without an entry for its name, sudo waits for DNS.
    manage_etc_hosts: "localhost",
    users: [
      {
        name: user,
        shell: "/bin/bash",
        sudo: "ALL=(ALL) NOPASSWD:ALL",
        lock_passwd: true,
        ssh_authorized_keys: card.authorizedKeys,
      },
    ],
    runcmd: lastCommands(system),
    // The last key, because the first boot deletes the file from here on.
    ssh_keys: { ed25519_private: hostKey.private, ed25519_public: hostKey.public },
  };
  const port = {
    dhcp4: false,
    addresses: [card.address],
    routes: [{ to: "0.0.0.0/0", via: card.gateway }],
    nameservers: { addresses: card.nameservers },
  };
  // NetworkManager, on Raspberry Pi OS, wants a name; elsewhere names depend on the hardware.
  const ethernets =
    system === "raspberry-pi-os" ? { eth0: port } : { wired: { match: { name: "e*" }, ...port } };
  return {
    "user-data": `#cloud-config\n${yaml(userData)}`,
    "network-config": yaml({ network: { version: 2, ethernets } }),
    "meta-data": yaml({ "instance-id": card.instance }),
  };
}

/** Reads the host's name and public key from a card's `user-data`. A fresh image has neither. */
export function hostOnCard(userData: string) {
  const document = parseDocument(userData);
  const [name, hostKey] = [["hostname"], ["ssh_keys", "ed25519_public"]].map((path) => {
    const value = document.getIn(path);
    return typeof value === "string" ? value : undefined;
  });
  return { name, hostKey, hasBooted: hostKey === undefined && userData.includes(removeHostKey) };
}

/**
 * Turns on the memory cgroup in the text of `cmdline.txt`, which is one line. Drops the data source
 * that Raspberry Pi Imager names there: it would override `instance-id`.
 */
export function bootArguments(text: string): string {
  const kept = text.split(/\s+/).filter((word) => word !== "" && !word.startsWith("ds=nocloud"));
  return `${[...new Set([...kept, "cgroup_memory=1", "cgroup_enable=memory"])].join(" ")}\n`;
}
