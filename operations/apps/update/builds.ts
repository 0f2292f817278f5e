import { configOf, summaryOf } from "../../../components/registry/manifests";
import { Missing } from "../../../components/registry/repository";
import type { AskRepository } from "../../../components/registry/mirrors";
import { compareReleases, type Version, versionOf } from "./tags";

/** The tags of a repository, and those of them that name a version and no pre-release. */
export interface Listed {
  readonly tags: readonly string[];
  readonly versions: readonly Version[];
}

/**
 * Two builds within this many days count as equally old, because projects build their release lines
 * on different days.
 */
export const daysApart = 60;

const day = 86_400_000;

/** A registry may list a tag whose image is gone, or that is no image at all. */
function unlessGone(error: unknown): undefined {
  if (!(error instanceof Missing)) throw error;
}

/** The tags that probably share a digest with `latest`, the likeliest first. */
function likelyTags(versions: readonly Version[], like: Version | undefined): Version[] {
  const sorted = versions.toSorted(
    (a, b) => b.release.length - a.release.length || compareReleases(b.numbers, a.numbers),
  );
  const plain = ["", "v"].map((v) => v + (like?.release ?? [1, 2, 3]).map(() => "#").join("."));
  const near = sorted.filter(
    ({ flavour }) => flavour === like?.flavour || plain.includes(flavour.replaceAll("%", "")),
  );
  const newestOfFlavours = new Map(sorted.toReversed().map((one) => [one.flavour, one]));
  const others = [...newestOfFlavours.values()].toSorted(
    (a, b) => a.flavour.length - b.flavour.length,
  );
  const longestFirst = sorted.filter((one) => others.slice(0, 15).includes(one));
  return [...new Set([...near.slice(0, 40), ...longestFirst])];
}

/** Looks up the builds of one repository. A result is undefined if the build does not exist. */
export function buildsOf(ask: AskRepository) {
  const digest = (tag: string) => ask((repository) => repository.digest(tag)).catch(unlessGone);
  const config = (name: string) => ask((one) => configOf(one, name)).catch(unlessGone);

  async function builtAt(name: string): Promise<number> {
    const time = Date.parse((await config(name))?.created ?? "");
    // Reproducible builds claim a date from before there were images.
    return time > Date.parse("2013") ? time : NaN;
  }

  let listed: Promise<Listed> | undefined;
  const list = async () => {
    const tags = await ask((repository) => repository.tags());
    const versions = tags.flatMap((tag) => versionOf(tag) ?? []);
    return { tags, versions: versions.filter((one) => !one.isPreRelease) };
  };

  return {
    listed: () => (listed ??= list()),
    digest,
    summary: (name: string) => ask((one) => summaryOf(one, name)).catch(unlessGone),

    /** How many days the first was built after the second; NaN if one of them has no date. */
    daysBetween: async (later: string, earlier: string) =>
      ((await builtAt(later)) - (await builtAt(earlier))) / day,

    /**
     * The version whose tag has this digest. The registry does not count these requests as pulls.
     */
    async versionWith(wanted: string, versions: readonly Version[], like?: Version) {
      for (const one of likelyTags(versions, like)) {
        if ((await digest(one.tag)) === wanted) return one;
      }
      return undefined;
    },

    /** The version that a build names in its label. */
    async versionIn(name: string, versions: readonly Version[]) {
      const label = (await config(name))?.Labels?.["org.opencontainers.image.version"];
      const named = typeof label === "string" ? versionOf(label)?.release.join() : undefined;
      // A label that is no tag of this repository was inherited from the base image.
      return versions.find(({ release }) => release.join() === named);
    },
  };
}

export type Builds = ReturnType<typeof buildsOf>;
