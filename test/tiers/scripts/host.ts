import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import {
  renderInstall,
  renderTransient,
  shellQuote,
  transientInput,
} from "../../../components/remote/render";
import { scriptBundle, scriptDirectory, type ScriptName } from "../../../components/remote/scripts";
import { withFolder } from "../../support/folders";
import { type Finished, succeeded } from "../support/finish";
import { debianRoot } from "./debian";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/**
 * A throw-away Debian named pi-1, at 192.0.2.11 on a network of its own, with Bramble's scripts
 * installed. All programs are Debian's but those in `stand-ins/`.
 */
export class Host {
  constructor(readonly pid: string) {}

  /** Runs shell as root, whatever its code. What it leaves in the background must close its output. */
  try(command: string, input = ""): Finished {
    const { status, stdout, stderr, error } = spawnSync(
      "nsenter",
      [
        ...["--target", this.pid, "--mount", "--pid", "--uts", "--net", "--ipc", "--cgroup"],
        ...["setpriv", "--bounding-set=-sys_module,-sys_time,-sys_rawio,-sys_boot,-syslog,-mknod"],
        ...["bash", "-ec", `umask 022; ${command}`],
      ],
      {
        input,
        encoding: "utf8",
        env: {
          PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          HOME: "/root",
          // kubectl and etcdctl spend much of their short lives collecting garbage.
          GOGC: "800",
        },
        // Mocha cannot end a call that hangs.
        timeout: 120_000,
      },
    );
    if (status === null && error !== undefined) throw error;
    return { code: status ?? 255, stdout, stderr };
  }

  /** Runs shell as root, which must succeed, and returns its output. */
  sh(command: string, input = ""): string {
    return succeeded(this.try(command, input), command);
  }

  /** Runs an installed script, whatever its code. */
  script(name: ScriptName, args: readonly string[] = [], input = ""): Finished {
    return this.try([`${scriptDirectory}/${name}`, ...args].map(shellQuote).join(" "), input);
  }

  /** Runs a script of `operations/` as the CLI does, with more files beside it. */
  operate(path: string, args: readonly string[], input = "", files = {}): Finished {
    const name = basename(path);
    const script = readFileSync(join(projectDirectory, "operations", path), "utf8");
    const bundle = scriptBundle({ ...files, [name]: script, [transientInput]: input });
    return this.try(renderTransient("root", name, args), bundle);
  }

  read(path: string): string {
    return this.sh(`cat ${shellQuote(path)}`);
  }

  exists(path: string): boolean {
    return this.try(`test -e ${shellQuote(path)}`).code === 0;
  }

  write(path: string, text: string, mode = "644"): void {
    const file = shellQuote(path);
    this.sh(`mkdir -p "$(dirname ${file})"; cat >${file}; chmod ${mode} ${file}`, text);
  }

  /** Puts a piece of shell in the place of a program, by name or path. {@link calls} has its calls. */
  standIn(program: string, body = ""): void {
    const path = program.startsWith("/") ? program : `/usr/local/sbin/${program}`;
    const note = 'echo "${0##*/} $*" >>/run/stand-in/calls';
    this.write(path, `#!/bin/bash\n${note}\n${body}\n`, "755");
  }

  /** The command lines with which stand-ins were called since the last look. */
  calls(): string[] {
    return this.sh("cat /run/stand-in/calls; : >/run/stand-in/calls").split("\n").slice(0, -1);
  }
}

/**
 * Boots a host without Bramble's scripts.
 *
 * @param images its two disks. Default: it has only memory.
 * @param beside a host whose network it shares.
 */
export async function bootHost(folder: string, images: readonly string[] = [], beside?: Host) {
  const namespaces = ["--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child"];
  const unshare = beside
    ? ["nsenter", "--target", beside.pid, "--net", "unshare"]
    : ["unshare", "--net"];
  const boot = [join(__dirname, "boot.sh"), await debianRoot(), folder, ...images];
  const [file = "", ...args] = [...unshare, ...namespaces, ...boot];
  const first = spawn(file, args, { stdio: ["pipe", "pipe", "pipe"] });
  const ended = once(first, "close");
  const said = text(first.stderr);
  const pid = await new Promise<string>((resolve, reject) => {
    createInterface(first.stdout).once("line", resolve);
    void said.then((reason) => {
      reject(new Error(`the throw-away host does not start: ${reason}`));
    });
  });
  const end = async () => {
    first.stdin.end();
    await ended;
  };
  return { host: new Host(pid), end };
}

export const installScripts = (host: Host) =>
  host.sh(renderInstall("root", "pi-1"), scriptBundle());

/** A test's body that gets a new host, of which nothing is left afterwards. */
export function onHost(test: (host: Host) => void | Promise<void>): () => Promise<void> {
  return () =>
    withFolder(async (folder) => {
      const { host, end } = await bootHost(folder);
      try {
        installScripts(host);
        await test(host);
      } finally {
        await end();
      }
    });
}
