import { spawn } from "node:child_process";
import { dirname } from "node:path";
import { addSystemFolders, onPath } from "./hosts";
import { handBack, noteNewPaths } from "./userFiles";

/**
 * The variables that reach root: Bramble's own, and those that say how to reach the Internet and the
 * registries. HOME and XDG_CACHE_HOME do not, so root never builds in the cache of `npm test`.
 */
const passedOn =
  /^(BRAMBLE_\w+|(HTTPS?|NO)_PROXY|(https?|no)_proxy|GO(PROXY|SUMDB)|NODE_(EXTRA_CA_CERTS|USE_ENV_PROXY)|SSL_CERT_(FILE|DIR)|NO_COLOR)$/;

/** Starts this command again under sudo, and returns its exit code. */
function againWithSudo(): Promise<number> {
  // Only the names are arguments: a proxy's address may contain a password.
  const names = Object.keys(process.env).filter((name) => passedOn.test(name));
  const kept = names.length === 0 ? [] : [`--preserve-env=${names.join(",")}`];
  // The shim of a version manager would look for Node in root's home folder.
  const path = `PATH=${dirname(process.execPath)}:${process.env["PATH"] ?? ""}`;
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const prompt = ["-p", "The lab needs root. [sudo] password for %p: "];
  const child = spawn("sudo", ["-H", ...prompt, ...kept, "env", path, ...command], {
    stdio: "inherit",
  });
  // The terminal also sends Ctrl-C to the child, which decides when to exit.
  process.on("SIGINT", () => undefined);
  process.on("SIGTERM", () => child.kill("SIGTERM"));
  return new Promise((resolve, reject) => {
    child.once("error", reject).once("close", (code) => {
      resolve(code ?? 1);
    });
  });
}

/** Does the work of a lab command as root, through sudo if necessary. Returns the exit code. */
export async function asRoot(lab: string, work: () => Promise<number>): Promise<number> {
  // The work itself says that it needs Linux.
  if (process.platform !== "linux") return work();
  if (process.getuid?.() !== 0) {
    if (onPath("sudo")) return againWithSudo();
    throw new Error("the lab needs root, and sudo is not installed: run this as root");
  }
  addSystemFolders();
  const began = new Date();
  const handBackNewPaths = noteNewPaths(process.argv.slice(2));
  try {
    return await work();
  } finally {
    handBack(lab, began);
    handBackNewPaths();
  }
}
