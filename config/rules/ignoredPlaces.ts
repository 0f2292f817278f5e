import { nearest, problem, type Problems } from "../problems/problems";
import { normalized } from "../problems/unknownKeys";
import type { Config } from "../schema";

/** The entries that are neither the name of a host nor in the form of a destination. */
function unknownPlaces({ ops, hosts }: Config) {
  return ops.appBackups.ignoredPlaces.flatMap((place, index) => {
    if (place.includes(":/") || hosts.some(({ name }) => name === place)) return [];
    const meant = hosts.find(
      ({ name, address }) =>
        address === place || normalized(name) === normalized(place.split(".")[0] ?? ""),
    );
    return { path: `ops.appBackups.ignoredPlaces[${index}]`, place, meant };
  });
}

/** Refuses a misspelled host: the host that the user meant would go on getting backups. */
export function* ignoredPlaceProblems(config: Config): Problems {
  for (const { path, place, meant } of unknownPlaces(config))
    if (meant)
      yield problem(path, `${place} is no name of a host: did you mean \`${meant.name}\`?`);
}

/** Only warnings, because such an entry may be left from a host that has been removed. */
export function* ignoredPlaceWarnings(config: Config): Problems {
  const names = config.hosts.map(({ name }) => name);
  for (const { path, place, meant } of unknownPlaces(config))
    if (!meant)
      yield problem(
        path,
        `${place} has no effect, because it is neither a host nor a destination such as nas.lan:/export${nearest(place, names)}`,
      );
}
