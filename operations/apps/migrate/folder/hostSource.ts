import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { ssh } from "../../../../components/remote/openSsh";
import { shellQuote, withSudoPassword } from "../../../../components/remote/render";
import { type Finished, run } from "../../../../components/shared/run";
import { sshTarget } from "../../../lib/ssh/options";
import { type HostAccess, missingHostKey, sudoPassword } from "../../../lib/ssh/run";
import { quoted, sshTo } from "../oldHost";
import { noFolder, notData, type Source } from "./source";

/** Runs a command on a host. */
export type Shell = (command: string, input: Buffer, output: PassThrough) => Promise<Finished>;

/** A host of the stack is reached as by all commands, and any other as by the user's own ssh. */
export function shellOn(access: HostAccess, name: string): Shell {
  const { config, identity } = access;
  const host = config.hosts.find((one) => [one.name, one.address].includes(name));
  return async (command, input, output) => {
    const asRootIfAllowed = `if sudo -n true 2>/dev/null; then sudo -n ${command}; else ${command}; fi`;
    if (host === undefined) {
      const [program = "", ...args] = sshTo(name, asRootIfAllowed);
      return run(program, ["-o", "ServerAliveInterval=15", ...args], { input, output });
    }
    const untrusted = missingHostKey(config, host);
    if (untrusted !== undefined) throw new Error(untrusted);
    const target = sshTarget(config, host);
    const password = await sudoPassword(access, host.name, target.user);
    if (password === undefined) return ssh(target, [asRootIfAllowed], { identity, input, output });
    return ssh(target, [withSudoPassword(`sudo -n ${command}`, { name, user: target.user })], {
      identity,
      input: Buffer.concat([Buffer.from(`${password}\n`), input]),
      output,
    });
  };
}

const fields = "%m\\0%s\\0%T@\\0%l\\0%P\\0";

const listing = `find . -mindepth 1 ${notData.map((one) => `-path './${one}' -prune -o`).join(" ")} \\
  \\( -type f ! -readable -o -type d ! \\( -readable -executable \\) \\) -printf '?${fields}' -prune -o -printf '%y${fields}'`;

/**
 * tar cannot begin in the middle of a file, and fills what it cannot read with zeros. Every Debian
 * and Ubuntu has Perl. The alarm ends the wait for a mount that hangs.
 */
const printRanges = `$/ = "\\0"; $| = 1;
while (<STDIN>) {
  my ($start, $left, $name) = /^(\\d+) (\\d+) (.*)\\0/s or die "the connection broke off\\n";
  open(FILE, "<", "./$name") && sysseek(FILE, $start, 0) or die "$name cannot be read: $!\\n";
  while ($left > 0) {
    alarm 1200;
    my $count = sysread(FILE, my $part, $left < 1 << 20 ? $left : 1 << 20);
    $count or die "$name cannot be read: ", defined $count ? "it has become shorter" : $!, "\\n";
    print $part or die "$!\\n";
    $left -= $count;
  }
}`;

/** A login script may print a greeting, which must not be taken for data. */
const beginning = "bramble-folder-begins";

export function hostSource(shell: Shell, host: string, folder: string): Source {
  const name = `${host}:${folder}`;
  const path = folder.startsWith("/") ? folder : `./${folder.replace(/^~(\/|$)/, "")}`;

  async function* outputOf(command: string, lines: readonly string[] = []) {
    const script = `export LC_ALL=C; [ -d "$0" ] || { echo ${shellQuote(noFolder)} >&2; exit 1; }
cd "$0" && printf ${beginning} && ${command}`;
    const output = new PassThrough();
    const input = Buffer.from(lines.map((line) => `${line}\0`).join(""), "latin1");
    const ended = shell(quoted(["sh", "-c", script, path]), input, output);
    ended.catch(() => output.end());
    let greeting: Buffer | undefined = Buffer.alloc(0);
    for await (const part of output as AsyncIterable<Buffer>) {
      if (greeting === undefined) yield part;
      else if ((greeting = Buffer.concat([greeting, part])).includes(beginning)) {
        yield greeting.subarray(greeting.indexOf(beginning) + beginning.length);
        greeting = undefined;
      }
    }
    const { code, stderr } = await ended;
    const reason = stderr.split(/\r?\n/).findLast(Boolean) ?? "the connection broke off";
    if (code !== 0) throw new Error(`${name}: ${reason}`);
  }
  const textOf = async (command: string, lines?: readonly string[]) =>
    (await buffer(outputOf(command, lines))).toString("latin1");

  return {
    name,
    async list() {
      const rows = (await textOf(listing)).matchAll(/(.)(\d+)\0(\d+)\0(.*?)\0(.*?)\0(.*?)\0/gs);
      return Array.from(rows, ([, type = "", mode = "", size, time, link = "", path = ""]) => ({
        path,
        type,
        mode: parseInt(mode, 8) & 0o777,
        size: type === "f" ? Number(size) : 0,
        time: Math.floor(Number(time) * 1000),
        link,
      }));
    },
    async sums(paths) {
      const names = paths.map((one) => `./${one}`);
      const lines = (await textOf("xargs -0r sha256sum --zero", names)).split("\0");
      return lines.slice(0, -1).map((line) => line.slice(0, 64));
    },
    read: (ranges) =>
      outputOf(
        `perl -e ${shellQuote(printRanges)}`,
        ranges.map((one) => `${one.start} ${one.size - one.start} ${one.path}`),
      ),
  };
}
