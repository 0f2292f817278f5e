import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, join } from "node:path";
import { checksum } from "../../components/shared/checksum";
import { pinned } from "../../components/backup/destination";
import { formatAddress, parseRange } from "../../config/values/addresses";
import { areInCluster } from "../../config/rules/homeDns";
import type { Config, HostConfig } from "../../config/schema";
import { fingerprint, formatHostKey, parseHostKey } from "../lib/ssh/hostKeys";
import { isIn, type OwnNetwork, ownNetwork } from "../lib/ownNetwork";
import { withPrivateFolder } from "../../components/remote/privateFolder";
import { outputOf } from "../../components/shared/run";
import { hostNamed, projectName, readHostConfig, readStackFile } from "../lib/stackFile/read";
import { editStackFile } from "../lib/stackFile/edit";
import { renderTable } from "../lib/table";
import { typedWord } from "../lib/terminal";
import { readConfigSecret } from "../lib/secrets/read";
import { bootArguments, cardFiles, type CardSystem, debianVolume, hostOnCard } from "./cardFiles";
import { pinEdits } from "./pins";
import type { StackTarget } from "../lib/pulumi/stackTarget";

export interface CardOptions extends StackTarget {
  readonly host: string;
  readonly yes: boolean;
  /** Writes to a card that is not freshly flashed, too. */
  readonly overwrite?: boolean;
  /** Private key file. Its public key, `<file>.pub`, is authorized on the host too. */
  readonly identity?: string;
  /** Mounted volumes, one of which is the card. Default: those of this machine. */
  readonly volumes?: readonly string[];
  readonly findNetwork?: typeof ownNetwork;
  /** Asks the operator to type a word; true if it was typed. */
  readonly confirm?: typeof typedWord;
}

function entries(folder: string): string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** Returns the folders where macOS, Linux and WSL mount removable drives. */
function mountedVolumes(): string[] {
  const perUser = ["/media", "/run/media"].flatMap(entries);
  return ["/Volumes", "/media", "/mnt", ...perUser].flatMap(entries);
}

/** Recognises the boot partition of a card by its files. */
function systemOn(volume: string): CardSystem | undefined {
  if (basename(volume) === debianVolume) return "debian";
  if (!existsSync(join(volume, "config.txt"))) return undefined;
  if (existsSync(join(volume, "issue.txt"))) return "raspberry-pi-os";
  return existsSync(join(volume, "meta-data")) ? "ubuntu" : undefined;
}

/** The first image of Raspberry Pi OS that reads cloud-init's files. */
const firstImage = "2025-11-24";

function refuseOldImage(volume: string): void {
  const date = /\d{4}-\d\d-\d\d/.exec(readFileSync(join(volume, "issue.txt"), "utf8"))?.[0] ?? "";
  const isOld = date < firstImage;
  if (!isOld && existsSync(join(volume, "meta-data"))) return;
  const reason = isOld ? `is of ${date}, older than ${firstImage}` : "is Bookworm (Legacy)";
  throw new Error(
    `${volume}: this Raspberry Pi OS ${reason}, and ignores settings on the card: flash the current Raspberry Pi OS Lite (64-bit)`,
  );
}

function findCard(volumes: readonly string[]): { volume: string; system: CardSystem } {
  const cards = volumes.flatMap((volume) => {
    const system = systemOn(volume);
    return system === undefined ? [] : [{ volume, system }];
  });
  const [card, another] = cards;
  if (card === undefined) {
    throw new Error(
      `no card found: flash Raspberry Pi OS Lite (64-bit) or Ubuntu Server, take the card out and put it in again (Debian: a FAT volume named ${debianVolume}; WSL: mount it below /mnt)`,
    );
  }
  if (another !== undefined) {
    const found = cards.map(({ volume }) => volume).join(", ");
    throw new Error(`more than one card found: ${found}; leave only one in`);
  }
  if (card.system === "raspberry-pi-os") refuseOldImage(card.volume);
  return card;
}

