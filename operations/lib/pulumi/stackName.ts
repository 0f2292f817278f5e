import { shortStackName } from "../../../config/read/stackFile";

const fullNames = new Map<string, string>();

/**
 * Reads `stack`, `org/stack` or `org/project/stack`, and returns the last part. Files, URNs and
 * backups have only that part, so the rest is kept here for {@link fullStackName}.
 *
 * @throws Error with one line if the name has none of these forms.
 */
export function useStack(name: string): string {
  if (!/^([\w.-]+\/){0,2}[\w.-]+$/.test(name)) {
    throw new Error(
      `--stack: ${JSON.stringify(name)} is not the name of a stack: write <stack>, <org>/<stack> or <org>/<project>/<stack>`,
    );
  }
  const stack = shortStackName(name);
  fullNames.set(stack, name);
  return stack;
}

/** The name for the Pulumi CLI, which looks for a short name in the default organization. */
export const fullStackName = (stack: string): string => fullNames.get(stack) ?? stack;

/** Whether a stack is in Pulumi Cloud. All other backends have one organization, of a fixed name. */
export const hasOrganization = (name: string): boolean =>
  name.includes("/") && !name.startsWith("organization/");
