import { manualPage } from "../../config/problems/manual";
import type { Plan } from "./plan";

/** The nodes of a plan, from the commands that stage their config.yaml. */
function nodesOf({ resources }: Plan) {
  return resources.flatMap(({ inputs: { create, stdin } }) => {
    const [name, address] = ["node-name", "node-ip"].map(
      (key) => new RegExp(`^${key}: (.+)$`, "m").exec(String(stdin))?.[1],
    );
    const generation = / generation-(\d+)/.exec(String(create))?.[1];
    return name && address ? { name, address, generation } : [];
  });
}

/** Describes the changed addresses of hosts, for which `pulumi up` is not enough. */
export function newAddresses(before: Plan, after: Plan): string[] {
  const former = nodesOf(before);
  const moves = nodesOf(after).flatMap(({ name, address, generation }) => {
    // A rebuilt host joins anew, at any address.
    const old = former.find((one) => one.name === name && one.generation === generation);
    return old && old.address !== address ? `${name} moves from ${old.address} to ${address}` : [];
  });
  if (moves.length === 0) return [];
  return [
    `hosts: ${moves.join(", ")}, which pulumi up alone cannot do: see ${manualPage("runbooks/new-addresses.md")}`,
  ];
}
