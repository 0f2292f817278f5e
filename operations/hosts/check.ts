import {
  packagesOf,
  preflightArgs,
  prepareArgs,
  upkeepArgs,
} from "../../components/host/requirements";
import { shellQuote } from "../../components/remote/render";
import type { Config, HostConfig } from "../../config/schema";
import { inspect, type InspectedHost, runCheck } from "../lib/inspect/inspect";
import { readHostConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import type { StackTargetWithIdentity } from "../lib/pulumi/stackTarget";
import { requirementsOf } from "../../components/k3s/hostRequirements";
import { withHostNeeds } from "../../config/hostNeeds";

/** Returns the checks of a host, in the order of the table's columns. */
function checksOf(config: Config, host: HostConfig): string {
  const { name, role } = host;
  const requirements = requirementsOf(config, host);
  const hostsConfig = withHostNeeds(config);
  const upkeep = upkeepArgs(hostsConfig, name);
  return [
    ["preflight.sh", ...preflightArgs(host, requirements)],
    ["prepare.sh", ...prepareArgs("check", name, packagesOf(hostsConfig, host), upkeep)],
    ["k3s.sh", "check", "--role", role, "--version", config.k3s.version ?? "present"],
  ]
    .map((words) => runCheck(words.map(shellQuote).join(" ")))
    .join("");
}

/** Exit code of a script in check mode that found changes; see lib.sh. */
const wouldChange = 10;

export function renderChecks(
  hosts: readonly Omit<InspectedHost, "requestedAt" | "answeredAt">[],
): string {
  const verdict = (code: number | undefined) => {
    if (code === undefined) return "-";
    return code === 0 ? "ok" : code === wouldChange ? "would change" : "PROBLEM";
  };
  const table = renderTable([
    ["HOST", "ADDRESS", "ROLE", "FIT", "SYSTEM", "K3S"],
    ...hosts.map(({ host, facts }) => [
      host.name,
      host.address,
      host.role,
      ...[0, 1, 2].map((index) => verdict(facts?.checks?.[index]?.code)),
    ]),
  ]);
  const lines = hosts.flatMap(({ host, facts, problem }) => [
    ...(facts?.checks ?? [])
      .flatMap(({ output }) => output.split("\n"))
      .filter((line) => line !== "" && line !== "fit" && line !== "unchanged")
      .map((line) => `${host.name}: ${line.replace(`bramble: ${host.name}: `, "")}\n`),
    ...(problem === undefined ? [] : [`${problem}\n`]),
  ]);
  return `${table}${lines.join("")}`;
}

/** Whether a host is unreachable or cannot become a node. */
export const hasProblem = ({ facts }: Pick<InspectedHost, "facts">): boolean =>
  facts?.checks?.every(({ code }) => code === 0 || code === wouldChange) !== true;

/**
 * Shows what `pulumi up` would change on the hosts. Read-only.
 *
 * @returns the exit code: 1 if a host is unreachable or cannot become a node.
 */
export async function check({
  stack,
  directory,
  identity,
  print,
}: StackTargetWithIdentity): Promise<number> {
  const config = readHostConfig(stack, directory);
  const access = { stack, directory, config, identity };
  const { hosts } = await inspect(access, { checks: (host) => checksOf(config, host) });
  print(renderChecks(hosts));
  return hosts.some(hasProblem) ? 1 : 0;
}
