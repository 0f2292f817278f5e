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

Bramble generates most passwords and keys itself. You set only those that come from elsewhere, such as the login of an
S3 bucket. This command lists the secrets of your stack, except those of your own apps:

\`\`\`sh
npx bramble secrets list
\`\`\`

\`\`\`text
SECRET                STATE      AGE  USED BY
sshPrivateKey         missing    -    every command on a host
appBackupPassword     generated  -    backup jobs
grafanaPassword       generated  -    Grafana, people
…
sshPrivateKey is missing: pulumi config set --secret sshPrivateKey --stack home < ~/.ssh/id_ed25519
\`\`\`

- To read a secret, name it: \`npx bramble secrets show grafanaPassword\`.
- To [set one](configuration.md#secrets), run \`pulumi config set --secret <name>\`, which asks for the value.
- To [replace a generated one](runbooks/secrets-rotation.md), run \`npx bramble secrets rotate <name>\`.

A secret that you set is stored in the stack file, encrypted. A generated secret is encrypted in Pulumi's state, or
exists only on the servers. Those that must outlive the cluster are also in the [keyring](glossary.md#keyring).

## All secrets

The last column says when a secret is due to be replaced, and how.

${table(
  ["Secret", "Meaning", "Used by", "Replaced"],
  inventoryNames.map((name) => {
    const row = inventory[name];
    return [`\`${name}\``, row.description, row.consumers.join(", "), rotationText(row)];
  }),
)}

## Which stack needs it

The three example stacks in Bramble's repository use these secrets, and no others.

${table(
  ["Secret", ...stacks],
  inventoryNames.flatMap((name) => {
    const needs = stacks.map((stack) => needOf(name, stack));
    return needs.every((need) => need === unused) ? [] : [[`\`${name}\``, ...needs]];
  }),
)}

\`npm run docs\` writes this page from \`config/secrets/given.ts\` and \`config/secrets/generated.ts\`. Do not edit it by hand.
`;
}
