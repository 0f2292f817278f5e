import { isAbout, exemptions } from "./exemptions";
import { placeOf, type Resource } from "./resource";
import { type Rule, ruleEntries, type RuleId } from "./rules";

export interface Violation {
  readonly rule: RuleId;
  readonly urn: string;
  /** Identifier of the resource, in the same format as in exemptions. */
  readonly place: string;
  readonly problem: string;
}

/** Violations of one rule, without exempt resources. */
export function checkRule(
  [rule, { check }]: readonly [RuleId, Rule],
  resources: readonly Resource[],
): Violation[] {
  return resources.flatMap((resource) => {
    const { urn } = resource;
    const place = placeOf(resource);
    if (exemptions.some((row) => row.rule === rule && isAbout(row, place))) return [];
    return check(resource, resources).map((problem) => ({ rule, urn, place, problem }));
  });
}

export function violationsOf(resources: readonly Resource[]): Violation[] {
  return ruleEntries.flatMap((entry) => checkRule(entry, resources));
}
