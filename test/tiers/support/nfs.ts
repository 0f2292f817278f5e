// Linux's own NFS server and client. The machine's kernel may have neither, so both run in Debian's
// user-mode-linux, which is a plain process. It is slow at starting processes: boot it once for a file.
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { unpacked } from "../../../lab/shipped";

type Variables = Readonly<Record<string, string>>;

/** At this address, the guest reaches what listens on the machine's 127.0.0.1. */
export const machineAddress = "10.0.2.2";

/** Unpacks the guest's kernel and servers, once. */
export const installGuest = (): Promise<string> =>
  unpacked(
    "bookworm",
    ...["user-mode-linux", "nfs-kernel-server", "busybox-static", "e2fsprogs", "kmod"],
    ...["slirp4netns", "openssh-server"],
  );

const patienceMinutes = 10;

export const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

const textOf = (file: string) => (fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "");

/** The words to put before the guest's kernel, which cannot start a process by itself if the processor has AMX. */
function forThisProcessor(folder: string): string[] {
  if (!textOf("/proc/cpuinfo").includes(" amx_tile")) return [];
  const [source, library] = [
    join(__dirname, "nfs-guest-registers.c"),
    join(folder, "registers.so"),
  ];
  execFileSync("gcc", [
    "-std=c23",
    "-D_GNU_SOURCE",
    "-O2",
    "-shared",
    "-fPIC",
    "-o",
    library,
    source,
  ]);
  return ["env", `LD_PRELOAD=${library}`];
}

/**
 * The guest sees the machine's files as they were when it first looked, and keeps its changes to
 * itself. `/srv` and `/mnt` are empty, on ext4. Its NFS server is 127.0.0.1, with Debian's nfs.conf.
 */
export class NfsGuest {
  /** The folder that both sides can read and write, at the same path. */
  readonly shared = fs.mkdtempSync(join(tmpdir(), "bramble-nfs-"));
  private readonly console = join(this.shared, "console");
  private readonly processes: ChildProcess[] = [];

  static async boot(): Promise<NfsGuest> {
    assert.equal(process.arch, "x64", "user-mode-linux runs only on x86-64");
    const debian = await installGuest();
    const guest = new NfsGuest();
    try {
      guest.powerOn(debian);
    } catch (error) {
      await guest.stop();
      throw error;
    }
    return guest;
  }

  private powerOn(debian: string): void {
    const at = (name: string) => join(this.shared, name);
    for (const name of ["root", "calls"]) fs.mkdirSync(at(name));
    fs.writeFileSync(at("disk"), "");
    fs.truncateSync(at("disk"), 4 * 2 ** 30);
    const libraries = `${debian}/lib/x86_64-linux-gnu`;
    this.start(
      `${libraries}/ld-linux-x86-64.so.2`,
      ...["--library-path", `${libraries}:${debian}/usr/lib/x86_64-linux-gnu`],
      ...[`${debian}/usr/bin/slirp4netns`, "--disable-dns", "--target-type=bess", at("cable")],
    );
    this.waitFor("its network", () => fs.existsSync(at("cable")));
    // Each system call passes between two processes of the machine, which is quicker on one core.
    const core = textOf("/proc/self/stat").replace(/.*\) /, "").split(" ")[36] ?? "0";
    this.start(
      ...["taskset", "--cpu-list", core, ...forThisProcessor(this.shared)],
      `${debian}/usr/bin/linux.uml`,
      ...["mem=1536M", "rootfstype=hostfs", "ro", "quiet", "con=null", "con0=null,fd:1"],
      ...[`ubd0=${at("disk")}`, `vec0:transport=bess,dst=${at("cable")}`, `uml_dir=${this.shared}`],
      ...[`DEBIAN=${debian}`, `SHARED=${this.shared}`, `init=${join(__dirname, "nfs-guest.sh")}`],
    );
    this.waitFor("its boot", () => fs.existsSync(at("ready")));
  }

  private start(...command: string[]): void {
    const log = fs.openSync(this.console, "a");
    // The kernel ends its whole process group when it stops.
    const child = spawn("setpriv", ["--pdeathsig=TERM", ...command], {
      stdio: ["ignore", log, log],
      detached: true,
    });
    fs.closeSync(log);
    this.processes.push(child);
  }

  private waitFor(what: string, isDone: () => boolean): void {
    const deadline = Date.now() + patienceMinutes * 60_000;
    while (!isDone()) {
      const runs = this.processes.every(({ pid = 0 }) =>
        /^State:\s[^Z]/m.test(textOf(`/proc/${pid}/status`)),
      );
      if (!runs || Date.now() > deadline) {
        const state = runs ? "hangs in" : "has ended during";
        throw new Error(`the NFS guest ${state} ${what}:\n${textOf(this.console).slice(-3000)}`);
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 25);
    }
  }

  /** Runs commands as root with `bash -e`. */
  run(commands: string, variables: Variables = {}) {
    const call = fs.mkdtempSync(join(this.shared, "calls/call-"));
    const read = (name: string) => textOf(join(call, name));
    const set = Object.entries(variables).map(([name, text]) => `export ${name}=${quoted(text)}\n`);
    fs.writeFileSync(join(call, "script"), set.join("") + commands);
    fs.writeFileSync(join(call, "waits"), "");
    this.waitFor(commands, () => read("code") !== "");
    const result = { status: Number(read("code")), stdout: read("stdout"), stderr: read("stderr") };
    fs.rmSync(call, { recursive: true });
    return result;
  }

  /** As `run`, for commands that must succeed. Returns their output. */
  sh(commands: string, variables?: Variables): string {
    const { status, stdout, stderr } = this.run(commands, variables);
    assert.equal(status, 0, `${commands}: ${stdout}${stderr}`);
    return stdout.trim();
  }

  /** Makes a folder below `/srv` and exports it as a NAS would, with options such as `root_squash`. */
  export(path: string, options: string): void {
    this.sh(`mkdir -p ${path}
      echo '${path} 127.0.0.1(rw,sync,no_subtree_check,${options})' >>/etc/exports; exportfs -ra`);
  }

  async stop(): Promise<void> {
    for (const child of this.processes.splice(0).reverse()) {
      if (child.kill()) await once(child, "exit");
    }
    fs.rmSync(this.shared, { recursive: true });
  }
}
