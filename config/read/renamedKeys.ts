import { Document } from "yaml";
import { type Problem, valueAt } from "../problems/problems";

/** A key of the stack file that was renamed or removed. */
export interface RenamedKey {
  /** Its old path, such as `cluster.access`. */
  readonly from: string;
  /** Its new path; undefined if the key was removed. Secrets can only be removed. */
  readonly to?: string;
  /** The first version without the old path. */
  readonly since: string;
  /** What changes for a stack that has this value, if anything does. */
  readonly effect?: (value: unknown) => string | undefined;
}

/** Never change what a key means: give it a new name, and list the old one here. */
export const renamedKeys: readonly RenamedKey[] = [
  {
    from: "cluster.access",
    since: "0.1.0",
    effect: (value) =>
      value === "deployer"
        ? "this stack now runs as admin, with all rights in the cluster, and no longer as the account deployer"
        : undefined,
  },
  { from: "policy", since: "0.1.0" },
  { from: "deployerKubeconfig", since: "0.1.0" },
  { from: "trailKey", since: "0.1.0" },
];

type Values = Readonly<Record<string, unknown>>;

/**
 * The old keys that a configuration contains. An old key is skipped if its new key is set too: only
 * the user knows which value is right, so the schema reports the old key as unknown.
 */
export function oldKeysIn(values: Values, table = renamedKeys): readonly RenamedKey[] {
  const isSet = (path: string) => valueAt(values, path.split(".")) !== undefined;
  return table.filter(({ from, to }) => isSet(from) && (to === undefined || !isSet(to)));
}

export function fateOf({ from, to, since, effect }: RenamedKey, values: Values): string {
  const fate = to === undefined ? `was removed in ${since}` : `is called ${to} since ${since}`;
  const result = effect?.(valueAt(values, from.split(".")));
  return result === undefined ? fate : `${fate}, so ${result}`;
}

/** Moves values from old paths to new ones, with a warning for each. */
export function withNewKeys(
  values: Values,
  table = renamedKeys,
): { values: Values; warnings: Problem[] } {
  const old = oldKeysIn(values, table);
  if (old.length === 0) return { values, warnings: [] };
  const document = new Document(values);
  for (const { from, to } of old) {
    const value = document.getIn(from.split("."), true);
    document.deleteIn(from.split("."));
    if (to !== undefined) document.setIn(to.split("."), value);
  }
  const warnings = old.map((row) => ({
    path: row.from,
    message: `${fateOf(row, values)}: run bramble migrate --stack <stack>`,
  }));
  return { values: document.toJS() as Values, warnings };
}
