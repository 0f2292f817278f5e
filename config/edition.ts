// A stack file that leaves a key out means the default of the release that it was written for. So a
// new default must not reach a stack of an earlier release before `bramble migrate` has seen it.
import { z } from "zod";
import { retainingClass } from "../catalogue/storageClasses";
import { problem, type Problem, valueAt } from "./problems/problems";
import { complaint } from "./values/fields";
import { defaultTimeZone } from "./values/timeZones";

type Values = Readonly<Record<string, unknown>>;

/** Raise it with a release that changes a default. Releases up to 0.6.0 wrote no edition. */
export const presentEdition = 2;

export const edition = z
  .number()
  .refine((given) => given <= presentEdition, complaint("is from a newer Bramble: update Bramble"))
  .refine((given) => given >= presentEdition, complaint("is no edition: remove the line"))
  .optional()
  .describe(
    "Tells which defaults this file relies on. `pulumi up` and `bramble migrate` write it: leave it as it is.",
  );

/** A default that earlier editions had. */
interface FormerDefault {
  readonly path: string;
  readonly was: string;
  readonly is: string;
  /** What still changes for a stack that keeps the former value. */
  readonly effect: string;
  /** Whether the default has applied to a stack with these settings. Unset: to every stack. */
  readonly applies?: (values: Values) => boolean;
}

const formerDefaults: readonly FormerDefault[] = [
  {
    path: "cluster.timeZone",
    was: "America/Los_Angeles",
    is: defaultTimeZone,
    effect: "your own apps get it as TZ too, and restart once",
  },
  {
    path: "media.storage.configClass",
    was: "nfs-client",
    is: retainingClass,
    effect: "the settings of the media apps stay where they are",
    applies: (values) => valueAt(values, ["media", "enabled"]) !== false,
  },
];

/** The former defaults that these settings rely on, if an earlier release has deployed them. */
export const formerDefaultsIn = (values: Values): FormerDefault[] =>
  values["edition"] === presentEdition
    ? []
    : formerDefaults.filter(
        ({ path, applies }) =>
          (valueAt(values, path.split(".")) ?? null) === null && applies?.(values) !== false,
      );

export const runMigrate = "run bramble migrate --stack <stack>";

/** @param isEarlier tells whether an earlier release has deployed the stack. */
export function editionProblems(values: Values, isEarlier: () => boolean): Problem[] {
  const found = formerDefaultsIn(values);
  if (found.length === 0 || !isEarlier()) return [];
  return found.map(({ path, was, is }) =>
    problem(path, `is not set, and its default has changed from ${was} to ${is}: ${runMigrate}`),
  );
}