/** Ubuntu 25.10 and newer keep the kernel's arguments in a folder of its own. */
const commandLines = ["cmdline.txt", "current/cmdline.txt"];

/**
 * The prefix of `instance-id` on the cards of this stack and folder. Host names and addresses
 * cannot tell cards apart, because other stacks use the same ones.
 */
const instancePrefix = ({ stack, directory }: StackTarget): string =>
  checksum({ stack, directory }).slice(0, 12);

/**
 * Describes what overwriting a card would destroy. Undefined if the card is freshly flashed, or was
 * written for this host and has not booted.
 *
 * @returns that description, and as `owner` the other host of the stack whose pinned key is on the
 * card.
 */
function formerUse(volume: string, { hosts }: Config, host: HostConfig, prefix: string) {
  const read = (file: string) =>
    existsSync(join(volume, file)) ? readFileSync(join(volume, file), "utf8") : "";
  const { name = "a host", hostKey, hasBooted } = hostOnCard(read("user-data"));
  // A host that was set up without `hosts card` is recognised by the `.before-bramble` copy that
  // prepare.sh leaves.
  if (hasBooted || commandLines.some((file) => read(`${file}.before-bramble`) !== ""))
    return { what: `${name} has booted from this card, and its data is still on it` };
  const owner = hosts.find((one) => one.hostKey && pinned(one.hostKey) === hostKey);
  if (hostKey !== undefined && owner === undefined && !read("meta-data").includes(prefix))
    return { what: `this is the card of ${name} of another stack or folder` };
  // Raspberry Pi Imager writes a host name but no key. Such a card is in use only if the stack has
  // a host of that name.
  const isWritten = hostKey !== undefined || hosts.some((one) => one.name === name);
  return isWritten && name !== host.name
    ? { what: `this is the card of ${name}`, owner: owner === host ? undefined : owner }
    : undefined;
}

/** The host's network: that of the stack file, else that of this machine if the host is on it. */
function networkOf(config: Config, host: HostConfig, own: OwnNetwork | undefined) {
  // The stack file describes the servers' site only.
  const network: Partial<Config["network"]> = host.site === undefined ? config.network : {};
  const shared = own && isIn(own.subnet, host.address) ? own : undefined;
  const { subnet = shared?.subnet ?? `${host.address}/24` } = network;
  const seen = shared && isIn(subnet, shared.gateway) ? shared.gateway : undefined;
  const first = formatAddress((parseRange(subnet)?.first ?? 0) + 1);
  const { gateway = seen ?? first, nameservers: given = [gateway] } = network;
  // A host needs DNS before the cluster runs, and asks three servers at most.
  const nameservers = areInCluster(config, given) ? [...given.slice(0, 2), gateway] : given;
  for (const address of [host.address, gateway]) {
    if (isIn(subnet, address)) continue;
    throw new Error(`${projectName}:network.subnet: ${address} is not in ${subnet}: correct one`);
  }
  const source = seen === undefined ? "assumed" : "as on this machine";
  const fix = host.site === undefined ? "set network.gateway" : "write the card at its site";
  const note = network.gateway === undefined ? ` (${source}; another one: ${fix})` : "";
  return { address: `${host.address}/${subnet.split("/")[1] ?? ""}`, gateway, nameservers, note };
}

/** Returns the public keys of the stack's `sshPrivateKey` and of the operator. */
async function authorizedKeys(options: CardOptions, folder: string): Promise<string[]> {
  const { stack, directory, identity } = options;
  const keys: string[] = [];
  if (`${projectName}:sshPrivateKey` in readStackFile(stack, {}, directory).config) {
    const reason = "to authorize its public key on a card";
    const secret = await readConfigSecret("sshPrivateKey", { stack, directory, reason });
    const file = join(folder, "login");
    writeFileSync(file, `${secret.trimEnd()}\n`, { mode: 0o600 });
    keys.push(await outputOf("ssh-keygen", ["-y", "-f", file]));
  }
  const file = `${identity ?? join(homedir(), ".ssh", "id_ed25519")}.pub`;
  if (existsSync(file)) {
    keys.push(readFileSync(file, "utf8"));
  } else if (identity !== undefined || keys.length === 0) {
    throw new Error(`no ${file}: make a key with ssh-keygen -t ed25519, or use --identity`);
  }
  return [...new Set(keys.map((key) => formatHostKey(parseHostKey(key))))];
}

