import type { InspectedHost } from "../lib/inspect/inspect";
import { type Finding, healFix, inCluster } from "./finding";
import type { HostCheck } from "./wanted";

/** The differences on a host or in the cluster. */
export interface Comparison {
  readonly findings: readonly Finding[];
  /** Checks that could not run, with the reason, one line each. */
  readonly failures: readonly string[];
}

/** Exit codes of a script in check mode: no changes, and changes found; see lib.sh. */
const checkedCodes = [0, 10];

/** Files staged in /etc/bramble/k3s, and where k3s reads them. */
const copies = [
  ["/etc/bramble/k3s/manifests/", "/var/lib/rancher/k3s/server/manifests/"],
  ["/etc/bramble/k3s/", "/etc/rancher/k3s/"],
] as const;

function copyOf(path: string): string | undefined {
  const found = copies.find(([staged]) => path.startsWith(staged));
  return found === undefined ? undefined : path.replace(found[0], found[1]);
}

/** Leaves out findings caused by another one, such as the copy of a file that itself differs. */
function withoutConsequences(findings: readonly Finding[]): Finding[] {
  const follows = findings.flatMap(({ what }) => {
    const copy = copyOf(what);
    return copy === undefined ? [] : [copy, "k3s configuration"];
  });
  return findings.filter(({ what }) => !follows.includes(what));
}

/**
 * Converts the check results of a host to findings.
 *
 * @param apiAnswers if false, skips the checks that need the API. The caller reports that once.
 */
export function compareHost(
  { host, facts, problem }: Pick<InspectedHost, "host" | "facts" | "problem">,
  checks: readonly HostCheck[],
  apiAnswers = true,
): Comparison {
  if (problem !== undefined) return { findings: [], failures: [problem] };
  const findings: Finding[] = [];
  const failures: string[] = [];
  checks.forEach(({ name, urn, ofCluster }, index) => {
    if (ofCluster && !apiAnswers) return;
    const result = facts?.checks?.[index];
    if (result === undefined || !checkedCodes.includes(result.code)) {
      const reason = result?.output.split("\n").at(-1) ?? "no answer";
      failures.push(`${host.name}: ${name} was not checked: ${reason}`);
      return;
    }
    for (const change of result.changes) {
      findings.push({
        where: ofCluster === true ? inCluster : host.name,
        ...change,
        fix: urn === undefined ? "raise the host's generation, then pulumi up" : healFix,
        heal: urn === undefined ? undefined : { urn, by: "again" },
      });
    }
  });
  return { findings: withoutConsequences(findings), failures };
}
