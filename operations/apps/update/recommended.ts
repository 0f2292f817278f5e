// Many projects tag a test release like any other, and move `latest` to it only once it is stable.
import { type Builds, daysApart, type Listed } from "./builds";
import { compareReleases, isAlike, type Version } from "./tags";

/** The moving tag, such as `latest`, and the version that it points to. */
export interface Recommended {
  readonly tag: string;
  readonly version: Version;
}

/** If `latest` is this many days older than a version, the project no longer moves it. */
const daysAbandoned = 365;

/** Reading a version's build date counts as a pull at the registry. */
const maxDates = 5;

/**
 * @param mayPull whether to spend a pull on the image's version label, if no version tag has the
 * same digest.
 */
async function recommendedOf(
  builds: Builds,
  movingTags: readonly string[],
  { versions }: Listed,
  current: Version,
  mayPull: boolean,
): Promise<Recommended | undefined> {
  for (const tag of movingTags) {
    const digest = await builds.digest(tag);
    if (digest === undefined) continue;
    const version =
      (await builds.versionWith(digest, versions, current)) ??
      (mayPull ? await builds.versionIn(tag, versions) : undefined);
    if (version) return { tag, version };
  }
  return undefined;
}

/**
 * Whether a version is newer than the recommended one. Always false if the user already runs a
 * later major version than `latest`: some projects leave that tag at the old one on purpose.
 */
export function isBeyond(one: Version, recommended: Recommended | undefined, current: Version) {
  const version = recommended?.version;
  if (!version || !isAlike(version, current) || (version.major ?? 0) < (current.major ?? 0))
    return false;
  return compareReleases(one.release, version.release) > 0;
}

/**
 * The versions that were built after `latest`. This is for a `latest` that matches no version tag.
 */
async function builtAfter(builds: Builds, movingTag: string, newer: readonly Version[]) {
  for (const [at, one] of newer.slice(0, maxDates).entries()) {
    if (!((await builds.daysBetween(one.tag, movingTag)) > 1)) return newer.slice(0, at);
  }
  return newer;
}

/**
 * Leaves out the versions that are newer than `latest`, `stable` or `release`.
 *
 * @param newer the versions above the current one, the newest first.
 */
export async function releasedOf(
  builds: Builds,
  listed: Listed,
  current: Version,
  newer: readonly Version[],
): Promise<{ released: readonly Version[]; recommended?: Recommended | undefined; note?: string }> {
  const movingTags = ["latest", "stable", "release"].filter((one) => listed.tags.includes(one));
  // A user whose tag is of a channel such as `nightly` wants test releases.
  if (movingTags[0] === undefined || current.isChannel) return { released: newer };
  const recommended = await recommendedOf(builds, movingTags, listed, current, newer.length > 0);
  const movingTag = recommended?.tag ?? movingTags[0];
  const beyond = recommended
    ? newer.filter((one) => isBeyond(one, recommended, current))
    : await builtAfter(builds, movingTag, newer);
  const released = newer.slice(beyond.length);
  // The nearest major version is the least likely to stem from an earlier scheme.
  const named = beyond.find(({ major }) => major === beyond.at(-1)?.major);
  if (named === undefined) return { released, recommended };
  const days = await builds.daysBetween(named.tag, movingTag);
  if (days > daysAbandoned) return { released: newer };
  if (days < -daysApart) return { released, recommended };
  const where = recommended ? `is ${recommended.version.tag}` : "was built before it";
  return {
    released,
    recommended,
    note: `${named.tag} may be a test release: ${movingTag} ${where}`,
  };
}
