import { inventory, inventoryNames, type InventoryName } from "../../config/secrets/inventory";
import type { InventoryRow } from "../../config/secrets/row";
import { stateOf } from "../../operations/secrets/list";
import { readStackConfig } from "../../operations/lib/stackFile/read";
import { table } from "./markdownTable";

/** Describes how and how often a secret is rotated. */
function rotationText({ rotation, rotationDays }: InventoryRow): string {
  if (rotation.by === "never") return `never: ${rotation.why}`;
  const every = rotationDays === undefined ? "" : `every ${String(rotationDays)} days, `;
  return `${every}${rotation.by === "value" ? "by you" : "by `bramble secrets rotate`"}`;
}

const unused = "–";

/** Whether a stack requires a secret that is not set. */
function needOf(name: InventoryName, stack: string): string {
  const state = stateOf(name, readStackConfig(stack), { encrypted: [], clear: [] });
  return state === "missing" ? "**required**" : state === "not used" ? unused : state;
}

/**
 * Renders `docs/secrets.md`.
 *
 * @param stacks names of the stacks to list requirements for.
 */
export function secretsPage(stacks: readonly string[]): string {
  return `# Secrets

Written by \`npm run docs\` from \`config/secrets/given.ts\` and \`config/secrets/generated.ts\`; do not edit it by hand.

What you set is in the stack's encrypted config and nowhere else. What is generated is in its encrypted state, or on the
servers only. [How to set one](configuration.md#secrets), [how to replace one](runbooks/secrets-rotation.md).
\`npx bramble secrets list\` shows what a stack has, except the secrets of your own apps.

## All secrets

${table(
  ["Secret", "Meaning", "Used by", "Replaced"],
  inventoryNames.map((name) => {
    const row = inventory[name];
    return [`\`${name}\``, row.description, row.consumers.join(", "), rotationText(row)];
  }),
)}

## Which stack needs it

For the stack files of this repository. They use none of the other secrets.

${table(
  ["Secret", ...stacks],
  inventoryNames.flatMap((name) => {
    const needs = stacks.map((stack) => needOf(name, stack));
    return needs.every((need) => need === unused) ? [] : [[`\`${name}\``, ...needs]];
  }),
)}
`;
}
