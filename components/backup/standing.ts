// The keyring gets a destination before its proof. The state tells how that proof has ended.
import type { Recorded } from "../engine/past";
import { checksum } from "../shared/checksum";
import { destinationAnnotation } from "./restorer/jobs.ts";
import type { Standing } from "../keyring/Keyring";

/** This changes as soon as a proof succeeds, or the backup jobs get another destination. */
function traceOf(resources: readonly Recorded[]): string {
  const traces = resources.flatMap(
    ({ urn, inputs, outputs }) =>
      (urn.endsWith("-proof")
        ? outputs?.result
        : inputs?.metadata?.annotations?.[destinationAnnotation]) ?? [],
  );
  return checksum({ traces: traces.toSorted().join() });
}

/** The name of the last destination, if it is being replaced and has never passed its proof. */
export function mistaken(
  last: Standing | undefined,
  name: string,
  resources: readonly Recorded[],
): string | undefined {
  return last?.trace === traceOf(resources) && last.name !== name ? last.name : undefined;
}

/** @param remembered the names of the destinations in the keyring. */
export function standingOf(
  last: Standing | undefined,
  name: string,
  remembered: readonly string[],
  resources: readonly Recorded[],
): Standing {
  if (last?.name === name) return last;
  const trace = traceOf(resources);
  if (!remembered.includes(name)) return { name, hasRepository: false, trace };
  // The jobs of releases up to commit 0916872 made the repository, and may never have succeeded.
  const isUpdate = last === undefined && trace !== traceOf([]);
  return { name, hasRepository: !isUpdate };
}
