import {
  type Policies,
  PolicyPack,
  type PolicyResource,
  type ResourceValidationArgs,
} from "@pulumi/policy";
import { checkRule, type Violation } from "./check";
import { readInputs } from "./inputs";
import type { Resource } from "./resource";
import { ruleEntries, rules } from "./rules";

function resourceOf(args: ResourceValidationArgs | PolicyResource): Resource {
  const { urn, type, name, props, opts } = args;
  const { inputs, secretInputs } = readInputs(props);
  const { additionalSecretOutputs } = opts;
  return { urn, type, name, inputs, secretInputs, additionalSecretOutputs };
}

/** Resource inputs from the program, by URN. */
const seen = new Map<string, Resource>();

/**
 * A resource with the inputs from the program. Resources that a targeted update skips are not in
 * `seen`, so their values come from the Pulumi engine.
 */
const asSeen = (resource: ResourceValidationArgs | PolicyResource): Resource =>
  seen.get(resource.urn) ?? resourceOf(resource);

const line = ({ rule, place, problem }: Violation): string =>
  `${place} ${problem}. ${rules[rule].fix}`;

const policies = ruleEntries.map((entry): Policies[number] => {
  const [name, { description, needsAll }] = entry;
  if (needsAll === undefined) {
    return {
      name,
      description,
      enforcementLevel: "mandatory",
      validateResource: (args, report) => {
        for (const violation of checkRule(entry, [asSeen(args)]))
          report(line(violation), violation.urn);
      },
    };
  }
  return {
    name,
    description,
    enforcementLevel: "mandatory",
    validateStack: ({ resources }, report) => {
      for (const violation of checkRule(entry, resources.map(asSeen)))
        report(line(violation), violation.urn);
    },
  };
});

new PolicyPack("bramble", {
  policies: [
    {
      // Pulumi marks secret inputs only for remediation policies, which run first. Stack policies
      // only see outputs, which may be unknown during a preview.
      name: "inputs",
      description: "Changes nothing: notes inputs and which of them are secret, for the rules.",
      enforcementLevel: "remediate",
      remediateResource: (args) => {
        seen.set(args.urn, resourceOf(args));
      },
    },
    ...policies,
  ],
});
