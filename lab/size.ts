import { hostNames } from "./hosts";
import { labHostSpecs } from "./settings";

/**
 * Whether a lab has one server. A lab that exists keeps its size, so `--small` is needed only once.
 *
 * @throws Error with one line if `--small` would take servers out of a cluster.
 */
export function hasOneServer(lab: string, asked: true | undefined): true | undefined {
  const existing = hostNames(lab);
  if (existing.length === 0) return asked;
  const small = labHostSpecs(true).map(({ name }) => name);
  const others = labHostSpecs().filter(({ name }) => !small.includes(name));
  if (others.length === 0) return asked;
  if (!others.some(({ name }) => existing.includes(name))) return true;
  if (asked === undefined) return undefined;
  throw new Error(
    `--small: ${lab} already has ${existing.length} hosts: run bramble lab down first, or leave out --small`,
  );
}
