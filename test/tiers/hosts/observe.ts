import { spawnSync } from "node:child_process";
import { inside } from "../../../lab/hosts";
import type { Registration } from "../../../operations/lib/program/inProcess";
import { clusterNames, addressOf, asRoot, lab, tryOn } from "./lab";

/**
 * All that a run may change of a host, one line for each file: content, owner, mode and time. The
 * scripts themselves may be put there again, with the same content, and figures are written by a timer.
 */
export async function fingerprint(name: string): Promise<string[]> {
  const metrics = "/var/lib/bramble/metrics";
  const folders = "/etc /usr/local /boot /var/lib/bramble";
  const text = await asRoot(
    name,
    `shopt -s nullglob
     find ${folders} -not -path '/usr/local/lib*' -not -path '${metrics}*' -printf '%p %m %U:%G %s %T@ %l\\n' 2>/dev/null || true
     find ${folders} -type f -not -path '${metrics}*' -exec sha256sum {} + 2>/dev/null || true
     sysctl vm.overcommit_memory vm.panic_on_oom kernel.panic
     uname -n`,
  );
  return text.split("\n").sort();
}

/** What is in one look and not in the other. */
export function differences(before: readonly string[], after: readonly string[]): string[] {
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `- ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `+ ${line}`),
  ];
}

/** Since when a host's k3s runs, as which process, and how often it was restarted. */
export function runningSince(name: string): Promise<string> {
  const unit = name === "bramble-4" ? "k3s-agent" : "k3s";
  const properties = "ExecMainPID,ExecMainStartTimestampMonotonic,NRestarts,ActiveState";
  return asRoot(name, `systemctl show ${unit} --property=${properties}`);
}

/** The kernel's id of this boot. */
export async function bootId(name: string): Promise<string> {
  return (await tryOn(name, "cat /proc/sys/kernel/random/boot_id")).stdout.trim();
}

/** Names of the Ready nodes in order; those that vote in etcd end in `*`. */
export async function readyNodes(through: string): Promise<string[]> {
  const condition = (type: string) => `.status.conditions[?(@.type=="${type}")]`;
  const line = `{.metadata.name} {${condition("Ready")}.status} {${condition("EtcdIsVoter")}.reason}{"\\n"}`;
  // k3s calls a voter that has just restarted `Unhealthy`, until its next check.
  const voting = ["MemberNotLearner", "Unhealthy"];
  const text = await asRoot(
    through,
    `k3s kubectl get nodes --output 'jsonpath={range .items[*]}${line}{end}'`,
  );
  return text
    .split("\n")
    .map((words) => words.split(" "))
    .filter(([, ready]) => ready === "True")
    .map(([name = "", , reason = ""]) => (voting.includes(reason) ? `${name}*` : name))
    .sort();
}

/** What the published port of a host answers, as another host would see it. */
export function webAnswer(name: string): string {
  const [file = "", ...args] = inside(lab, [
    ...[
      "curl",
      "--silent",
      "--connect-timeout",
      "20",
      "--max-time",
      "60",
      `http://${addressOf(name)}:8080/`,
    ],
  ]);
  return spawnSync(file, args, { encoding: "utf8" }).stdout;
}

/** The command that a resource runs on its host, as the engine was asked to run it. */
export function commandOf(
  registrations: readonly Registration[],
  name: string,
): { create: string; delete: string; stdin: string; host: string } {
  const found = registrations.find((registration) => registration.name === name);
  if (found === undefined) throw new Error(`no resource ${name}`);
  const { connection, ...inputs } = found.inputs as Record<string, string> & {
    connection: { host: string };
  };
  const text = (key: string) => inputs[key] ?? "";
  return {
    ...{ create: text("create"), delete: text("delete"), stdin: text("stdin") },
    host: `bramble-${connection.host.slice(-1)}`,
  };
}

/** What each host of the cluster has, by its name. */
export async function onAll<T>(look: (name: string) => Promise<T>): Promise<Record<string, T>> {
  const entries = await Promise.all(clusterNames.map(async (name) => [name, await look(name)]));
  return Object.fromEntries(entries) as Record<string, T>;
}
