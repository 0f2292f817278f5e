import { spawn } from "node:child_process";
import { once } from "node:events";
import { readlinkSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { cached, digestOf, folderFor } from "../../../lab/cache";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const mirror = "http://deb.debian.org";

/** Backports have the versions that are nearest to the pinned images. SABnzbd depends on unrar. */
const sources = ["trixie contrib non-free", "trixie-backports main contrib"];

/** The folder with Debian's qBittorrent and SABnzbd. It is built once, in half a minute. */
export function installClients(): Promise<string> {
  const builder = join(projectDirectory, "lab", "hosts", "debian.sh");
  const options = [
    "--variant=extract",
    "--include=base-files,qbittorrent-nox,sabnzbdplus",
    '--aptopt=APT::Default-Release "trixie-backports"',
    ...sources.map(
      (one) => `--setup-hook=echo "deb ${mirror}/debian ${one}" >>"$1/etc/apt/sources.list"`,
    ),
    // Packages that are only extracted run no scripts, and SABnzbd does not start without this bundle.
    '--extract-hook=cat "$1"/usr/share/ca-certificates/mozilla/*.crt >"$1/etc/ssl/certs/ca-certificates.crt"',
  ];
  return cached(folderFor("media", [options, digestOf(builder)]), async (folder) => {
    const built = await finish([builder, folder, mirror, ...options], "", {
      DEBIAN_SUITE: "trixie",
    });
    succeeded(built, "installing qBittorrent and SABnzbd");
  });
}

/** The two programs in that folder, with their versions. */
export async function downloadClients(root: string): Promise<string> {
  const version = ["unshare", "--net", "chroot", root, "qbittorrent-nox", "--version"];
  const qbittorrent = succeeded(await finish(version, "", { LC_ALL: "C.UTF-8" })).trim();
  const file = join(root, "usr/share/sabnzbdplus/sabnzbd/version.py");
  const sabnzbd = succeeded(await finish(["sed", "-n", 's/^__version__ = "\\(.*\\)"/\\1/p', file]));
  return `real ${qbittorrent} and SABnzbd ${sabnzbd.trim()} of Debian 13, without a network`;
}

/** A program that runs where there is no network but its own loopback. */
export interface Isolated {
  /** Leads to its port. */
  readonly url: string;
  /** Its process, by which another program can join its network. */
  readonly pid: number;
  /** The end of what it has printed, once it has ended. */
  readonly lastWords: () => string | undefined;
  /** Ends it as Kubernetes does, and waits. */
  readonly stop: () => Promise<void>;
}

/**
 * Starts a program in namespaces of its own, so that it calls no tracker and looks for no update.
 *
 * @param script a shell script that ends with `exec`; `$PORT` is where it must listen.
 */
export async function isolate(
  script: string,
  environment: Readonly<Record<string, string>>,
): Promise<Isolated> {
  const bridge = createServer();
  await once(bridge.listen(0, "127.0.0.1"), "listening");
  // The same port inside: qBittorrent refuses a Host header with another one.
  const port = String((bridge.address() as AddressInfo).port);
  const shell = ["sh", "-euc", `ip link set lo up; ${script}`];
  const child = spawn("setpriv", ["--pdeathsig", "KILL", "unshare", "--net", "--mount", ...shell], {
    cwd: projectDirectory,
    env: { PATH: process.env["PATH"], LC_ALL: "C.UTF-8", PORT: port, ...environment },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let log = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => (log += String(text)));
  const ended = once(child, "exit");
  const lead = (socket: Socket) => {
    const inside = ["--target", String(child.pid), "--net", "busybox", "nc", "127.0.0.1", port];
    const relay = spawn("nsenter", inside, { stdio: ["pipe", "pipe", "ignore"] });
    const close = () => relay.kill();
    socket.on("error", close).on("close", close).pipe(relay.stdin.on("error", close));
    relay.stdout.pipe(socket);
  };
  // A connection that ends before the request is sent can make the first `fetch` hang.
  bridge.on("connection", (socket) => {
    socket.on("error", () => socket.destroy());
    socket.once("readable", () => {
      lead(socket);
    });
  });
  // Until `unshare` has run, the bridge would lead to itself.
  await eventually(
    () => readlinkSync(`/proc/${String(child.pid)}/ns/net`) !== readlinkSync("/proc/self/ns/net"),
    Boolean,
    10,
  );
  return {
    url: `http://127.0.0.1:${port}`,
    pid: child.pid ?? 0,
    lastWords: () => ((child.exitCode ?? child.signalCode) === null ? undefined : log.slice(-2000)),
    stop: async () => {
      bridge.close();
      child.kill("SIGTERM");
      await ended;
    },
  };
}

/** As the images of linuxserver.io start them. */
const commands = {
  qbittorrent: 'qbittorrent-nox --webui-port="$PORT" --torrenting-port=6881',
  sabnzbd: 'sabnzbdplus --config-file /config --server "0.0.0.0:$PORT" --browser 0',
};

export type Client = keyof typeof commands;

/** Starts the real program, with the subfolders `config`, `data` and `nas` of a folder as its volumes. */
export async function startReal(app: Client, folder: string): Promise<Isolated> {
  const script = `mount -t proc proc "$ROOT/proc"
    echo "127.0.0.1 localhost" >"$ROOT/etc/hosts"
    for name in config data nas; do mkdir -p "$ROOT/$name"; mount --bind "$FOLDER/$name" "$ROOT/$name"; done
    exec chroot "$ROOT" ${commands[app]}`;
  const homes = { HOME: "/config", XDG_CONFIG_HOME: "/config", XDG_DATA_HOME: "/config" };
  return isolate(script, { ROOT: await installClients(), FOLDER: folder, ...homes });
}

/** Starts what answers for the program in the lab's pods. */
export function startStandIn(app: Client, folder: string): Promise<Isolated> {
  const script = `exec "$NODE" --import tsx lab/images/apps/main.ts ${app} "$FOLDER/config" "$PORT"`;
  return isolate(script, { NODE: process.execPath, FOLDER: folder });
}
