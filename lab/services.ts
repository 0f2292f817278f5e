import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { labFolder } from "./folders";
import { projectDirectory } from "../operations/lib/ownPackage";

/**
 * Starts a program that runs inside the lab's network until `down`, unless it is running. Its
 * output is in `<name>.log` in the lab's folder.
 *
 * @param listener a socket of this machine's network. A Node.js program receives it as a message, and
 * then disconnects.
 */
export async function startService(
  lab: string,
  name: string,
  argv: readonly string[],
  listener?: Server,
): Promise<void> {
  const file = join(labFolder(lab), name);
  const log = openSync(`${file}.log`, "a", 0o600);
  const service = spawn(join(__dirname, "hosts/service.sh"), [lab, `${file}.lock`, ...argv], {
    detached: true,
    stdio: ["ignore", log, log, ...(listener === undefined ? [] : ["ipc" as const])],
    cwd: projectDirectory,
  });
  closeSync(log);
  service.unref();
  if (listener === undefined) return;
  service.send("listen", listener);
  await once(service, "disconnect");
  listener.close();
}

const portFile = (lab: string): string => join(labFolder(lab), "page.port");

/**
 * Starts the start page of a lab, unless it is running.
 *
 * @param argv a Node.js program that receives the page's socket.
 */
export async function startPage(lab: string, argv: readonly string[]): Promise<void> {
  const file = portFile(lab);
  const chosen = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  const listener = createServer().listen(chosen, "127.0.0.1");
  try {
    await once(listener, "listening");
  } catch (error) {
    if (chosen === 0) throw error;
    return;
  }
  writeFileSync(file, String((listener.address() as AddressInfo).port));
  await startService(lab, "page", argv, listener);
}

/** The start page's address for a browser on this machine. It is the same until `down`. */
export function pageAddress(lab: string): string {
  return `http://localhost:${readFileSync(portFile(lab), "utf8")}/`;
}