async function newHostKey(name: string, folder: string) {
  const file = join(folder, "host");
  await outputOf("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", name, "-f", file]);
  const key = parseHostKey(readFileSync(`${file}.pub`, "utf8"));
  return { private: readFileSync(file, "utf8"), public: formatHostKey(key) };
}

/**
 * Writes what the first boot of a host needs to a freshly flashed card, and pins the host's new SSH
 * key in the stack file.
 *
 * @returns the exit code: 0 if the card was written.
 * @throws Error with one line if there is no suitable card, it is in use, or there is no key to authorize.
 */
export async function card(options: CardOptions): Promise<number> {
  const { stack, directory, yes, confirm = typedWord, print, volumes = mountedVolumes() } = options;
  const config = readHostConfig(stack, directory);
  const host = hostNamed(config, options.host, stack);
  const { name, user = config.ssh.user } = host;
  const { volume, system } = findCard(volumes);
  const former = formerUse(volume, config, host, instancePrefix(options));
  if (former !== undefined && options.overwrite !== true) {
    throw new Error(
      `${volume}: ${former.what}; no changes made: put in a freshly flashed card for ${name}, or add --overwrite`,
    );
  }
  const { findNetwork = ownNetwork } = options;
  const { note, ...network } = networkOf(config, host, await findNetwork());
  const { keys, hostKey } = await withPrivateFolder(async (folder) => ({
    keys: await authorizedKeys(options, folder),
    hostKey: await newHostKey(name, folder),
  }));
  const files = cardFiles({
    ...network,
    system,
    name,
    user,
    authorizedKeys: keys,
    hostKey,
    instance: `${instancePrefix(options)}-${randomUUID()}`,
  });
  const bootFiles = commandLines
    .filter((file) => existsSync(join(volume, file)))
    .map((file) => [file, bootArguments(readFileSync(join(volume, file), "utf8"))] as const);
  const all = [...bootFiles, ...Object.entries(files)];
  const shown = (key: string) => fingerprint(parseHostKey(key));
  const was = host.hostKey === undefined ? "" : `, replaces ${shown(host.hostKey)}`;
  print(
    renderTable([
      ["CARD", `${volume} (${system})`],
      ...(former ? [["OVERWRITES", former.what]] : []),
      ["FILES", all.map(([file]) => file).join(", ")],
      ["HOST", `${name}, ${network.address}`],
      ["ROUTER", `${network.gateway}${note}, DNS ${network.nameservers.join(", ")}`],
      ["USER", `${user}, sudo without a password, SSH key ${keys.map(shown).join(", ")}`],
      ["HOST KEY", `${shown(hostKey.public)} (new${was})`],
    ]),
  );
  if (!yes && !(await confirm("Write this to the card?", "yes"))) {
    print("\nNothing was written. Type yes, or use --yes.\n");
    return 1;
  }
  for (const [file, text] of all) writeFileSync(join(volume, file), text, { flush: true });
  editStackFile(stack, pinEdits(config, new Map([[name, hostKey.public]])), directory);
  const next =
    former?.owner ??
    config.hosts.find((one) => one.state === "present" && !one.hostKey && one !== host);
  print(`Written. Eject the card, put it into ${name} and switch it on.\n`);
  print(
    next
      ? `Next: the card of ${next.name}.\n`
      : "When all hosts are on: pulumi up (after a loss: bramble cluster restore --everything)\n",
  );
  return 0;
}
