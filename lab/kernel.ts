import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "../components/shared/run";
import { messageOf } from "../operations/lib/messageOf";

// Lab hosts share this machine's kernel, and may neither load its modules nor change its limits.

/** Without br_netfilter, a pod cannot reach a Service whose pod is on the same host. */
const modules = ["overlay", "br_netfilter", "nf_conntrack", "veth", "vxlan", "loop", "tun"];

/**
 * All hosts count as the one user root. On cgroup v2, containerd takes an inotify instance for each
 * container, and the usual limit is 128.
 */
const limits = { "fs.inotify.max_user_instances": 1024, "fs.inotify.max_user_watches": 131072 };

type Log = (line: string) => void;

async function loadModules(log: Log, root: string): Promise<void> {
  // A kernel without this file has everything built in.
  if (!existsSync(join(root, "proc/modules"))) return;
  const isLoaded = (name: string) => existsSync(join(root, "sys/module", name));
  const missing = modules.filter((name) => !isLoaded(name));
  if (missing.length === 0) return;
  try {
    await outputOf("modprobe", ["--all", ...missing]);
  } catch (error) {
    // In a container modprobe fails, although the kernel may have the modules built in.
    const left = missing.filter((name) => !isLoaded(name)).join(" ");
    log(`warning: ${messageOf(error)}; if pods fail, run on the machine: modprobe --all ${left}`);
  }
  const loaded = missing.filter(isLoaded);
  if (loaded.length > 0) log(`loaded kernel modules until the next reboot: ${loaded.join(" ")}`);
}

function raiseLimits(log: Log, root: string): void {
  for (const [name, wanted] of Object.entries(limits)) {
    const file = join(root, "proc/sys", ...name.split("."));
    try {
      const found = Number(readFileSync(file, "utf8"));
      if (found >= wanted) continue;
      writeFileSync(file, String(wanted));
      log(`raised ${name} from ${found} to ${wanted} until the next reboot`);
    } catch (error) {
      log(
        `warning: ${messageOf(error)}; if pods fail with "too many open files", run on the machine: sysctl ${name}=${wanted}`,
      );
    }
  }
}

/**
 * Gives this machine's kernel what lab hosts need, and logs each change.
 *
 * @param root the folder with `proc` and `sys`.
 */
export async function prepareKernel(log: Log, root = "/"): Promise<void> {
  await loadModules(log, root);
  raiseLimits(log, root);
}
