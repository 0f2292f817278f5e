// Finds the apps that a taint would keep off the host that their row names.
import type { Findings } from "../../config/problems/problems";
import { untolerated } from "../../config/rules/sites";
import type { Config } from "../../config/schema";
import { demandOf } from "./demand";

/** The apps whose `node` names a host with a taint that they do not tolerate. */
export function taintFindings(config: Config): Findings {
  const findings: Findings = { problems: [], warnings: [] };
  for (const { name, node, tolerations, isRequired } of demandOf(config)) {
    const index = config.hosts.findIndex((host) => host.name === node && host.state === "present");
    // Bramble adds the toleration for the taint of a site, so only the user's taints count.
    const taint = untolerated(config.hosts[index]?.taints ?? [], tolerations);
    if (taint === undefined) continue;
    findings[isRequired ? "problems" : "warnings"].push({
      path: `hosts[${index}].taints`,
      message: `${taint.key} keeps ${name} off ${node ?? ""}, which is its \`node\`: add \`tolerations: [{ key: ${taint.key}, operator: Exists }]\` to the app's \`patch\`, or choose another node`,
    });
  }
  return findings;
}
